// The settings of a printer in words, for its page and for the audit log.

import { secondsOf, spelled } from "../jobs/job-kept.js";
import { lower } from "../lib/english.js";
import { t } from "../lib/messages.js";
import { titleOf } from "../lib/watch.js";
import { defaultsOf } from "./defaults.js";
import { placeAndSite } from "./devices.js";

/** @typedef {Record<string, any>} Line */

/** @type {Record<string, string[]>} The values that the page offers for a setting. */
export const offered = {
  in_doubt: ["wait", "hold", "reprint", "skip"],
  pool: ["balanced", "ordered", "standby"],
  durability: ["majority", "zones", "all"],
  ttl: ["0s", "1h0m0s", "24h0m0s"],
  hold_for_release: ["0s", "1h0m0s", "12h0m0s", "72h0m0s"],
  keep: ["1ns", "1h0m0s", "24h0m0s", "168h0m0s"],
  retention: ["24h0m0s", "168h0m0s", "720h0m0s"],
};

/** @type {(name: string, language?: string) => string} */
export const titleOfSetting = (name, language) => t("setting", { kind: name, name }, language);

/** @type {(name: string, value: string, language?: string) => string} */
export function valueInWords(name, value, language) {
  const plain = value === "0s" ? t("settings", { kind: "default" }, language) : spelled(secondsOf(value), language) || value;
  return t("setting.value", { kind: `${name}=${value}`, value: plain }, language);
}

/**
 * Writes nanoseconds as the API writes a duration, without fractions of a second.
 * @param {number} ns
 */
function durationOf(ns) {
  if (ns === 1) return "1ns";
  const s = Math.round(ns / 1e9);
  return s ? `${Math.floor(s / 3600)}h${Math.floor(s / 60) % 60}m${s % 60}s` : "0s";
}

/**
 * "10.0.0.7 with media=100x50mm"
 * @param {{uri: string}} device
 */
function deviceInWords({ uri }) {
  const options = [...new URLSearchParams(uri.split("?")[1])].filter(([name]) => ["speaks", "status", "media", "dpi"].includes(name));
  return [placeAndSite(uri), options.map((option) => option.join("=")).join(", ")].filter(Boolean).join(" with ");
}

/**
 * What a printer-set line says about one setting. It leaves out those that are off or have their default.
 * @param {Line} line
 * @param {string} name
 * @returns {string}
 */
function valueIn(line, name) {
  if (name === "devices") return line.devices.map(deviceInWords).join("; ") || "nothing";
  if (name === "alias_of") return line.alias_of ? titleOf(line.alias_of) : "none";
  if (name === "defaults" || name === "offers") return line[name] ? defaultsOf(line[name]) : "none";
  const timed = ["ttl", "keep", "retention", "hold_for_release"].includes(name);
  const value = timed ? durationOf(line[`${name}_ns`] ?? 0) : String(line[name] ?? { in_doubt: "hold" }[name] ?? "0s");
  return lower(valueInWords(name, value));
}

/**
 * " (Job history: 365 days; Maximum copies: 5)". It is empty before cluster version 13, whose lines do not say what has changed.
 * @param {Line} line
 */
export function changesIn(line) {
  /** @type {string[]} */
  const names = Array.isArray(line.changed) ? line.changed : [];
  return names.length > 0 ? ` (${names.map((name) => `${titleOfSetting(name)}: ${valueIn(line, name)}`).join("; ")})` : "";
}

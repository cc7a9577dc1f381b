// What the table of all printers says about each printer.

import { needInWords } from "../board/needs.js";
import { idleKind } from "../board/supplies.js";
import { isRedirected, isStopped } from "../board/triage.js";
import { t } from "../lib/messages.js";
import { searchText } from "../lib/search.js";
import { titleOf } from "../lib/watch.js";
import { isAway, notice, trouble } from "../lib/words.js";
import { kindsOf } from "./device-settings.js";
import { placeAndSite } from "./devices.js";
import { destinationOf } from "./redirect.js";

/** @typedef {{uri: string, model?: string, about?: string, promise_keyword?: string}} Device */
/** @typedef {{status: Device[], last_job?: {id: number, state: string, ended: string}}} Details From the list of printers. */
/** @typedef {any} Printer As the stream shows it. */
/** @typedef {ReturnType<typeof rowOf>} Row */

/** @type {(kind: string, values?: object) => string} */
export const says = (kind, values) => t("table", { kind, ...values });

/** The kinds of states, the most urgent first. */
export const kinds = ["attention", "off", "paused", "redirected", "printing", "idle"];

/** The answers to whether a printer confirms its jobs, the weakest first. */
export const confirmations = ["no", "partly", "unknown", "yes"];

/**
 * Returns the kind of a printer's state, and the state in words.
 * @param {Printer} p
 * @returns {[string, string]}
 */
function stateOf(p) {
  const needs = p.needs_person ?? [];
  /** @param {string} kind */
  const unlessNeeded = (kind) => (p.needs_attention ? "attention" : kind);
  if (needs[0]?.cause === "in-doubt") return ["attention", t("board.note", { kind: "doubt" })];
  if (isStopped(p)) return [isAway(p) ? unlessNeeded("off") : "attention", trouble(p)[0]];
  if (needs.length) return ["attention", needInWords(p, needs[0])[0]];
  if (p.paused || p.paused_by) return [unlessNeeded("paused"), says("paused")];
  if (isRedirected(p)) return ["redirected", says("redirected")];
  return p.state === "processing" ? ["printing", says("printing")] : ["idle", t("printer.page", { kind: idleKind(p) })];
}

/**
 * @param {Device} device
 * @returns {string}
 */
function confirmationAt({ promise_keyword: promise, about }) {
  if (!promise) return "unknown";
  // The promise of a print server is also called whole-job.
  if (about?.includes("but completes a job when it has sent it to its printer")) return "no";
  return ["exact", "counted", "whole-job", "confirmed"].includes(promise) ? "yes" : "no";
}

/**
 * A pool confirms its jobs only if all its devices do.
 * @param {Device[]} devices
 * @returns {string}
 */
function confirmationOf(devices) {
  const answers = new Set(devices.map(confirmationAt));
  if (answers.size > 1 && answers.has("yes")) return "partly";
  return answers.size === 1 ? [...answers][0] : "unknown";
}

/**
 * Returns a printer's row. An address is only what the printer's page shows to everybody: no URI, with its folders and options.
 * @param {Printer} p
 * @param {Map<string, Details>} details
 */
export function rowOf(p, details) {
  const devices = details.get(p.alias_of ?? p.name)?.status ?? [];
  const [kind, state] = stateOf(p);
  const reported = [...new Set(devices.flatMap((d) => d.model ?? []))];
  const models = reported.length ? reported : kindsOf({ status: devices });
  const addresses = devices.map((d) => placeAndSite(d.uri));
  const pool = devices.length > 1 ? says("pool", { n: devices.length }) : "";
  const setup = p.alias_of ? says("alias", { printer: titleOf(p.alias_of) }) : p.only_holds ? says("holds") : pool;
  const remark = isRedirected(p)
    ? says("to", { place: destinationOf(p) })
    : p.paused || p.paused_by
      ? p.pause?.why
      : notice(p) || (p.low_supplies && t("board.note", { kind: "supplies" }));
  return {
    name: p.name,
    title: p.info || p.name,
    location: p.location,
    models,
    addresses,
    setup,
    kind,
    state,
    remark,
    waiting: p.pending + p.stopped + p.held,
    last: details.get(p.name)?.last_job,
    confirms: confirmationOf(details.get(p.prints_at ?? p.name)?.status ?? []),
    text: searchText([p.name, p.info, p.location, ...models, ...addresses, setup, state, remark]),
  };
}

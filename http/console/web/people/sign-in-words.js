// What the sign-in page says when somebody cannot sign in, or is no longer signed in.
// An address can name a code, so only these words are ever shown.

import { html } from "../lib/html.js";
import { pageLanguage, t } from "../lib/messages.js";

/** @typedef {{name?: string, problem?: string}} Method */

/** Why a directory or a provider cannot be used. */
const outages = ["unreachable", "untrusted", "misconfigured"];

/**
 * Each returns a sentence, or nothing if the problem is not an outage.
 * @param {string} kind
 */
const sayDirectory = (kind = "") => outages.includes(kind) && t("signIn.directoryDown", { kind });
/** @type {(kind?: string, provider?: Method) => string | false} */
const sayProvider = (kind = "", provider) => outages.includes(kind) && t("signIn.providerDown", { kind, name: provider?.name || t("signIn.service") });

/**
 * Returns a sentence for each way to sign in that is down.
 * @param {{directory?: Method, provider?: Method}} methods
 */
export function sayOutages({ directory, provider }) {
  return [sayProvider(provider?.problem, provider), sayDirectory(directory?.problem)].filter(Boolean);
}

/**
 * Returns why a sign-in has failed, and what to do.
 * @param {{code?: string, status?: number}} failure
 * @param {Method} [provider]
 */
export function sayFailure({ code = "", status }, provider) {
  const outage = code.startsWith("provider-") ? sayProvider(code.replace("provider-", ""), provider) : sayDirectory(code);
  return outage || t("signIn.failure", { kind: status === 409 ? "old-cluster" : code });
}

/** @param {number} seconds */
function duration(seconds) {
  const [n, unit] = seconds % 3600 === 0 ? [seconds / 3600, "hour"] : seconds % 60 === 0 ? [seconds / 60, "minute"] : [seconds, "second"];
  return n.toLocaleString(pageLanguage(), { style: "unit", unit, unitDisplay: "long" });
}

/**
 * Returns why the user is no longer signed in.
 * @param {import("../lib/session.js").Ending} ending
 */
export function sayEnding({ why, idle = 0, cut }) {
  const sentence = why === "idle" ? t("signIn.idle", { duration: duration(idle) }) : t("signIn.ending", { kind: why });
  return html`${sentence}${cut && html` ${t("signIn.cut")}`}`;
}

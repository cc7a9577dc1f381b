// The board's headline: does anything need me?

import { html } from "./html.js";
import { outagesOf } from "./outages.js";
import { stranded } from "./server.js";
import { waitingAt } from "./triage.js";
import { cluster, isCutOff } from "./watch.js";
import { count, lower, number, word } from "./words.js";

/** @typedef {Record<string, any>} Printer */

/** @param {number} n */
const are = (n) => (n === 1 ? "is" : "are");

export const NoServer = () => html`<section class="call" role="status">
  <h1><mark>${cluster.value.members.length > 1 ? "No print server is responding" : "The print server is not responding"}</mark></h1>
  <p>Nothing prints without a server, but no job is lost. Check that this device is on the network, and then tell your administrator.</p></section>`;

/**
 * Returns the most urgent thing to say about the user's own printers.
 * @param {any[]} own
 * @param {boolean} some There are other printers, too.
 * @param {Partial<Record<string, Printer[]>>} kinds The own printers, by what they need.
 * @param {{state: string}[]} mishaps The jobs that have lately failed, or may have printed wrongly.
 */
function headline(own, some, { needed = [], paused = [], off = [], redirected = [] }, mishaps) {
  const aborted = mishaps.filter((job) => job.state === "aborted").length;
  /** @param {number} n */
  const those = (n) => (some ? `${word(n)} of your printers` : count(n, "printer"));
  const [none, the] = some ? ["None of your printers", "Your"] : ["No printer", "The"];
  const sites = outagesOf(own).length;
  const who = [sites && count(sites, "site"), needed.length && (sites ? lower(those(needed.length)) : those(needed.length))].filter(Boolean);
  const heldUp = paused.filter((p) => waitingAt(p) > 0).length;
  if (who.length) return html`<mark>${who.join(" and ")}</mark> ${sites + needed.length === 1 ? "needs" : "need"} attention`;
  if (heldUp) return html`<mark>${those(heldUp)}</mark> ${are(heldUp)} paused, and jobs are waiting`;
  if (aborted) return html`<mark>${count(aborted, "job")}</mark> ${aborted === 1 ? "has" : "have"} failed`;
  if (mishaps.length) return html`<mark>${count(mishaps.length, "job")}</mark> may not have printed correctly`;
  if (own.some((p) => p.waits_for_site)) return "No job waits for a site that is not connected";
  if (paused.length) return `${those(paused.length)} ${are(paused.length)} paused`;
  if (off.length === own.length) return `${off.length === 1 ? `${the} printer does not answer` : `${none} answers`}, but no job is waiting`;
  if (off.length) return `${none} needs attention`;
  if (own.some((p) => p.checked !== "state")) return `${none} reports a problem`;
  if (redirected.length) return `${those(redirected.length)} ${are(redirected.length)} redirected`;
  return own.length === 1 ? `${the} printer is fine` : `All ${number(own.length)} ${some ? "of your " : ""}printers are fine`;
}

/** @param {{own: Printer[], some: boolean, kindOf: (p: Printer) => string, doubts: number, mishaps: {state: string}[], children: unknown}} props */
export function Call({ own, some, kindOf, doubts, mishaps, children }) {
  if (isCutOff())
    return html`<section class="call" role="status"><h1>This server is <mark>cut off</mark></h1><p>The other servers continue printing.</p></section>`;
  if (stranded.value)
    return html`<section class="call" role="status"><h1><mark>Nothing prints</mark> until another server is back</h1><p>No job is lost.</p></section>`;
  const kinds = Object.groupBy(own, kindOf);
  const printing = kinds.printing?.length;
  const more = doubts
    ? `${count(doubts, "job")} ${are(doubts)} in doubt: only someone who looks at the paper can say what came out.`
    : `${printing ? `${count(printing, "printer")} ${are(printing)} printing` : "Nothing is printing"}, and nothing is in doubt.`;
  return html`<section class="call" role="status"><h1>${headline(own, some, kinds, mishaps)}</h1><p>${more}</p><div class="btns">${children}</div></section>`;
}

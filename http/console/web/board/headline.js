// The board's headline: does anything need me?

import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { stranded } from "../lib/server.js";
import { cluster, isCutOff } from "../lib/watch.js";
import { outagesOf } from "./outages.js";
import { needsAttention } from "./triage.js";

/** @typedef {Record<string, any>} Printer */

export const NoServer = () => html`<section class="call" role="status">
  <h1><mark>${t("head.noServer", { n: cluster.value.members.length })}</mark></h1>
  <p>${t("head.noServerWhy")}</p></section>`;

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
  const those = (n) => ({ n, who: t(some ? "count.yours" : "count.printers", { n }) });
  /** @param {string} kind */
  const calm = (kind) => t(some ? "head.yours" : "head.all", { kind, n: own.length });
  const outages = outagesOf(own).length;
  const sites = t("count.sites", { n: outages });
  const heldUp = paused.filter(needsAttention).length;
  if (needed.length) return t(outages ? "head.bothNeed" : "head.needs", { ...those(needed.length + heldUp), sites });
  if (outages) return t("head.needs", { n: outages, who: sites });
  if (heldUp) return t("head.heldUp", those(heldUp));
  if (aborted) return t("head.failed", { n: aborted });
  if (mishaps.length) return t("head.mishaps", { n: mishaps.length });
  if (own.some((p) => p.waits_for_site)) return t("head.noneWaits");
  if (paused.length) return t("head.paused", those(paused.length));
  if (off.length === own.length) return calm(off.length === 1 ? "oneOff" : "allOff");
  if (off.length) return calm("someOff");
  if (own.some((p) => p.checked !== "state")) return calm("unchecked");
  if (redirected.length) return t("head.redirected", those(redirected.length));
  return calm(["oneFine", "bothFine"][own.length - 1] ?? "allFine");
}

/** @param {{own: Printer[], some: boolean, kindOf: (p: Printer) => string, doubts: number, mishaps: {state: string}[], children: unknown}} props */
export function Call({ own, some, kindOf, doubts, mishaps, children }) {
  if (isCutOff()) return html`<section class="call" role="status"><h1>${t("head.cutOff")}</h1><p>${t("head.cutOffWhy")}</p></section>`;
  if (stranded.value) return html`<section class="call" role="status"><h1>${t("head.stranded")}</h1><p>${t("head.strandedWhy")}</p></section>`;
  const kinds = Object.groupBy(own, kindOf);
  const printing = kinds.printing?.length;
  const more = doubts ? t("head.doubts", { n: doubts }) : t(printing ? "head.printing" : "head.quiet", { n: printing });
  return html`<section class="call" role="status"><h1>${headline(own, some, kinds, mishaps)}</h1><p>${more}</p><div class="btns">${children}</div></section>`;
}

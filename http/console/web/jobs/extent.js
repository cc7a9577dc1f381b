// How much paper an action prints or discards, and of which jobs. A question says so before more than one sheet is at stake.

import { distinctName } from "../doubt/doubt-facts.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { outOf, total, unitOf } from "../lib/words.js";
import { pagesOf } from "./progress.js";

/** @typedef {Record<string, any>} Job */

/** @type {Record<string, string>} The message that counts a job's paper, by its unit. All others count pages. */
const counts = { label: "release.labels", receipt: "release.receipts", sheet: "release.sheets" };

/** So many jobs are named. */
const most = 20;

/**
 * The number of labels, receipts, sheets or pages after a job's first units, or 0 if it is unknown.
 * @param {Job} job
 * @param {number} [out] The units that do not count.
 */
export function restOf(job, out = outOf(job)) {
  if (unitOf(job) === "batch") return 0;
  return (total(job) - out) * (unitOf(job) === "document" ? pagesOf(/** @type {any} */ (job)) : 1);
}

/**
 * The total, and each job with its share, oldest first.
 * @param {{jobs: Job[], kind: "print" | "drop", lengthOf?: (job: Job) => number}} props
 */
export function Extent({ jobs, kind, lengthOf = restOf }) {
  const parts = jobs.toSorted((a, b) => a.id - b.id).map((job) => ({ job, n: lengthOf(job), key: counts[unitOf(job)] ?? "release.pages" }));
  const unknown = parts.filter(({ n }) => !n).length;
  /** @type {Map<string, number>} */
  const sums = new Map();
  for (const { key, n } of parts) if (n) sums.set(key, n + (sums.get(key) ?? 0));
  const amounts = [...sums].map(([key, n]) => t(key, { n }));
  if (unknown) amounts.push(t("extent.unknown", { n: unknown }));
  const sum = amounts.join(", ");
  const isOpen = lengthOf === restOf && !unknown && jobs.some((job) => job.state === "processing" || job.state === "stopped");
  /** @param {(typeof parts)[0]} part */
  const line = ({ job, key, n }) => html`<li>${distinctName(job)} <span class="note">${n ? t(key, { n }) : t("extent", { kind: "unknown" })}</span></li>`;
  return html`<p class="extent"><b>${t("extent", { kind, amount: isOpen ? t("extent", { kind: "atMost", amount: sum }) : sum })}</b></p>
    ${jobs.length > 1 && html`<ul class="affected" tabindex="0">${parts.slice(0, most).map(line)}${jobs.length > most && html`<li>${t("extent", { kind: "more", n: jobs.length - most })}</li>`}</ul>`}`;
}

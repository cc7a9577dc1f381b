// How long a job is, and how far it has come. The servers count in units, and a PDF of any length is one unit until its printer answers.

import { t } from "../lib/messages.js";
import { hasQuantities, isCounted, isWhole, number, outOf, total, unitName, unitOf, upper } from "../lib/words.js";

/** @typedef {{state: string, units: number, copies: number, printed: number, pages?: number, per_sheet?: number, reordered?: boolean, options?: Record<string, string>, progress?: any}} Job */

/** The copies that print, without those that a partial reprint leaves out. @param {Job} job */
export const copiesOf = (job) => job.progress?.copies ?? job.copies;

/**
 * The pages of one copy that print, or 0 if nobody knows yet.
 * @param {Job} job
 */
export function pagesOf(job) {
  if (hasQuantities(job)) return Math.ceil(total(job) / copiesOf(job));
  if (job.per_sheet === 1) return job.units;
  const selected = (job.options?.["page-ranges"] || job.reordered) && (job.per_sheet || isWhole(job)); // then pages counts the others, too
  return selected ? 0 : job.pages || (isWhole(job) || job.per_sheet || unitOf(job) === "batch" ? 0 : job.units);
}

/**
 * The unit that is printing, or else the last one that is out.
 * @param {Job} job
 */
export const unitAtHand = (job) => Math.min(outOf(job) + (job.state === "processing" ? 1 : 0), total(job));

/**
 * What stands under "Pages": "24", "7 of 24", "2 of 12 sheets" or "copy 1 of 2". It is empty if the pages are not counted.
 * @param {Job} job
 */
export function progressOf(job) {
  const all = total(job);
  const at = job.state === "completed" ? 0 : unitAtHand(job);
  const part = at ? t("progress.of", { at, n: all }) : "";
  if (unitOf(job) === "sheet" || (part && unitOf(job) === "batch"))
    return t(unitOf(job) === "sheet" ? "progress.sheets" : "progress.batches", { count: part || all, n: all });
  if (part && !isWhole(job)) return part;
  if (part && all > 1) return t("progress.copy", { count: part });
  return pagesOf(job) ? number(hasQuantities(job) ? all : pagesOf(job) * job.copies) : "";
}

/**
 * "Page 7 of 24", "Copy 1 of 2" or "The document". n counts over all copies.
 * @param {Job} job
 * @param {number} n
 */
export function placeIn(job, n) {
  const name = upper(unitName(job, n));
  /** @param {number} all */
  const among = (all) => t("progress.of", { at: name, n: all });
  if (unitOf(job) === "document") return job.copies > 1 ? among(job.copies) : name;
  if (unitOf(job) === "label" && total(job) === 1) return name;
  if (job.reordered || isCounted(job)) return among(total(job));
  return job.copies > 1 ? name : among(job.units);
}

// Who may see a page of a job, and where its picture and text come from.

import { get, mayAnswer, owns } from "../lib/server.js";
import { doubtOf, hasQuantities, pageOf } from "../lib/words.js";

/** @typedef {Record<string, any>} Job */

/**
 * Whether the user may see a page: the job's owner, and if it is in doubt or next to one that is, who answers for it.
 * @param {Job} job
 * @param {number} unit
 */
export function maySee(job, unit) {
  if (job.document_gone) return false;
  if (owns(job)) return true;
  if (!job.in_doubt || job.state !== "held" || !mayAnswer(job)) return false;
  const { from, to } = doubtOf(job);
  return unit >= from - 1 && unit <= to + 1;
}

/**
 * The path of a page's picture.
 * @param {Job} job
 * @param {number} unit
 * @param {number} width
 * @param {string} [why] The reason for the audit log.
 */
export function pathOf(job, unit, width, why) {
  const which = hasQuantities(job) ? `&piece=${unit}` : job.reordered ? "&unit=true" : "";
  return `/v1/jobs/${job.id}/pages/${job.reordered ? unit : pageOf(job, unit)}?width=${width}${which}${why ? `&why=${encodeURIComponent(why)}` : ""}`;
}

/**
 * Reads the texts of a ZPL label, and their rotation. A request by anybody but the owner adds a line to the audit log, so it is made
 * only where a question needs it: to tell several labels apart, or to turn a long one.
 * @param {Job} job
 * @param {string} path The path of the label's picture.
 * @param {boolean} needed Whether the label is long, or is compared with others.
 * @returns {Promise<{fields?: string[], rotation?: number}>}
 */
export async function readFields(job, path, needed) {
  if (!owns(job) && !needed && !job.in_doubt?.together) return {};
  return await get(path.replace(/\?width=\d+&?/, "/fields?")).catch(() => ({}));
}

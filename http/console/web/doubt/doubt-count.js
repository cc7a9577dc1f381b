// The question about paper that looks alike: how many are there?

import { aboutUnits } from "../jobs/job-words.js";
import { large, Sheet } from "../jobs/sheet.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { aboutUnit, doubtOf, hasQuantities, isOpenEnded, total, upper } from "../lib/words.js";

/** @typedef {Record<string, any>} Job */
/** @typedef {{first: number, last: number, code: string}} Batch */

/**
 * @typedef {object} Answer
 * @property {string} title
 * @property {string} does What follows from it.
 * @property {number} came_out
 * @property {string} [partial]
 * @property {number} [next] The first unit that then prints, unless that is the one after came_out.
 * @property {boolean} [torn] Whether its drawing is a torn sheet.
 */

/**
 * Says what prints after so many units.
 * @param {Job} job
 * @param {number} n
 */
export const restAfter = (job, n) => (n < total(job) ? t("units.printThen", aboutUnits(job, n + 1, total(job))) : t("doubt.wasLast"));

/**
 * The answer that so many units came out. Its title says what will happen.
 * @param {Job} job
 * @param {number} n
 * @param {string} seen What the person says with it.
 * @returns {Answer}
 */
export const answerOf = (job, n, seen) => ({
  title: t(n < total(job) ? "doubt.printRest" : "doubt.finish", { kind: n === 0 && "all", n: total(job) - n }),
  does: `${seen}. ${restAfter(job, n)}.`,
  came_out: n,
});

/**
 * The batch that a count ends in, or may end in, and that cannot be continued there.
 * @param {Job} job
 * @param {number} count
 * @returns {Batch | undefined}
 */
const batchAt = (job, count) => job.in_doubt.indivisible?.find((/** @type {Batch} */ b) => count >= b.first && (count < b.last || isOpenEnded(b)));

/**
 * What a person can answer who has counted so many.
 * @param {Job} job
 * @param {number | null} count
 * @returns {Answer[]}
 */
export function answersTo(job, count) {
  if (count === null || !(count <= doubtOf(job).to)) return [];
  const plain = answerOf(job, count, t("doubt.counted", { n: count, all: total(job) }));
  const batch = batchAt(job, count);
  if (!batch) return [plain];
  const { first, last } = batch;
  const again = { title: t("doubt.batchAgain"), does: `${restAfter(job, first - 1)}. ${t("doubt.batchTwice")}`, next: first };
  if (isOpenEnded(batch))
    return [
      { ...again, came_out: first - 1 },
      { ...plain, title: t("doubt.yes", { kind: "batch" }) },
    ];
  const without = `${t("units.dropped", aboutUnits(job, count + 1, last))} ${last < total(job) ? restAfter(job, last) : ""}`;
  return [
    { ...again, came_out: count, partial: "reprint" },
    { title: t("doubt.batchSkip"), does: without, came_out: count, partial: "skip", torn: true },
  ];
}

/**
 * What there is to know before answering with a count.
 * @param {Job} job
 * @param {number} count
 */
function remarkOn(job, count) {
  const { from, to } = doubtOf(job);
  if (Number.isNaN(count)) return t("doubt.digits");
  if (count > to) return t("doubt.tooMany", { n: to });
  const batch = batchAt(job, count);
  if (!batch) return count < from - 1 && t("doubt.tooFew", { n: from - 1 });
  return t("doubt.indivisible", { kind: isOpenEnded(batch) ? "open" : batch.code, units: t("units.name", aboutUnits(job, batch.first, batch.last)) });
}

/**
 * The field for the count. It starts empty, so that nobody confirms a guess. It is no input of the type number, which the
 * mouse wheel changes, and which reads the German 1.000 as 1.
 * @param {{job: Job, count: number | null, onCount: (count: number | null) => void}} props count is NaN for what is no number.
 */
export function Count({ job, count, onCount }) {
  const { from, to } = doubtOf(job);
  /** @param {{target: HTMLInputElement}} event */
  const read = ({ target }) => {
    const typed = target.value.trim();
    onCount(typed === "" ? null : /^\d+$/.test(typed) ? Number(typed) : Number.NaN);
  };
  const remark = count !== null && remarkOn(job, count);
  return html`<div class="counted">
    <label class="field"><span>${t("doubt.countWhat")} ${job.attempts?.length > 1 && t("doubt.countOnce")}</span>
      <input name="count" inputmode="numeric" autocomplete="off" maxlength="10" onInput=${read}/>${t("doubt.between", { from: from - 1, to })}</label>
    <p role="status">${remark && html`<mark>${remark}</mark>`}</p>
  </div>`;
}

/**
 * Whether all that a person counts of a job is known to look the same.
 * @param {Job} job
 */
export const isUniform = (job) => job.units === 1 && (!hasQuantities(job) || (/zpl/.test(job.format) && !job.in_doubt.indivisible));

/**
 * One picture for all of a job. A second one for what is known to be out would suggest adding two counts.
 * @param {{job: Job, unit: number}} props
 */
export const Specimen = ({ job, unit }) => html`<figure class="sought">
  <${Sheet} job=${job} unit=${unit} state="printed" width=${large} noted label=${t("doubt.picture", aboutUnit(job, unit))}/>
  <figcaption><b>${upper(t("units.name", aboutUnits(job, 1, total(job))))}</b></figcaption></figure>`;

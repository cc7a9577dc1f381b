// Choosing the labels or pages of a reprint, by picture or by number.

import { useState } from "preact/hooks";
import { LabelName, nameOf } from "../doubt/doubt-names.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { total, unitName, unitOf, upper } from "../lib/words.js";
import { Sheet } from "./sheet.js";

/** @typedef {Record<string, any>} Job */

/** How many pictures are added at a time. Each picture of another person's job adds lines to the audit log. */
const step = 12;

/**
 * Returns a view of the job whose units are what the API's labels or pages count, or undefined if there is nothing to choose.
 * @param {Job} job
 * @returns {Job | undefined}
 */
export function choicesOf(job) {
  if (unitOf(job) === "label") return job.progress && total(job) > 1 ? job : undefined;
  if (job.options?.["page-ranges"] || job.reordered || job.progress?.left_out) return undefined;
  const pages = unitOf(job) === "page" ? job.units : job.format === "application/pdf" && job.pages;
  return pages > 1 ? { ...job, units: pages, copies: 1, per_sheet: 1, progress: { unit: "page", total: pages } } : undefined;
}

/**
 * The fields that choose a part. The form gets labels or pages, unless everything is chosen.
 * @param {{job: Job, whole: unknown, why?: string}} props job is from choicesOf, and whole says what prints if everything is chosen.
 *   why is the reason for reading another person's document; there are no pictures if it is undefined.
 */
export function Part({ job, whole, why }) {
  const n = total(job);
  const field = unitOf(job) === "label" ? "labels" : "pages";
  const [[first, last], choose] = useState([1, n]);
  const [[start, length], show] = useState([1, step]);
  const [texts, setTexts] = useState(/** @type {Record<number, string[]>} */ ({}));
  const all = first === 1 && last === n;
  const valid = first >= 1 && first <= last && last <= n;
  /** @param {{currentTarget: HTMLInputElement}} event */
  const onFirst = ({ currentTarget: input }) => {
    choose([input.valueAsNumber, last]);
    if (input.validity.valid) show([input.valueAsNumber - ((input.valueAsNumber - 1) % step), step]);
  };
  /** @param {{currentTarget: HTMLInputElement}} event */
  const onLast = ({ currentTarget: input }) => choose([first, input.valueAsNumber]);
  /** @param {number} unit */
  const tile = (unit) => {
    const pressed = !all && first <= unit && unit <= last;
    /** @param {string[]} fields */
    const onText = (fields) => setTexts((/** @type {Record<number, string[]>} */ known) => ({ ...known, [unit]: fields }));
    return html`<button key=${unit} class="leaf" type="button" aria-pressed=${pressed} onClick=${() => choose(pressed && first === last ? [1, n] : [unit, unit])}>
      <${Sheet} job=${job} unit=${unit} state="printed" width=${400} why=${why} onText=${onText}/>
      <span>${upper(unitName(job, unit))}</span><${LabelName} ...${nameOf(texts, unit)}/></button>`;
  };
  const units = Array.from({ length: Math.min(length, n - start + 1) }, (_, i) => start + i);
  const more = start + length <= n && html`<button class="btn" type="button" onClick=${() => show([start, length + step])}>${t("reprint.more")}</button>`;
  const count = field === "labels" ? t("reprint.labels", { n: last - first + 1 }) : t("reprint.pages", { n: last - first + 1 });
  // The count takes the focus, so that a phone's keyboard does not cover the question.
  return html`<p role="status" tabindex="0" autofocus><b>${all ? whole : valid ? count : t("reprint.range", { n })}</b></p>
    ${why !== undefined && html`<div class="parts">${units.map(tile)}${more}</div>`}
    <div class="part-ends">
      <label class="field"><span>${t("reprint.first")}</span><input type="number" min="1" max=${n} value=${first || ""} required onInput=${onFirst}/></label>
      <label class="field"><span>${t("reprint.last")}</span><input type="number" min=${first || 1} max=${n} value=${last || ""} required onInput=${onLast}/></label>
    </div>
    ${!all && html`<input type="hidden" name=${field} value=${`${first}-${last}`}/>`}`;
}

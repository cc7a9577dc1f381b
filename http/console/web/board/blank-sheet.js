// A white sheet with its number. It reads no document, so it suits pages that stay open: reading another person's is logged.

import { html } from "../lib/html.js";
import { isCounted, pageOf, unitOf } from "../lib/words.js";

/** @param {any} job @param {number} unit */
const numberOn = (job, unit) => (job.reordered || isCounted(job) ? unit : pageOf(job, unit));

/**
 * @param {object} props
 * @param {any} props.job
 * @param {number} props.unit Counts over all copies.
 * @param {string} props.state printed, printing, doubt, waiting or none.
 * @param {number} [props.width]
 * @param {string} [props.style]
 * @param {string} [props.label] With it, screen readers hear of the sheet.
 * @param {string} [props.title]
 * @param {any} [props.image] What Sheet has read, to be drawn in place of the number.
 */
export function BlankSheet({ job, unit, state, width = 160, style, label, title, image }) {
  const usual = ["label", "batch"].includes(unitOf(job)) ? [100, 70] : [210, 297];
  const [left, top, wide, high] = image?.shown ?? [0, 0, ...usual];
  const [w, h] = image?.turn % 180 ? [high, wide] : [wide, high];
  const place = `translate(${w / 2} ${h / 2}) rotate(${image?.turn ?? 0}) translate(${-left - wide / 2} ${-top - high / 2})`;
  const face = image
    ? html`<image href=${image.url} width=${image.width} height=${image.height} transform=${place}/>`
    : html`<text x=${w / 2} y=${h / 2} font-size=${h / 4} text-anchor="middle" dominant-baseline="central" fill="currentColor">${unitOf(job) === "document" ? "" : numberOn(job, unit)}</text>`;
  return html`<span class="sheet" data-state=${state} style=${`--shape: ${w / h}; aspect-ratio: var(--shape); ${style ?? ""}`} role=${label && "img"} aria-label=${label} title=${title} aria-hidden=${label ? undefined : "true"}>
    <svg viewBox=${`0 0 ${w} ${h}`}>${face}</svg>
    ${state === "doubt" && width <= 160 && html`<b class="q">?</b>`}
  </span>`;
}

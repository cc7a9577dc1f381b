// Usage by day, as bars. What is confirmed is solid, and what was only sent is an outline, like paper that may not exist.

import { dayAfter } from "../lib/filters.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { day } from "../lib/report.js";

/** @typedef {{key: string, confirmed?: number, sent?: number, unknown?: number}} Day */

/** @type {(kind: string, values?: object) => string} */
export const says = (kind, values) => t("usage", { kind, ...values });

/**
 * The day of a time in the browser's zone: "2026-11-01".
 * @param {Date} time
 */
export const isoDay = (time) => new Date(Date.UTC(time.getFullYear(), time.getMonth(), time.getDate())).toISOString().slice(0, 10);

/** @param {string} key Such as "2026-11-01". */
export const dayName = (key) => day(`${key}T12:00`);

/** @param {Day} day */
const sumOf = ({ confirmed = 0, sent = 0 }) => confirmed + sent;

/** @param {Day} day */
function wordsOf({ key, confirmed = 0, sent = 0, unknown = 0 }) {
  const parts = [
    confirmed > 0 && says("confirmed", { n: confirmed }),
    sent > 0 && says("sent", { n: sent }),
    unknown > 0 && t("extent.unknown", { n: unknown }),
  ];
  return `${dayName(key)}: ${parts.filter(Boolean).join(", ") || says("none")}`;
}

/** A chart has at most so many bars. A longer period has only the table. */
const most = 400;

/**
 * Returns each day of a period, also those without usage.
 * @param {Day[]} days
 * @param {string} first
 * @param {string} last
 */
function everyDay(days, first, last) {
  const known = new Map(days.map((d) => [d.key, d]));
  const all = [];
  for (let key = first; key <= last && all.length <= most; key = dayAfter(key)) all.push(known.get(key) ?? { key });
  return all;
}

/** @param {{days: Day[], first: string, last: string}} props */
export function Chart({ days, first, last }) {
  const all = everyDay(days, first, last);
  const top = all.reduce((a, b) => (sumOf(b) > sumOf(a) ? b : a), { key: first });
  if (all.length < 2 || all.length > most || sumOf(top) === 0) return null;
  /** @param {number} n */
  const high = (n) => (n > 0 ? Math.max(1, (100 * n) / sumOf(top)) : 0); // a day with one page is not a day with none
  /**
   * @param {Day} d
   * @param {number} i
   */
  const bar = (d, i) => {
    const [solid, open] = [high(d.confirmed ?? 0), high(d.sent ?? 0)];
    return html`<g><title>${wordsOf(d)}</title>${solid > 0 && html`<rect x=${i + 0.2} width="0.6" y=${100 - solid} height=${solid}/>`}
      ${open > 0 && html`<rect class="open" x=${i + 0.2} width="0.6" y=${100 - solid - open} height=${open}/>`}</g>`;
  };
  return html`<figure class="chart">
    <figcaption class="note"><span>${says("chart", { n: sumOf(top), day: dayName(top.key) })}</span>
      <span aria-hidden="true"><svg viewBox="0 0 1 1"><rect width="1" height="1"/></svg>${t("usage.column", { kind: "confirmed" })} <svg viewBox="0 0 1 1"><rect class="open" width="1" height="1"/></svg>${t("usage.column", { kind: "sent" })}</span></figcaption>
    <svg class="bars" viewBox=${`0 0 ${all.length} 100`} preserveAspectRatio="none" aria-hidden="true">${all.map(bar)}</svg>
    <p class="note" aria-hidden="true"><span>${dayName(all[0].key)}</span><span>${dayName(all[all.length - 1].key)}</span></p>
    <ol class="sr">${all.filter((d) => sumOf(d) > 0 || d.unknown).map((d) => html`<li>${wordsOf(d)}</li>`)}</ol></figure>`;
}

// Names a label by the text that differs among the labels of a question. Most labels start with the same heading.

import { html } from "../lib/html.js";

/** How many characters of a label are shown. A field has at most 125, and is never cut, because it may differ only at its end. */
const room = 160;

/**
 * Returns the fields of a label that tell it from the others. Unless there are several, such as a name and a number, it also returns
 * the fields that all labels share. If room is short, it prefers the fields that the fewest labels have, and then the shortest.
 * @param {Record<number, string[]>} labels The fields of the labels that have been read so far.
 * @param {number} key
 */
export function nameOf(labels, key) {
  const all = Object.values(labels);
  const own = labels[key] ?? [];
  /** @type {(fields: string[], field: string) => number} */
  const times = (fields, field) => fields.filter((f) => f === field).length;
  const fields = [...new Set(own)].map((text) => ({ text, labels: all.filter((other) => times(other, text) === times(own, text)).length }));
  const ranked = [...fields].sort((a, b) => a.labels - b.labels || a.text.length - b.text.length);
  let used = 0;
  const fitting = ranked.filter(({ text }) => {
    used += text.length;
    return used <= room;
  });
  const shown = fields.filter((field) => fitting.includes(field));
  const differing = shown.filter((field) => field.labels < all.length).map((field) => field.text);
  const shared = shown.filter((field) => field.labels === all.length).map((field) => field.text);
  return { differs: differing.join(" · "), shared: differing.length > 1 ? "" : shared.join(" · ") };
}

/** @param {ReturnType<typeof nameOf>} props */
export const LabelName = ({ differs, shared }) =>
  (differs || shared) && html`<b class="texts">${differs || shared}</b>${differs && shared && html`<span class="texts">${shared}</span>`}`;

// Supplies on the page of a printer.

import { html } from "./html.js";

/** @typedef {import("./supplies.js").Supply} Supply */

/**
 * The levels of a printer's supplies, as rows of a list of facts.
 * @param {{devices: {id: number, condition?: {supplies?: Supply[]}}[], low?: Supply[]}} props
 */
export function Levels({ devices, low = [] }) {
  return devices.flatMap((d, i) =>
    (d.condition?.supplies ?? []).map(({ name, level }) => {
      const isLow = low.some((supply) => supply.device === d.id && supply.name === name && supply.level === level);
      const text = level !== undefined ? `${level}\u00a0%` : isLow ? "Low" : "Not known";
      return html`<div><dt>${name}${devices.length > 1 && `, device ${i + 1}`}</dt><dd>${isLow ? html`<mark>${text}</mark>` : text}</dd></div>`;
    }),
  );
}

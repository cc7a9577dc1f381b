// Supplies on the page of a printer.

import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";

/** @typedef {import("../board/supplies.js").Supply} Supply */

/**
 * The levels of a printer's supplies, as rows of a list of facts.
 * @param {{devices: {id: number, condition?: {supplies?: Supply[]}}[], low?: Supply[]}} props
 */
export function Levels({ devices, low = [] }) {
  return devices.flatMap((d, i) =>
    (d.condition?.supplies ?? []).map(({ name, level }) => {
      const isLow = low.some((supply) => supply.device === d.id && supply.name === name && supply.level === level);
      const text = level !== undefined ? `${level}\u00a0%` : isLow ? t("printer.page", { kind: "low" }) : t("job.fact", { kind: "unknown" });
      return html`<div><dt>${devices.length > 1 ? t("printer.page", { kind: "ofDevice", name, n: i + 1 }) : name}</dt><dd>${isLow ? html`<mark>${text}</mark>` : text}</dd></div>`;
    }),
  );
}

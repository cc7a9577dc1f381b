// Draws a QR code that a server has encoded.

import { html } from "../lib/html.js";

/** Modules of blank paper around the code, as ISO/IEC 18004 requires. */
const quiet = 4;

/** @param {{modules: string[], label: string}} props In each row of modules, 1 is dark and 0 is light. */
export function QRCode({ modules, label }) {
  const side = modules.length + 2 * quiet;
  const runs = modules.flatMap((row, y) => [...row.matchAll(/1+/g)].map((run) => `M${run.index + quiet} ${y + quiet}h${run[0].length}v1h-${run[0].length}z`));
  return html`<svg viewBox=${`0 0 ${side} ${side}`} role="img" aria-label=${label} shape-rendering="crispEdges"><path d=${runs.join("")}/></svg>`;
}

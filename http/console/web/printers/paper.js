// Whether a printer has the kind of paper that a job was meant for: sheets, labels or receipts.

import { printers } from "../lib/watch.js";
import { languages } from "./printer-languages.js";

/**
 * The paper that a job was meant for: that of its format if it is for labels or receipts, and else that of its printer.
 * @param {Record<string, any>} job
 * @returns {string}
 */
export function paperOf(job) {
  const language = languages.find((l) => l.format === job.format && l.paper !== "sheets");
  return language?.paper ?? printers.value.get(job.printer)?.paper ?? "sheets";
}

/**
 * Whether a printer is known to have other paper than one of these.
 * @param {{paper?: string}} p
 * @param {string[]} wanted
 */
export const hasOtherPaper = (p, wanted) => Boolean(p.paper) && wanted.some((paper) => paper !== p.paper);

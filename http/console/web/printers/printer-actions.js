// The test page and the switch for new jobs.

import { change } from "../jobs/actions.js";
import { waitsForOwner } from "../jobs/job-words.js";
import { attempt, confirmed, say } from "../lib/dialog.js";
import { t } from "../lib/messages.js";
import { printerName } from "../lib/words.js";

/** @typedef {Record<string, any>} Printer */

/** @type {(kind: string, p: Printer) => void} */
const sayOfPrinter = (kind, p) => say(t("printer.done", { kind, printer: printerName(p) }));

/**
 * Lets a printer accept new jobs, or refuse them after a question.
 * @param {Printer} p
 * @param {boolean} on
 */
export async function setAccepting(p, on) {
  const question = { title: t("reject.title", { printer: printerName(p) }), text: t("reject.text"), yes: t("reject.yes"), no: t("reject.no") };
  if (!on && !(await confirmed(question))) return;
  if (await attempt("changed", () => change(p, on ? "accept" : "reject"))) sayOfPrinter(on ? "accepts" : "rejects", p);
}

/** @param {Printer} p */
export const testPage = (p) =>
  attempt("sent", async () => {
    sayOfPrinter(waitsForOwner(await change(p, "test")) ? "testHeld" : "test", p);
  });

// What people did with a job, in the words of its own page.

import { sentenceOf } from "../audit/lines.js";
import { html } from "../lib/html.js";
import { inEnglish, t } from "../lib/messages.js";
import { personOf } from "../lib/sender.js";
import { titleOf } from "../lib/watch.js";
import { unitName } from "../lib/words.js";

/** @typedef {Record<string, any>} Job */
/** @typedef {import("../audit/lines.js").Line} Line */

/**
 * Returns the variant of the message "line" that tells a line, or nothing for a rare one.
 * @param {Line} line
 * @param {Job} job
 */
function kindOf(line, job) {
  switch (line.type) {
    case "submit":
    case "create":
    case "part":
      return "submit";
    case "reprint":
      return line.job === job.id ? "reprintOf" : "reprintAs";
    case "hold":
    case "cancel":
    case "move":
      return line.stopping ? `${line.type} asked` : line.type;
    case "release":
      return (line.hold_until || line.duplicate_of) && !line.via ? "holdExpired" : "release";
    case "job-set":
      return line.priority ? "job-reordered" : line.type;
  }
  return ["job-reordered", "resolve", "step-aside", "document-read", "job-restored"].includes(line.type) ? line.type : undefined;
}

/**
 * "Ana held it"
 * @param {Line} line
 * @param {Job} job
 */
export function toldOf(line, job) {
  const kind = kindOf(line, job);
  if (!kind) return inEnglish(/** @type {string} */ (sentenceOf(line, { here: job.id })));
  const id = kind === "reprintOf" ? line.of : line.job;
  const link = html`<a href=${`#/jobs/${id}`}>${t("line.job", { id: String(id) })}</a>`;
  let told = t("line", { kind, who: personOf(line), job: link, printer: line.to && titleOf(line.to) });
  if (line.force) told = t("line.how", { kind: line.type, told });
  return line.start_over && kind !== "holdExpired" ? t("line.how", { kind: "start-over", told }) : told;
}

/** @type {Record<string, string>} */
const counts = {
  page: "release.pages",
  label: "release.labels",
  receipt: "release.receipts",
  copy: "release.copies",
  sheet: "progress.sheets",
  format: "progress.batches",
};

/**
 * What somebody has answered about a job in doubt. Only a count says what they saw.
 * @param {Line} line
 * @param {Job} job
 */
export function answerOf({ answer, state, printed, out = printed, came_out: n = 0, unit, partial }, job) {
  if (answer !== "came_out") return t("line.answer", { kind: state === "completed" ? "stop" : out > 0 ? "continue" : "again", unit: unitName(job, out + 1) });
  const told = n ? t("line.cameOut", { n, units: t(counts[unit] ?? "line.units", { n, count: n }) }) : t("line.answer", { kind: "nothing" });
  return partial === "reprint" || partial === "skip" ? t("line.how", { kind: partial, told }) : told;
}

// The words for a job's state, its pages and its paper. They are apart from words.js because the first view does not need them.

import { lower } from "../lib/english.js";
import { inRow, pageLanguage, t } from "../lib/messages.js";
import { clock, doubtOf, hasQuantities, isAway, isCounted, lacksDevice, nextOf, outOf, pageOf, total, trouble, unitName, unitOf, upper } from "../lib/words.js";
import { pauseSentence } from "../printers/pause.js";

/** @typedef {Record<string, any>} Job */
/** @typedef {Record<string, any>} Printer */

/**
 * "A4 (210 × 297 mm)" for iso_a4_210x297mm.
 * @param {string} media
 */
export function paperName(media) {
  const [, name, width, height, kind] = media.match(/^[a-z]+_(.+)_([\d.]+)x([\d.]+)(mm|in)$/) ?? [];
  return name ? t("paper", { name, width: Number(width), height: Number(height), kind }) : upper(media);
}

/**
 * The values of a message about the units from one to another. Its variants are single, page, label, sheet, receipt, batch and copy.
 * @param {Job} job
 * @param {number} from
 * @param {number} to
 */
export function aboutUnits(job, from, to) {
  const kind = from === to ? "single" : unitOf(job) === "document" ? "copy" : unitOf(job);
  /** @param {number} n */
  const named = (n) => (kind === "page" && job.copies === 1 ? pageOf(job, n) : n);
  return { kind, unit: unitName(job, from), from: named(from), to: named(to) };
}

/**
 * The word for a job's finished pages. They are "printed" only once the job is known to be confirmed.
 * @param {Job} job
 */
export const outputOf = (job) => (job.output === "confirmed" ? "printed" : "sent");

/**
 * Says in a sentence that a job's first n units are printed, or sent.
 * @param {Job} job
 * @param {number} n
 */
export function outputSoFar(job, n) {
  const units = aboutUnits(job, 1, n);
  return outputOf(job) === "printed" ? t("units.out", units) : t("units.sent", { units: t("units.name", units) });
}

/**
 * Where a job begins if it does not continue: where a person last let it go on.
 * @param {Job} job
 */
function restart(job) {
  if (hasQuantities(job) && (job.start || job.attempts?.length > 1)) return t("job.from", { kind: "last" });
  return job.start ? unitName(job, job.start + 1) : t("job.from", { kind: unitOf(job) });
}

/**
 * Where a held job goes on when it is released.
 * @param {Job} job
 */
export const resumption = (job) => (outOf(job) > 0 ? unitName(job, nextOf(job)) : restart(job));

/** What a job is once it has stopped, by its field stopping. */
export const stoppedAs = { hold: "held", cancel: "canceled", move: "moved" };

/**
 * Whether a job prints only when its owner releases it at a printer.
 * @param {Job} job
 */
export const waitsForOwner = (job) => job.reason === "job-held-for-release";

/**
 * The state of a job as [its drawing, its word, why].
 * @param {Job} job
 * @param {Printer | undefined} printer
 */
export function stateOf(job, printer) {
  /** @param {string} drawing */
  const is = (drawing, why = "", kind = drawing) => [drawing, t("state", { kind }), why];
  /** @param {string} kind */
  const because = (kind) => t("state.why", { kind });
  if (job.state === "canceled" && job.in_doubt && doubtOf(job).to > outOf(job)) return is("canceled", because("maybeOut"));
  switch (job.state) {
    case "pending":
      return is("waiting", whyPending(job, printer));
    case "processing":
      return is("printing", job.stopping ? because(unitOf(job) === "label" ? "lastLabel" : "lastPage") : causeOf(job));
    case "stopped":
      return is("stopped", [printer ? lower(stopOf(job, printer)[0]) : causeOf(job), job.stopping && because(job.stopping)].filter(Boolean).join(", "));
    case "completed":
      return is(outputOf(job));
    case "canceled":
      return is("canceled", job.reason === "job-release-expired" ? because("expired") : "");
    case "aborted":
      return is("canceled", job.reason === "job-ttl-expired" ? because("overdue") : "", "failed");
  }
  const unnumbered = total(job) === 1 && ["label", "document"].includes(unitOf(job)); // "the label" adds nothing to the state
  if (job.reason === "in-doubt") return is("doubt", job.in_doubt && !unnumbered ? t("units.name", aboutUnits(job, doubtOf(job).from, doubtOf(job).to)) : "");
  if (job.failure) return is("stopped", causeOf(job), "held");
  if (job.restored) return is("held", findingOf(job)[0]);
  return is("held", job.wait_cause === "held" ? "" : causeOf(job));
}

/**
 * Why a job has stopped, as [what is wrong, what to do].
 * @param {Job} job
 * @param {Printer} p
 */
export function stopOf(job, p) {
  // A job that has stayed behind at a redirected printer does not share the trouble of the destination, which p shows.
  if (p.own_reason && !job.prints_at) return trouble({ ...p, reason: p.own_reason, detail: "", since: undefined });
  return p.reason || !p.recovering ? trouble(p) : [t("printer.asked"), t("printer.resumes")];
}

/**
 * Why a printer begins no job, as [what is wrong, what to do]; undefined: nothing is wrong.
 * @param {Printer} p
 */
export function holdUp(p) {
  if (p?.paused || p?.paused_by) return [t("printer.paused"), inRow(pauseSentence(p), t("pause.until"))];
  return p?.state === "stopped" || lacksDevice(p) ? trouble(p) : undefined;
}

/**
 * Whether a restored job cannot be released, because nobody knows where its rest begins.
 * @param {Job} job
 */
export const needsCount = (job) => job.restored?.finding === "partly-printed";

/**
 * What the printer knows about a job that is held after a restore, as [in a list, in full].
 * @param {Job} job
 */
export function findingOf(job) {
  const { finding } = job.restored;
  const kind = needsCount(job) ? "uncounted" : job.start && finding === "not-printed" ? "rest" : finding;
  return [t("state.finding", { kind: finding }), t("job.finding", { kind, from: resumption(job), id: String(job.id) })];
}

/**
 * The cause of waiting in a few words. A newer server may send a cause that the catalog lacks.
 * @param {Job} job
 */
export function causeOf(job) {
  const { wait_cause: kind, wait_summary: summary } = job;
  const id = kind === "blocked" ? job.waits_for : job.duplicate_of;
  if (kind === "blocked" && !id) return pageLanguage() === "en" ? summary : t("wait", { kind: "check" }); // a check of one device of a pool
  return kind ? t("wait", { kind, summary, id: String(id), time: job.hold_until && clock(job.hold_until) }) : (job.waits ?? "");
}

/**
 * A stopped printer says more than the cause does.
 * @param {Job} job
 * @param {Printer} [p]
 */
function whyPending(job, p) {
  const stopped = p && !p.paused && !p.paused_by && (p.state === "stopped" || lacksDevice(p));
  if (stopped && job.wait_cause !== "blocked") return isAway(p) ? t("state.why", { kind: "away" }) : lower(trouble(p)[0]);
  return job.wait_cause === "turn" && !p?.processing ? "" : causeOf(job);
}

/**
 * Like isCounted, but a reprint of a part is not counted if its labels can be told apart.
 * @param {Job} job
 */
export const looksAlike = (job) =>
  isCounted(job) && !(job.units > 1 && job.copies === 1 && total(job) + job.progress?.left_out === job.units && unitOf(job) === "label");

// What people can do with jobs and printers. Each says before what will be lost, and after how to undo it.

import { attempt, confirmed, say } from "../lib/dialog.js";
import { Extent, restOf } from "./extent.js";
import { html } from "../lib/html.js";
import { obstacleToReprint, reprint, reprintElsewhere } from "./job-reprint.js";
import { aboutUnits, findingOf, holdUp, needsCount, outputSoFar, resumption, stoppedAs, waitsForOwner } from "./job-words.js";
import { inRow, t, untranslated } from "../lib/messages.js";
import { paperOf } from "../printers/paper.js";
import { askPrinter, usable } from "../printers/printer-picker.js";
import { destinationOf } from "../printers/redirect.js";
import { isRedirected } from "../board/triage.js";
import { get, may, owns, post } from "../lib/server.js";
import { sayUntilStopped } from "./stopping.js";
import { isUnconfirmed, moveAndAsk, releaseFromCount } from "./unconfirmed.js";
import { printers, titleOf } from "../lib/watch.js";
import { clock, isAway, jobName, outOf, printerName, total, unitOf } from "../lib/words.js";
import { lower } from "../lib/english.js";

const ended = (job) => ["completed", "canceled", "aborted"].includes(job.state);
export const begun = (job) => job.state === "processing" || job.state === "stopped";
const act = (job, verb, body) => post(`/v1/jobs/${job.id}/${verb}`, body);

/** The title and the text of a question about a job, and the news that something is done. */
const ask = (kind, job, values) => t("ask", { kind, job: jobName(job), ...values });
const done = (kind, job, values) => t("done", { kind, job: jobName(job), ...values });
/** What a button says. */
export const labelOf = (kind) => t("action", { kind });

/** Why the user cannot do something with a job now; "": nothing speaks against it. */
export const obstacle = (job, verb) => kindOfObstacle(job, verb) && t("obstacle", { kind: kindOfObstacle(job, verb) });

function kindOfObstacle(job, verb) {
  const operates = may("operate", job.printer), doubt = job.reason === "in-doubt";
  if (job.checks_device && verb !== "cancel") return "check";
  if (verb === "reprint" || verb === "elsewhere") return ended(job) ? obstacleToReprint(job, verb) : "unfinished";
  if (ended(job)) return "ended";
  if (verb === "move" ? !operates : !operates && !owns(job)) return "foreign";
  if (verb === "move" && job.as_operator) return "samePrinter";
  if (job.stopping === "cancel" || job.stopping && verb === "hold") return job.stopping;
  if ((verb === "release" || verb === "start-over") && waitsForOwner(job)) return "owner";
  if (verb === "release" || verb === "start-over") return doubt ? "doubt" : job.state === "held" ? "" : "free";
  if (verb === "hold") return job.state === "held" && !job.hold_until ? "held" : "";
  if (verb === "priority") return begun(job) || doubt ? "begun" : job.priority === urgent ? "urgent" : "";
  if (verb === "move") return printers.value.size < 2 ? "alone" : "";
  return "";
}

/** What to say of a job that was told to stop. It is held, canceled or moved only when it is known what came out. */
export function notYet(job) {
  const values = { kind: job.stopping, job: jobName(job), printer: titleOf(job.prints_at ?? job.printer) };
  return t(job.state === "processing" ? "job.stopsSoon" : "job.notYet", values);
}

const forOwner = (job) => t(owns(job) ? "job.waitsForYou" : "job.waitsForOwner", { job: jobName(job) });

/** Holds or cancels a job, and says whether that is done. back is the way to undo it then. */
const stop = (job, verb, back) => attempt(stoppedAs[verb], async () => {
  const now = await act(job, verb);
  if (now.stopping) sayUntilStopped(notYet(now), [now]);
  else if (waitsForOwner(now)) say(forOwner(now));
  else say(t("job.stopped", { kind: verb, job: jobName(job) }), back);
});

export async function hold(job) {
  if (begun(job) && !await confirmed({
    title: ask("hold", job), text: ask("holdResumes", job), yes: t("ask.yes", { kind: "hold" }), no: t("ask.no", { kind: "printing" }),
  })) return;
  await stop(job, "hold", [labelOf("undoHold"), async () => release(await get(`/v1/jobs/${job.id}`).catch(() => job))]);
}

export const extentOf = (jobs, kind, lengthOf) => html`<${Extent} jobs=${jobs} kind=${kind} lengthOf=${lengthOf}/>`;

export const mayPrintTwice = (job) => job.restored && !["not-printed", "printed"].includes(job.restored.finding);

export async function release(job) {
  if (isUnconfirmed(job)) return releaseFromCount(job);
  const out = job.restored?.finding === "printed";
  const twice = mayPrintTwice(job), isLong = !out && !job.release_by && restOf(job) !== 1;
  if ((twice || isLong) && !await confirmed({
    title: ask(twice ? "twice" : "release", job), text: twice ? findingOf(job)[1] : "", content: extentOf([job], "print"), yes: t("ask.yes", { kind: "print" }), no: t("ask.no", { kind: "held" }),
  })) return;
  const waits = () => holdUp(printers.value.get(job.printer));
  await attempt("released", () => act(job, "release"), { again: labelOf("release"), holds: waits() && waits, text: out ? done("reached", job) : job.release_by ? forOwner(job) : outlook(job) });
}

/** When a released job prints. */
function outlook(job) {
  const trouble = holdUp(printers.value.get(job.printer));
  return trouble ? done("waits", job, { printer: titleOf(job.printer), trouble: lower(trouble[0]) }) : done(outOf(job) > 0 ? "resumes" : "queued", job, { from: resumption(job) });
}

/** Whether starting over is another thing than a release. */
export const mayStartOver = (job) => (outOf(job) > 0 || needsCount(job)) && !obstacle(job, "start-over");

export async function startOver(job) {
  if (await confirmed({
    title: ask("startOver", job), text: inRow(needsCount(job) ? ask("someSent", job) : outputSoFar(job, outOf(job)), ask("partTwice", job)),
    content: extentOf([job], "print", () => restOf(job, 0)), yes: t("ask.yes", { kind: "all" }), no: t("ask.no", { kind: "held" }),
  })) await attempt("released", () => act(job, "release", { start_over: true }), { again: labelOf("start-over"), text: done("startsOver", job) });
}

/** Frees the printer that a partly printed job keeps. */
export const stepAside = (job) => attempt("changed", () => act(job, "step-aside", { doubt: job.reason === "in-doubt" ? job.in_doubt.id : undefined }), {
  text: t("job.steppedAside", { kind: unitOf(job), job: jobName(job) }),
});

/** The priority of jobs that print before all others. */
const urgent = 100;

export const hurry = (job) => attempt("changed", () => act(job, "priority", { priority: urgent }), {
  text: done("urgent", job),
  back: [labelOf("undoUrgent"), () => attempt("changed", () => act(job, "priority", { priority: job.priority }), { text: done("usual", job) })],
});

export async function cancel(job) {
  const all = total(job), n = Math.min(outOf(job) + (job.state === "processing" ? 1 : 0), all); // the page at hand still comes out
  const open = job.state === "stopped" && n < all ? n + 1 : n; // a printer may stop before it has reported its last page
  const parts = [n > 0 && outputSoFar(job, n), open > n && t("units.maybeOut", aboutUnits(job, open, open)), open < all && t("units.dropped", aboutUnits(job, open + 1, all))];
  const text = unitOf(job) !== "document" ? inRow(...parts) : t(begun(job) ? "job.mayComeOut" : "job.willNotPrint");
  const content = unitOf(job) === "document" && !begun(job) && restOf(job) > 1 && extentOf([job], "drop");
  if (!await confirmed({ title: t("job.cancelTitle", { job: jobName(job) }), text, content, yes: t("job.cancel"), no: t("job.keep") })) return;
  await stop(job, "cancel");
}

/** Ends a job whose cancel waits for a printer that may never answer. */
export async function cancelNow(job) {
  if (await confirmed({
    title: ask("force", job), yes: t("ask.yes", { kind: "force" }), no: t("ask.no", { kind: "wait" }),
    text: inRow(ask("unreported", job, { printer: titleOf(job.prints_at ?? job.printer) }), ask("forceWhy", job)),
  })) await attempt("canceled", () => act(job, "cancel", { force: true }), { text: done("forced", job) });
}

const hasPaper = (job) => begun(job) || outOf(job) > 0 || job.reason === "in-doubt";
const startOverField = (checked) => html`<label class="check"><input name="start_over" type="checkbox" defaultChecked=${checked}/>${t("ask", { kind: "startOverField" })}</label>`;
const moveOf = (printer, form) => ({ printer, start_over: form.has("start_over") || undefined });

/** Asks where jobs are to move, and returns the body of the request, or null. asked is as for confirmed. */
export async function askMove(jobs, asked) {
  const others = usable("operate").filter((p) => jobs.some((job) => job.printer !== p.name));
  const form = await askPrinter({ ...asked, content: extentOf(jobs, "print"), printers: others, near: jobs[0].printer, papers: jobs.map(paperOf), fields: jobs.some(hasPaper) && startOverField() });
  return form && moveOf(form.get("printer"), form);
}

export async function move(job) {
  if (job.stopping === "move") return moveNow(job, { printer: job.move_to });
  const text = hasPaper(job) && ask("moveResumes", job);
  const to = await askMove([job], { title: ask("move", job), text: text || "", yes: t("ask.yes", { kind: "move" }) });
  if (to && job.stopping) return moveNow(job, to); // it waits to be held, and only force ends that
  if (!to || !await attempt("moved", async () => { job = await moveAndAsk(job, to); })) return;
  if (!job.stopping) say(moved(job));
  else say(done("movesLater", job, { there: destination(to.printer), printer: titleOf(job.printer) }), job.state === "stopped" && [labelOf("moveNow"), () => moveNow(job, to)]);
}

/** "Office", or where its pages come out while it is redirected. */
function destination(name) {
  const p = printers.value.get(name);
  return p && isRedirected(p) ? t("done", { kind: "redirected", there: destinationOf(p), printer: titleOf(name) }) : titleOf(name);
}

/** What happens to a job that has been moved. */
function moved(job) {
  const there = destination(job.printer), trouble = holdUp(printers.value.get(job.printer));
  if (waitsForOwner(job)) return forOwner(job);
  if (ended(job)) return t("doubt.ended", { job: jobName(job) });
  if (job.reason === "in-doubt") return done("movedDoubt", job, { there });
  if (job.failure) return done("movedFailed", job, { there });
  if (job.state === "held") return done(job.hold_until ? "movedUntil" : "movedHeld", job, { there, time: job.hold_until && clock(job.hold_until) });
  return done(trouble ? "movedWaits" : "moved", job, { there, trouble: trouble && lower(trouble[0]) });
}

/** What to add to the news that several jobs are moved to a printer. */
export function afterMove(jobs, to) {
  const held = jobs.filter((job) => job.state === "held").length;
  return inRow(held > 0 && t("bulk.stayHeld", { n: held }), t("done", { kind: "comesOut", there: destination(to) }));
}

/** Ends a move that waits for the old printer, which may never answer. */
async function moveNow(job, { printer, start_over }) {
  const then = ask("moveRest", job, { there: destination(printer) });
  const form = await confirmed({
    title: ask("moveNow", job), yes: t("ask.yes", { kind: "moveNow" }), no: t("ask.no", { kind: "wait" }), fields: startOverField(start_over),
    text: inRow(ask("unreported", job, { printer: titleOf(job.printer) }), then),
  });
  if (form) await attempt("moved", async () => say(moved(await moveAndAsk(job, { ...moveOf(printer, form), force: true, rest: !form.has("start_over") || undefined }))));
}

/** Each is [its name for labelOf, its verb, what it does]. */
export const jobActions = [
  ["hold", "hold", hold], ["release", "release", release], ["urgent", "priority", hurry], ["move", "move", move],
  ["reprint", "reprint", reprint], ["elsewhere", "elsewhere", reprintElsewhere], ["cancel", "cancel", cancel],
];

export const change = (p, verb, body) => post(`/v1/printers/${p.name}/${verb}`, body);

export const pause = (p) => attempt("paused", () => change(p, "pause"), {
  text: t("printer.done", { kind: p.processing ? "pausing" : "paused", printer: printerName(p) }), back: [t("pause.resume"), () => resume(p)],
});
export const resume = (p) => attempt("changed", () => change(p, "resume"), { text: t("pause.over", { kind: isAway(p) ? "away" : "other", printer: printerName(p) }) });

/** What an administrator has to know before a printer goes on that is not the one that the servers remember; undefined: it is. */
export const strangeness = (p) => ({
  restored: "The cluster was restored from a backup. Make sure that the old servers are off for good. Its held jobs stay held.",
  "identity-changed": "A different printer is now at this address. If you adopt it, the waiting jobs print there.",
  "key-changed": "It has a new key. Adopt it if it was reset or replaced.",
  "history-lost": "It has printed pages that the cluster has no record of. Compare its jobs with the paper first, and cancel those that are there: they would print again.",
})[p.only_holds && p.to_adopt ? "restored" : p.reason];

/** Adopts the printer that p waits for: itself, or one on the way to its devices. */
export async function adopt(p) {
  const waiting = printers.value.get(p.to_adopt) ?? p;
  if (!await confirmed({ language: "en", title: `Adopt ${printerName(waiting)}?`, text: strangeness(p), yes: "Adopt the printer" })) return;
  let next;
  if (!await attempt("changed", async () => { next = (await change(waiting, "adopt")).to_adopt; })) return;
  say(next ? `${printerName(waiting)} still waits for ${printerName(printers.value.get(next) ?? { name: next })}.` : `${printerName(waiting)} prints again.`, undefined, "en");
}

export const makeDefault = (p) => attempt("changed", () => change(p, "default"), { text: untranslated(`${printerName(p)} is now the default printer.`) });

// What people can do with jobs and printers. Each says before what will be lost, and after how to undo it.

import { attempt, confirmed, say } from "./dialog.js";
import { html } from "./html.js";
import { aboutUnits, continues, findingOf, holdUp, needsCount, outputSoFar, restart, resumption, stoppedAs, waitsForOwner } from "./job-words.js";
import { t } from "./messages.js";
import { paperOf } from "./paper.js";
import { askPrinter } from "./printer-picker.js";
import { destinationOf, isRedirected } from "./redirect.js";
import { get, may, owns, post } from "./server.js";
import { isUnconfirmed, moveAndAsk, releaseFromCount } from "./unconfirmed.js";
import { printers, titleOf } from "./watch.js";
import { clock, count, isAway, jobName, lower, outOf, printerName, total, unitOf } from "./words.js";

const ended = (job) => ["completed", "canceled", "aborted"].includes(job.state);
export const begun = (job) => job.state === "processing" || job.state === "stopped";
const act = (job, verb, body) => post(`/v1/jobs/${job.id}/${verb}`, body);

/** Why the user cannot do something with a job now; "": nothing speaks against it. */
export function obstacle(job, verb) {
  const operates = may("operate", job.printer), doubt = job.reason === "in-doubt";
  if (job.checks_device && verb !== "cancel") return "A check of a printer can only be canceled";
  if (verb === "reprint") {
    if (!ended(job)) return "It has not ended yet";
    if (job.document_gone) return "Its file is no longer kept";
    return owns(job) || may("submit", job.printer) && may("admin", job.printer) ? "" : "Only its sender or an administrator can print it again";
  }
  if (ended(job)) return "It has ended";
  if (verb === "move" ? !operates : !operates && !owns(job)) return "It belongs to somebody else";
  if (job.stopping === "cancel" || job.stopping && verb === "hold") return `It waits to be ${stoppedAs[job.stopping]}`;
  if ((verb === "release" || verb === "start-over") && waitsForOwner(job)) return "Its owner releases it at the printer";
  if (verb === "release" && needsCount(job)) return "It is partly printed, and the page count is unknown";
  if (verb === "release" || verb === "start-over") return doubt ? "Look at the paper first" : job.state === "held" ? "" : "It is not held";
  if (verb === "hold") return job.state === "held" && !job.hold_until ? "It is held" : "";
  if (verb === "priority") return begun(job) || doubt ? "It has started printing" : job.priority === urgent ? "It is urgent already" : "";
  if (verb === "move") return doubt && !continues() ? "Look at the paper first" : printers.value.size < 2 ? "There is no other printer" : "";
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
  if (now.stopping) say(notYet(now));
  else if (waitsForOwner(now)) say(forOwner(now));
  else say(t("job.stopped", { kind: verb, job: jobName(job) }), back);
});

export async function hold(job) {
  if (begun(job) && !await confirmed({
    title: `Hold ${jobName(job)}?`, text: `It has started printing. Other jobs go first then. When you release it, it ${continues() ? "resumes where it stopped" : `prints from ${restart(job)} again`}.`, yes: "Hold it", no: "Keep printing",
  })) return;
  await stop(job, "hold", ["Release it", async () => release(await get(`/v1/jobs/${job.id}`).catch(() => job))]);
}

export const mayPrintTwice = (job) => job.restored && !["not-printed", "printed"].includes(job.restored.finding);

export async function release(job) {
  if (isUnconfirmed(job)) return releaseFromCount(job);
  const out = job.restored?.finding === "printed";
  if (mayPrintTwice(job) && !await confirmed({
    title: `${jobName(job)} may print twice`, text: findingOf(job)[1], yes: "Print it", no: "Keep it held",
  })) return;
  await attempt("released", () => act(job, "release"), { again: "Release", text: out ? `${jobName(job)} had already reached the printer.` : job.release_by ? forOwner(job) : outlook(job) });
}

/** When a released job prints. */
function outlook(job) {
  const trouble = holdUp(printers.value.get(job.printer));
  return trouble ? `${jobName(job)} is released, and waits for ${titleOf(job.printer)}: ${lower(trouble[0])}.` : `${jobName(job)} is in the queue${outOf(job) > 0 ? `, and resumes from ${resumption(job)}` : ""}.`;
}

/** Whether starting over is another thing than a release. */
export const mayStartOver = (job) => continues() && (outOf(job) > 0 || needsCount(job)) && !obstacle(job, "start-over");

export async function startOver(job) {
  if (await confirmed({
    title: `Print ${jobName(job)} from its beginning?`, text: `${needsCount(job) ? "Some or all of it was sent to the printer." : outputSoFar(job, outOf(job))} That part will print twice.`, yes: "Print all of it", no: "Keep it held",
  })) await attempt("released", () => act(job, "release", { start_over: true }), { again: "Start over", text: `${jobName(job)} is released, and starts over.` });
}

/** Frees the printer that a partly printed job keeps. */
export const stepAside = (job) => attempt("changed", () => act(job, "step-aside", { doubt: job.reason === "in-doubt" ? job.in_doubt.id : undefined }), {
  text: t("job.steppedAside", { kind: unitOf(job), job: jobName(job) }),
});

/** The priority of jobs that print before all others. */
const urgent = 100;

export const hurry = (job) => attempt("changed", () => act(job, "priority", { priority: urgent }), {
  text: `${jobName(job)} prints before the jobs that are not urgent.`,
  back: ["Not urgent", () => attempt("changed", () => act(job, "priority", { priority: job.priority }), { text: `${jobName(job)} has its previous priority again.` })],
});

export async function cancel(job) {
  const all = total(job), n = Math.min(outOf(job) + (job.state === "processing" ? 1 : 0), all); // the page at hand still comes out
  const rest = n < all ? t("units.dropped", aboutUnits(job, n + 1, all)) : "";
  const out = n ? `${outputSoFar(job, n)} ` : "";
  const text = unitOf(job) !== "document" ? out + rest : t(begun(job) ? "job.mayComeOut" : "job.willNotPrint");
  if (!await confirmed({ title: t("job.cancelTitle", { job: jobName(job) }), text, yes: t("job.cancel"), no: t("job.keep") })) return;
  await stop(job, "cancel");
}

/** Ends a job whose cancel waits for a printer that may never answer. */
export async function cancelNow(job) {
  if (await confirmed({
    title: `Force cancel ${jobName(job)}?`, yes: "Cancel it now", no: "Wait",
    text: `${titleOf(job.prints_at ?? job.printer)} has not reported what it printed. Nothing more is sent to it, but what it already has may still come out when it works again. Look at its paper then.`,
  })) await attempt("canceled", () => act(job, "cancel", { force: true }), { text: `${jobName(job)} is canceled. Some of it may be on paper.` });
}

/** The printers that take new jobs, and for which the user has a role. */
const usable = (role) => [...printers.value.values()].filter((p) => p.accepting && may(role, p.name));

const hasPaper = (job) => begun(job) || outOf(job) > 0 || job.reason === "in-doubt";
const startOverField = (checked) => continues() && html`<label class="check"><input name="start_over" type="checkbox" defaultChecked=${checked}/>Start over: reprint the pages that have already printed</label>`;
const moveOf = (printer, form) => ({ printer, start_over: form.has("start_over") || undefined });

/** Asks where jobs are to move, and returns the body of the request, or null. asked is as for confirmed. */
export async function askMove(jobs, asked) {
  const others = usable("operate").filter((p) => jobs.some((job) => job.printer !== p.name));
  const form = await askPrinter({ ...asked, printers: others, near: jobs[0].printer, papers: jobs.map(paperOf), fields: jobs.some(hasPaper) && startOverField() });
  return form && moveOf(form.get("printer"), form);
}

export async function move(job) {
  if (job.stopping === "move") return moveNow(job, { printer: job.move_to });
  const text = continues() ? hasPaper(job) && "It has started printing. There it resumes where it stopped. If its printer does not confirm pages, the job first asks how many printed."
    : (begun(job) || job.failure && outOf(job) > 0) && `It has started printing. There it prints from ${restart(job)} again.`;
  const to = await askMove([job], { title: `Move ${jobName(job)} to another printer`, text: text || "", yes: "Move it" });
  if (to && job.stopping) return moveNow(job, to); // it waits to be held, and only force ends that
  if (!to || !await attempt("moved", async () => { job = await moveAndAsk(job, to); })) return;
  if (!job.stopping) say(moved(job));
  else say(`${jobName(job)} moves to ${destination(to.printer)} when ${titleOf(job.printer)} has reported what it printed.`, job.state === "stopped" && ["Do not wait", () => moveNow(job, to)]);
}

/** "Office", or where its pages come out while it is redirected. */
function destination(name) {
  const p = printers.value.get(name);
  return p && isRedirected(p) ? `${destinationOf(p)} (${titleOf(name)} is redirected)` : titleOf(name);
}

/** What happens to a job that has been moved. */
function moved(job) {
  const name = jobName(job), there = destination(job.printer), trouble = holdUp(printers.value.get(job.printer));
  if (waitsForOwner(job)) return forOwner(job);
  if (ended(job)) return `${name} has ended.`;
  if (job.reason === "in-doubt") return `${name} is moved. Say what came out, and the rest prints on ${there}.`;
  if (job.failure) return `${name} is moved, but cannot be printed on ${there}.`;
  if (job.state === "held") return `${name} is moved, and stays held until ${job.hold_until ? clock(job.hold_until) : "somebody releases it"}. Then it prints on ${there}.`;
  return `${name} prints on ${there}${trouble ? `, but has to wait: ${lower(trouble[0])}` : ""}.`;
}

/** What to add to the news that several jobs are moved to a printer. */
export function afterMove(jobs, to) {
  const held = jobs.filter((job) => job.state === "held").length;
  return `${held ? ` ${count(held, "job")} ${held === 1 ? "stays" : "stay"} held.` : ""} The pages come out at ${destination(to)}.`;
}

/** Ends a move that waits for the old printer, which may never answer. */
async function moveNow(job, { printer, start_over }) {
  const then = continues() ? `Once you have said that, the rest prints on ${destination(printer)}. Switch the old printer off and on first: it may still have pages.`
    : `All of it prints on ${destination(printer)}. Pages may come out twice, also later.`;
  const form = await confirmed({
    title: `Move ${jobName(job)} without waiting?`, yes: "Move it now", no: "Wait", fields: startOverField(start_over),
    text: `${titleOf(job.printer)} has not reported what it printed. ${then}`,
  });
  if (form) await attempt("moved", async () => say(moved(await moveAndAsk(job, { ...moveOf(printer, form), force: true, rest: continues() && !form.has("start_over") || undefined }))));
}

const askReason = {
  text: "It belongs to somebody else. Your reason is recorded in the audit log.",
  fields: html`<label class="field"><span>Reason</span><input name="why" required/></label>`,
};

/** Prints a job again, with the reason and the printer that a form has. again names the button. */
async function sendReprint(job, form, again) {
  let next;
  if (await attempt("sent", async () => { next = await act(job, "reprint", Object.fromEntries(form ?? [])); }, { again })) location.hash = `#/jobs/${next.id}`;
}

export async function reprint(job) {
  let form;
  if (owns(job) || (form = await confirmed({ title: `Print ${jobName(job)} again?`, yes: "Print it again", ...askReason }))) await sendReprint(job, form, "Reprint");
}

async function reprintElsewhere(job) {
  const form = await askPrinter({
    title: `Print ${jobName(job)} again on another printer`, yes: "Print it again", ...(!owns(job) && askReason),
    printers: usable("submit").filter((p) => p.name !== job.printer), near: job.printer, papers: [paperOf(job)],
  });
  if (form) await sendReprint(job, form, "Reprint elsewhere");
}

export const jobActions = [
  ["Hold", "hold", hold], ["Release", "release", release], ["Urgent", "priority", hurry], ["Move", "move", move],
  ["Reprint", "reprint", reprint], ["Reprint elsewhere", "reprint", reprintElsewhere], ["Cancel", "cancel", cancel],
];

const change = (p, verb, body) => post(`/v1/printers/${p.name}/${verb}`, body);

export const pause = (p) => attempt("paused", () => change(p, "pause"), {
  text: `${printerName(p)} is paused. ${p.processing ? "It finishes its job first." : "Its jobs wait."}`, back: ["Resume", () => resume(p)],
});
export const resume = (p) => attempt("changed", () => change(p, "resume"), { text: `${printerName(p)} is no longer paused${isAway(p) ? ", but does not answer" : ""}.` });

/** What an administrator has to know before a printer goes on that is not the one that the servers remember; undefined: it is. */
export const strangeness = (p) => ({
  restored: "The cluster was restored from a backup. Make sure that the old servers are off for good. Its held jobs stay held.",
  "identity-changed": "A different printer is now at this address. If you adopt it, the waiting jobs print there.",
  "history-lost": "It has printed pages that the cluster has no record of. Compare its jobs with the paper first, and cancel those that are there: they would print again.",
})[p.only_holds && p.to_adopt ? "restored" : p.reason];

/** Adopts the printer that p waits for: itself, or one on the way to its devices. */
export async function adopt(p) {
  const waiting = printers.value.get(p.to_adopt) ?? p;
  if (!await confirmed({ title: `Adopt ${printerName(waiting)}?`, text: strangeness(p), yes: "Adopt the printer" })) return;
  let next;
  if (!await attempt("changed", async () => { next = (await change(waiting, "adopt")).to_adopt; })) return;
  say(next ? `${printerName(waiting)} still waits for ${printerName(printers.value.get(next) ?? { name: next })}.` : `${printerName(waiting)} prints again.`);
}

export const setAccepting = (p, on) => attempt("changed", () => change(p, on ? "accept" : "reject"), { text: `${printerName(p)} is ${on ? "accepting jobs again" : "not accepting jobs"}.` });
export const makeDefault = (p) => attempt("changed", () => change(p, "default"), { text: `${printerName(p)} is now the default printer.` });
export const testPage = (p) => attempt("sent", async () => {
  say(waitsForOwner(await change(p, "test")) ? "A test page waits until you release it at a printer." : `A test page is on its way to ${printerName(p)}.`);
});

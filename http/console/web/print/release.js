// What the sign at a printer opens: the user's waiting jobs, to print them there. Opening it prints nothing.

import { useRef, useState } from "preact/hooks";
import { isRedirected } from "../board/triage.js";
import { WhoAnswers } from "../doubt/who-answers.js";
import { cancel } from "../jobs/actions.js";
import { outputOf } from "../jobs/job-words.js";
import { State } from "../jobs/jobs.js";
import { postForJobs } from "../jobs/jobs-together.js";
import { copiesOf, pagesOf } from "../jobs/progress.js";
import { attempt, confirmed, failure } from "../lib/dialog.js";
import { lower } from "../lib/english.js";
import { getAllJobs, useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { get, may, me, post } from "../lib/server.js";
import { isolate, withPause } from "../lib/text.js";
import { printers, titleOf } from "../lib/watch.js";
import { clock, failureOf, isTimeout, jobName, nameBesidePlace, nextOf, outOf, printerName, total, trouble, unitName, unitOf, upper } from "../lib/words.js";
import { hasOtherPaper, paperOf } from "../printers/paper.js";
import { destinationOf } from "../printers/redirect.js";

/** @typedef {import("../jobs/progress.js").Job & Record<string, any>} Job */
/** @typedef {import("../printers/redirect.js").Printer & Record<string, any>} Printer */

/** @param {Job} job */
const waits = (job) => Boolean(job.release_by) && !job.restored;
/** @param {Job} job */
const isOnItsWay = (job) => ["pending", "processing", "stopped"].includes(job.state);

/**
 * Reads the jobs that wait for the user or that she has released, oldest first. Those that were shown stay after their end.
 * @param {string} path
 * @param {Map<number, Job>} shown
 */
async function readJobs(path, shown) {
  /** @type {Job[]} */
  const live = (await getAllJobs(path)).jobs.filter((/** @type {Job} */ job) => job.release_by || job.released);
  const gone = [...shown.values()].filter((job) => !job.ended && !live.some(({ id }) => id === job.id));
  /** @param {Job} job */
  const reread = ({ id }) =>
    get(`/v1/jobs/${id}`).catch((/** @type {{status: number}} */ problem) => {
      if (problem.status !== 404) throw problem;
      shown.delete(id); // the page was in a pocket for longer than jobs are listed
    });
  for (const job of [...live, ...(await Promise.all(gone.map(reread)))]) {
    if (job && job.changed >= (shown.get(job.id)?.changed ?? 0)) shown.set(job.id, job); // answers may overtake each other
  }
  return [...shown.values()].sort((a, b) => a.id - b.id);
}

/**
 * Why pages would not come out here and now, as [what is wrong, what follows]; undefined: they would.
 * @param {Printer} p
 */
function riskOf(p) {
  const later = t("release.later");
  if (isRedirected(p)) return [t("release.redirected"), t("release.comesOut", { place: destinationOf(p) })];
  if (p.paused || p.paused_by) return [t("release.paused"), withPause(later, p)];
  if (["connecting", "absent"].includes(p.waits_for_site?.state)) return [trouble(p)[0], `${t("release.checkSite")} ${later}`];
  if (p.state === "stopped") return [trouble(p)[0], later];
  if (p.waits_for) return [t("release.blocked"), later];
}

/**
 * Asks before jobs print on other paper than they were meant for.
 * @param {Job[]} jobs
 * @param {Printer} p
 */
function acceptsPaper(jobs, p) {
  const text = `${t("release.otherPaper", { jobs: jobs.map(jobName).join(", ") })} ${t("release.instead")}`;
  return confirmed({ title: t("release.paper", { kind: p.paper }), text, yes: t("release.anyway"), no: t("release.keepWaiting") });
}

/**
 * The name under which the user may release a job at p; undefined: none. A role for an alias is enough for its own jobs.
 * @param {Job} job
 * @param {Printer} p
 */
function releaseName(job, p) {
  if (p.only_holds) return;
  const own = printers.value.get(job.printer);
  const names = own?.alias_of === p.name && !own.paused && !own.redirect_to ? [p.name, own.name] : [p.name];
  return names.find((name) => may("submit", name));
}

/**
 * The page's one sentence.
 * @param {Job[]} jobs
 */
function headline(jobs) {
  const waiting = jobs.filter(waits).length;
  const released = jobs.filter((job) => job.released && job.state !== "canceled");
  if (released.some((job) => job.state === "stopped" || job.state === "held" || job.state === "aborted")) return t("release.stuck");
  const kind = released.every((job) => unitOf(job) === "label") ? "label" : "page";
  if (released.some(isOnItsWay)) return t(released.some((job) => job.state === "processing") ? "release.printing" : "release.queued", { kind });
  if (waiting) return t("release.waiting", { n: waiting });
  if (released.some((job) => outputOf(job) === "sent")) return t("release.sent", { kind });
  return released.length ? t("release.printed", { kind }) : t("release.nothing");
}

/** @param {{id?: string}} props */
export function Release({ id = "" }) {
  const p = printers.value.get(id);
  if (p) return html`<${Jobs} key=${me.value.name} p=${p}/>`;
  return html`<div class="head"><div><h1>${t("printer.unknown", { name: isolate(id) })}</h1><p>${t("release.oldSign")}</p></div></div>`;
}

/** @param {{p: Printer}} props */
function Jobs({ p }) {
  const shown = useRef(new Map());
  const heading = useRef();
  const working = useRef(false);
  const [busy, setBusy] = useState(false);
  const [sending, setSending] = useState([]);
  const [refused, setRefused] = useState({});
  const path = `/v1/jobs?owner=${encodeURIComponent(me.value.name)}&state=pending,held,processing,stopped`;
  /** @type {{data?: Job[], problem?: Error, reload: () => void}} */
  const { data: jobs, problem, reload } = useFetched(path, () => readJobs(path, shown.current));
  const toHeading = () => heading.current?.focus({ preventScroll: true }); // the button that was pressed goes
  const risk = !p.only_holds && riskOf(p);

  /** @param {Job[]} chosen */
  async function print(chosen) {
    if (working.current) return;
    const title = risk && (risk[0] === trouble(p)[0] ? t("release.trouble", { printer: printerName(p), trouble: lower(risk[0]) }) : risk[0]);
    if (risk && !(await confirmed({ title, text: risk[1], yes: t("release.anyway"), no: t("release.keepWaiting") }))) return;
    const unfit = chosen.filter((job) => hasOtherPaper(p, [paperOf(job)]));
    if (unfit.length > 0 && !(await acceptsPaper(unfit, p))) return; // waiting without a dialog would let a double tap through
    working.current = true;
    setBusy(true);
    setSending(chosen.map((job) => job.id));
    setRefused({});
    /** @type {Record<number, string[] | undefined>} */
    const failed = {};
    let silent = false;
    const doubleTap = new Promise((over) => setTimeout(over, 700)); // its second half would hit the button that has moved up
    // There are several names only for a user who may print at this printer's aliases, but not at the printer itself.
    for (const at of new Set(chosen.map((job) => releaseName(job, p)))) {
      const group = chosen.filter((job) => releaseName(job, p) === at);
      /** @param {object} [problem] */
      const wordsFor = (problem) => problem && failure(problem, "printed", t("print.print"));
      /** @param {object} [problem] */
      const forAll = (problem) => Object.fromEntries(group.map((job) => [job.id, wordsFor(problem)]));
      await postForJobs("release", group, { at }).then(
        (results) => {
          for (const { id, job, problem } of results) {
            if (job) shown.current.set(id, job);
            else failed[id] = wordsFor(problem);
          }
        },
        (/** @type {Error & {settled?: Promise<{outcome: string}>}} */ caught) => {
          Object.assign(failed, forAll(caught));
          caught.settled?.then((last) => {
            const words = forAll(last.outcome === "done" ? undefined : last); // the list shows the jobs that were released
            setRefused((/** @type {object} */ now) => (now === failed ? { ...failed, ...words } : now));
          });
          silent = isTimeout(caught);
        },
      );
      if (silent) break; // the others would print when their owner has given up and left
    }
    setSending([]);
    setRefused(failed);
    reload();
    toHeading();
    await doubleTap;
    working.current = false;
    setBusy(false);
  }

  const all = (jobs ?? []).filter((job) => waits(job) && releaseName(job, p) && !job.duplicate_of);
  const barred = jobs?.some((job) => waits(job) && !releaseName(job, p));
  return html`<div class="release">
    <div class="head"><div role="status"><h1 ref=${heading} tabindex="-1">${jobs ? headline(jobs) : t("title.release")}</h1>
      <p>${t("release.at", { place: [nameBesidePlace(p), p.location].filter(Boolean).join(", ") })}</p></div></div>
    ${risk && html`<p class="risk" role="alert"><b><mark>${risk[0]}.</mark></b> ${risk[1]} <${WhoAnswers} job=${p.waits_for} printer=${p.name}/> ${t("release.instead")}</p>`}
    ${barred && html`<p class="risk"><b><mark>${t(p.only_holds ? "release.onlyHolds" : "release.barred")}</mark></b> ${t("release.elsewhere")}</p>`}
    ${problem && html`<p class="risk" role="alert"><b><mark>${t("release.offline")}</mark></b> ${t("release.stale")} <button class="word" type="button" onClick=${reload}>${t("release.retry")}</button></p>`}
    ${all.length > 1 && html`<button class=${risk ? "btn all" : "btn all ink"} type="button" aria-disabled=${busy || undefined} onClick=${() => print(all)}>${sending.length > 1 ? t("print.sending") : t("release.all", { n: all.length })}</button>`}
    ${jobs?.length === 0 && html`<div class="empty"><p>${t("release.empty")}</p></div>`}
    <ul>${jobs?.map((job) => html`<${Row} key=${job.id} job=${job} p=${p} main=${!risk && all.length === 1 && all[0] === job} busy=${busy} sending=${sending.includes(job.id)} refused=${refused[job.id]} print=${() => print([job])} after=${toHeading}/>`)}</ul>
  </div>`;
}

/** @param {{job: Job, p: Printer, main: boolean, busy: boolean, sending: boolean, refused?: string[], print: () => void, after: () => void}} props */
function Row({ job, p, main, busy, sending, refused, print, after }) {
  const name = jobName(job);
  /** @param {string} verb @param {() => unknown} press */
  const button = (verb, press, kind = "btn") =>
    html`<button key=${press === print ? "Print" : verb} class=${kind} type="button" aria-label=${t("release.button", { action: verb, job: name })} aria-disabled=${busy || undefined} onClick=${() => busy || press()}>${verb}</button>`;
  /** @param {string} verb */
  const act = (verb) => post(`/v1/jobs/${job.id}/${verb}`);
  const takeBack = () => attempt("taken back", () => act("hold")).then(after);
  const remove = () =>
    confirmed({
      title: t("release.deleteTitle", { job: name }),
      text: t("job.willNotPrint"),
      yes: t("release.deleteIt"),
      no: t("job.keep"),
      done: "deleted",
      work: () => act("cancel"),
    }).then((done) => done && after());
  return html`<li>
    <div><h2>${name}</h2>
      <p>${waits(job) ? summaryOf(job) : html`<${State} job=${job}/>`}</p>
      ${waits(job) && hasOtherPaper(p, [paperOf(job)]) && html`<p><mark>${t("release.paper", { kind: p.paper })}</mark></p>`}
      <p class="note">${noteOf(job, p)}</p>
      ${refused && waits(job) && html`<p role="alert"><mark>${refused[0]}</mark> ${refused[1]}</p>`}</div>
    <div class="btns">
      ${waits(job) && releaseName(job, p) && button(t(sending ? "print.sending" : "print.print"), print, main ? "btn ink" : "btn")}
      ${job.reason === "in-doubt" && html`<a class="btn" href=${`#/doubt/${job.id}`}>${t("doubt.answer")}</a>`}
      ${!job.ended && job.stopping !== "cancel" && (waits(job) ? button(t("release.delete"), remove) : button(t("release.cancel"), () => cancel(job)))}
      ${["pending", "stopped"].includes(job.state) && !job.stopping && !outOf(job) && button(t("release.takeBack"), takeBack)}
    </div></li>`;
}

/**
 * "3 pages, 2 copies, kept until 22:06"; without the pages if they were not counted.
 * @param {Job} job
 */
function summaryOf(job) {
  const pages = pagesOf(job);
  const size = [
    pages > 0 &&
      t(["label", "batch"].includes(unitOf(job)) ? "release.labels" : unitOf(job) === "receipt" ? "release.receipts" : "release.pages", { n: pages }),
    copiesOf(job) > 1 && t("release.copies", { n: copiesOf(job) }),
  ];
  return upper([...size, t("release.keptUntil", { time: clock(job.release_by) })].filter(Boolean).join(", "));
}

/**
 * What else there is to know about a job: before it prints, what would surprise; afterwards, how far it is and where.
 * @param {Job} job
 * @param {Printer} p
 */
function noteOf(job, p) {
  if (waits(job) && outOf(job) > 0) return t("release.resumes", { unit: unitName(job, nextOf(job)) });
  if (waits(job)) return job.duplicate_of ? t("release.duplicate") : "";
  if (job.restored) return t("release.restored");
  if (job.failure) return failureOf(job);
  if (job.stopping) return t(job.stopping === "cancel" ? "release.canceling" : "release.holding");
  const at = job.prints_at ?? job.printer;
  const midway = outOf(job) > 0 && outOf(job) < total(job) && unitOf(job) !== "document";
  const far = midway && t(outputOf(job) === "printed" ? "release.progress" : "release.partSent", { kind: unitOf(job), out: outOf(job), all: total(job) });
  return [far, job.released && at !== (p.alias_of ?? p.name) && t("release.notHere", { place: titleOf(at) })].filter(Boolean).join(" ");
}

// Jobs: find some, and act on many.

import { useEffect, useRef, useState } from "preact/hooks";
import { afterMove, askMove, cancel, hold, jobActions, labelOf, mayPrintTwice, move, notYet, obstacle, release, reprint } from "./actions.js";
import { attempt, confirmed, failure, say } from "./dialog.js";
import { useFetched } from "./fetched.js";
import { atPrinter, Choice, Field, periodOf, PrinterFilter, queryOf, useFilter } from "./filters.js";
import { html } from "./html.js";
import { Icon } from "./icons.js";
import { useReprintBy } from "./job-reprint.js";
import { stateOf } from "./job-words.js";
import { postForJobs } from "./jobs-together.js";
import { useKeys } from "./keys.js";
import { inRow, t } from "./messages.js";
import { nextStepOf } from "./next-step.js";
import { progressOf, unitAtHand } from "./progress.js";
import { day, Unread, useReport, useRested } from "./report.js";
import { Sender } from "./sender.js";
import { may, mayAnswer, me, onlyPrints } from "./server.js";
import { sayUntilStopped } from "./stopping.js";
import { isUnconfirmed, releaseFromCount } from "./unconfirmed.js";
import { isolate } from "./text.js";
import { printers, titleOf } from "./watch.js";
import { clock, jobName, lower, total, warningOf } from "./words.js";

const says = (kind, values) => t("list", { kind, ...values });
const stateNames = () => Object.fromEntries(["", ...Object.keys(states)].map((kind) => [kind, t("list.state", { kind })]));
const states = { waiting: "pending", printing: "processing,stopped", held: "held", ended: "completed,canceled,aborted" };

export function Jobs() {
  const [filter, setFilter] = useFilter();
  const [unfolded, setUnfolded] = useState(false); // only a phone folds filters
  const change = (part) => setFilter({ ...filter, cursor: "", ...part });
  const mine = Boolean(me.value.name) && (filter.person ? filter.person === "me" : onlyPrints());
  const { jobs, cursor, knownFrom, searching, problem } = useJobs({
    search: filter.find?.trim().replace(/^(job|auftrag|trabajo|t[aâ]che)\s*#?(?=\d+$)/i, ""), state: states[filter.state], ...atPrinter(filter.printer), owner: mine && me.value.name, cursor: filter.cursor, ...(filter.day && periodOf(filter.day, filter.day)),
  });
  const field = useRef(), answered = Boolean(jobs || problem), finding = filter.find === "" && location.hash === "#/jobs?find";
  useEffect(() => { if (answered && finding) field.current.focus(); }, [answered, finding && filter]);
  useKeys({ "/": () => { field.current?.focus(); return true; } });
  if (!answered) return html`<div class="head"><h1>${t("frame.jobs")}</h1></div>`; // the list is there sooner if the filters are drawn with it
  const inUse = [filter.printer && titleOf(filter.printer), filter.day, mine && says("me")].filter(Boolean).join(", ");
  const refused = problem?.status >= 400 && problem.status < 500;
  return html`<div class="head"><h1>${t("frame.jobs")}</h1></div>
    <form class="filters" role="search" onSubmit=${(event) => event.preventDefault()}>
      <span class="find"><${Icon} name="find"/><input ref=${field} type="search" aria-label=${t("frame.find")} placeholder=${says("findBy")} value=${filter.find ?? ""} onInput=${(event) => change({ find: event.target.value })}/><kbd aria-hidden="true">/</kbd></span>
      <${Choice} label=${says("state")} choices=${stateNames()} value=${filter.state ?? ""} change=${(state) => change({ state })}/>
      <button class="word fold" type="button" aria-expanded=${unfolded} onClick=${() => setUnfolded(!unfolded)}>${t("list.filters", { kind: unfolded ? "fewer" : inUse ? "used" : "more", filters: inUse })}</button>
      <div class="filters labeled"><${PrinterFilter} value=${filter.printer} change=${(printer) => change({ printer })}/>
        <${Field} label=${says("day")} type="date" value=${filter.day} change=${(day) => change({ day })}/>
        ${me.value.name && html`<label class="field"><span>${says("person")}</span><select value=${mine ? "me" : "all"} onChange=${(event) => change({ person: event.target.value })}><option value="all">${says("everybody")}</option><option value="me">${says("me")}</option></select></label>`}
        <span class="note" id="reach">${searching ? says("searching") : knownFrom ? says("since", { day: day(knownFrom) }) : says("kept")}</span></div>
    </form>
    ${refused ? html`<${Unread} problem=${problem}/>` : problem && html`<div class="problem"><p><mark>${t("release.stale")}</mark> ${says("offline")}</p></div>`}
    ${jobs && !refused && (jobs.length ? html`<${List} jobs=${jobs}/>` : cursor ? html`<p>${says("soFar")}</p>` : !searching && html`<${Empty} filter=${filter} mine=${mine} all=${() => setFilter({})}/>`)}
    ${(cursor || filter.cursor) && html`<div class="btns after">
      ${filter.cursor && html`<button class="btn" type="button" onClick=${() => change({})}>${says("newest")}</button>`}
      ${cursor && html`<button class="btn" type="button" onClick=${() => { change({ cursor }); scrollTo(0, 0); }}>${says("older")}</button>`}</div>`}`;
}

/**
 * Reads a page of jobs. Those in the queue are kept up to date. Those that only the log knows do not change, and take longer to find, so they
 * are read apart.
 */
function useJobs(wanted) {
  const path = `/v1/jobs?${queryOf({ ...wanted, limit: 100 })}`;
  const rested = useRested(path);
  const { data: live, problem } = useFetched(wanted.search ? rested : path);
  const { data, stale } = useReport(wanted.state && wanted.state !== states.ended ? null : `${path}&history=true`);
  const past = stale ? undefined : data;
  if (!live || !past) return { ...live, searching: stale, problem };
  // Where one of the two pages is cut, the other has to end, too.
  const endOf = (page) => page.jobs.at(-1)?.id ?? 0;
  const [cut] = [live, past].filter((page) => page.cursor).sort((a, b) => endOf(b) - endOf(a));
  const byId = new Map([...past.jobs.filter((job) => job.from_log), ...live.jobs].map((job) => [job.id, job]));
  const jobs = [...byId.values()].filter((job) => !cut || job.id >= endOf(cut)).sort((a, b) => b.id - a.id);
  return { jobs, cursor: cut?.cursor, knownFrom: past.known_since, problem };
}

const isNarrowed = (filter) => Boolean(filter.find || filter.state || filter.printer || filter.day || filter.cursor);

function Empty({ filter, mine, all }) {
  const filtered = isNarrowed(filter) || mine && !onlyPrints();
  return html`<div class="empty"><h2>${filter.find ? says("noMatch", { text: isolate(filter.find) }) : says(filtered ? "noSuch" : mine ? "noneOwn" : "none")}</h2>
    <p>${says(filtered ? "others" : "begin")}</p>
    ${filtered ? html`<button class="btn" type="button" onClick=${all}>${says("showAll")}</button>` : may("submit") && html`<a class="btn" href="#/print">${t("frame.print")}</a>`}</div>`;
}

/** So many rows are drawn at once. The others follow when the page has shown them. */
const screenful = 25;

/** The table. While the pointer is over it, no row moves: new ones wait. */
function List({ jobs }) {
  const [still, setStill] = useState(null); // the ids that are shown while the pointer is over them
  const [selected, setSelected] = useState(new Set());
  const [cursor, setCursor] = useState(null);
  const [drawn, setDrawn] = useState(screenful);
  useEffect(() => setDrawn(Infinity), []);
  const byId = new Map(jobs.map((job) => [job.id, job]));
  const kept = still && jobs.filter((job) => still.includes(job.id) || job.from_log); // those come later, but are not new
  const shown = kept?.length ? kept : jobs; // on another page of the list, no row is left to keep still
  const fresh = jobs.length - shown.length;
  const chosen = shown.filter((job) => selected.has(job.id));
  const toggle = (id) => { const next = new Set(selected); if (!next.delete(id)) next.add(id); setSelected(next); };
  const step = (by) => {
    const at = shown.findIndex((job) => job.id === cursor), to = shown[Math.max(0, Math.min(shown.length - 1, at + by))];
    setCursor(to.id);
    document.getElementById(`job-${to.id}`)?.scrollIntoView({ block: "nearest" });
  };
  const meant = () => (chosen.length ? chosen : shown.filter((job) => job.id === cursor));
  const keys = { h: hold, r: release, m: move, c: cancel };
  useKeys({
    j: () => step(1), k: () => step(-1), x: () => cursor && toggle(cursor), Enter: () => { if (cursor) location.hash = linkOf(byId.get(cursor)); },
    ...Object.fromEntries(Object.entries(keys).map(([key, act]) => [key, () => actOn(meant(), act)])),
  });
  return html`${fresh > 0 && html`<p class="after"><button class="word" type="button" onClick=${() => setStill(null)}>${t("list.fresh", { n: fresh })}</button></p>`}
    <table class="jobs stack" onMouseEnter=${() => setStill(jobs.map((job) => job.id))} onMouseLeave=${() => setStill(null)}>
      <thead><tr><th class="pick"><input type="checkbox" aria-label=${says("selectAll")} checked=${chosen.length === shown.length} onChange=${(event) => setSelected(new Set(event.target.checked ? shown.map((job) => job.id) : []))}/></th>
        <th class="no">${t("job.fact", { kind: "number" })}</th><th>${t("title.job")}</th><th class="who">${t("job.fact", { kind: "from" })}</th><th>${says("state")}</th><th>${t("print.printer")}</th><th class="num">${t("print.pages")}</th><th class="num tm">${says("submitted")}</th></tr></thead>
      <tbody>${shown.slice(0, drawn).map((job) => html`<${Line} key=${job.id} job=${job} selected=${selected.has(job.id)} cursor=${cursor === job.id} toggle=${() => toggle(job.id)}/>`)}</tbody>
    </table>
    ${chosen.length > 0 && html`<${Bulk} jobs=${chosen} none=${() => setSelected(new Set())}/>`}
    <p class="note asked wide-only"><kbd>j</kbd> <kbd>k</kbd> ${says("keyStep")}, <kbd>x</kbd> ${says("keySelect")}, <kbd>Enter</kbd> ${says("keyOpen")}, <kbd>?</kbd> ${says("keyHelp")}</p>`;
}

export const linkOf = (job) => `#/${job.reason === "in-doubt" && mayAnswer(job) ? "doubt" : "jobs"}/${job.id}`;

export const State = ({ job, alone = false }) => {
  const [drawing, word, why] = stateOf(job, printers.value.get(job.printer)), needed = drawing === "doubt" || drawing === "stopped";
  return html`<span class="state" data-state=${drawing}><${Icon} name=${drawing} class=""/>${needed ? html`<mark>${word}</mark>` : word}</span>${why && !alone && html` <span class="note why">${why}</span>`}${job.warnings && html` <span class="note why"><mark>${lower(warningOf(job.warnings[0])[0])}</mark></span>`}`;
};

export const Key = ({ job, shown = job.of_key ?? job.key }) => html`${shown && shown !== job.name && html`<span class="note block" title=${says("key")}>${shown}</span>`}${
  job.of && html`<span class="note block">${says("reprintOf", { id: String(job.of) })}</span>`}`;

export const NextStep = ({ job }) => nextStepOf(job) && html`<span class="note block next">${nextStepOf(job)}</span>`;

export function Progress({ job }) {
  const measured = job.state === "processing" && total(job) > 1;
  return html`${progressOf(job)}${measured && html`<span class="meter"><i style=${`width:${(100 * unitAtHand(job)) / total(job)}%`}></i></span>`}`;
}

const Line = ({ job, selected, cursor, toggle }) => html`<tr id=${`job-${job.id}`} aria-selected=${selected ? "true" : undefined} data-cursor=${cursor ? "" : undefined}>
  <td class="pick"><input type="checkbox" aria-label=${says("select", { id: String(job.id) })} checked=${selected} onChange=${toggle}/></td>
  <td class="no note">${job.id}</td><td class="what"><a href=${linkOf(job)}>${jobName(job)}</a><${Key} job=${job}/></td><td class="who"><${Sender} job=${job}/></td>
  <td class="st"><${State} job=${job}/><${NextStep} job=${job}/></td><td class="pr">${titleOf(job.prints_at ?? job.printer)}</td>
  <td class="num pg"><${Progress} job=${job}/></td><td class="num tm">${clock(job.submitted.time)}</td></tr>`;

/** Acts on one job as its page does, and on several at once after one question. */
async function actOn(jobs, act) {
  const [, verb] = jobActions.find(([, , does]) => does === act), able = jobs.filter((job) => !obstacle(job, verb));
  if (!able.length && jobs.length) return say(`${obstacle(jobs[0], verb)}.`);
  if (verb === "release" && able.some(isUnconfirmed)) {
    for (const job of able.filter(isUnconfirmed)) if (!await releaseFromCount(job)) return;
    return actOn(able.filter((job) => !isUnconfirmed(job)), act);
  }
  if (able.length < 2) return able.length && act(able[0]);
  const twice = verb === "release" && able.some(mayPrintTwice) ? says("twice") : "";
  const text = verb === "cancel" ? says("dropped") : twice;
  const about = { kind: verb, n: able.length }, asked = { title: t("bulk.title", about), text, yes: t("bulk.yes", about), no: verb === "cancel" ? says("keep") : undefined };
  let to;
  if (verb === "move") {
    to = await askMove(able, asked);
    if (!to) return;
  } else if (text && !await confirmed(asked)) return;
  const done = { hold: "held", release: "released", move: "moved", cancel: "canceled" }[verb];
  await attempt(done, async () => {
    const results = await postForJobs(verb, able, to && { to: to.printer, start_over: to.start_over, ask: true });
    const changed = results.flatMap((result) => result.job ?? []), problems = results.flatMap((result) => result.problem ?? []);
    if (!changed.length) throw problems[0];
    const news = inRow(report(verb, done, changed, problems), to && afterMove(changed, to.printer));
    sayUntilStopped(news, changed.filter((job) => job.stopping), (left) => report(verb, done, left, problems));
  });
}

/** Says how many jobs are done, how many have to stop first, and how many were refused. */
function report(verb, done, changed, problems) {
  const waiting = changed.filter((job) => job.stopping), finished = changed.length - waiting.length;
  const [what, advice] = problems.length ? failure(problems[0], done) : [];
  return inRow(
    finished > 0 && t(finished === 1 ? "bulk.doneOne" : "bulk.done", { kind: verb, n: finished }),
    waiting.length === 1 && notYet(waiting[0]),
    waiting.length > 1 && inRow(t("bulk.notYet", { kind: verb, n: waiting.length }), says("reports")),
    what && t("bulk.failed", { n: problems.length, what: lower(what), advice }),
  );
}

function Bulk({ jobs, none }) {
  const only = jobs.length === 1 && !jobs[0].from_log ? jobs[0] : undefined, reprintBy = useReprintBy(only);
  const offered = [["hold", hold, "h"], ["release", release, "r"], ["move", move, "m"], ["cancel", cancel, "c"]]
    .filter(([verb]) => jobs.some((job) => !obstacle(job, verb)));
  return html`<div class="bulk" role="toolbar" aria-label=${says("selected")}><b>${t("bulk.selected", { n: jobs.length })}${only && ` · ${jobName(only)}`}</b>
    ${offered.map(([verb, act, key]) => html`<button class="btn" type="button" onClick=${() => actOn(jobs, act)}>${verb === "cancel" ? t("bulk.cancel", { n: jobs.length }) : labelOf(verb)} <kbd>${key}</kbd></button>`)}
    ${only && !obstacle(only, "reprint", reprintBy) && html`<button class="btn" type="button" onClick=${() => reprint(only)}>${labelOf("reprint")}</button>`}
    <button class="btn bare" type="button" aria-label=${says("selectNone")} onClick=${none}><${Icon} name="close"/></button></div>`;
}

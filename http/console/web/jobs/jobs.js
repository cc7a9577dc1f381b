// Jobs: find some, and act on many.

import { useEffect, useRef, useState } from "preact/hooks";
import { cancel, hold, move, release } from "./actions.js";
import { earliest } from "../lib/clock.js";
import { atPrinter, Choice, Field, periodOf, PrinterFilter, useFilter } from "../lib/filters.js";
import { html } from "../lib/html.js";
import { Icon } from "../lib/icons.js";
import { ended, useJobs } from "./job-pages.js";
import { stateOf } from "./job-words.js";
import { actOn, Bulk } from "./jobs-selected.js";
import { useKeys } from "../lib/keys.js";
import { t } from "../lib/messages.js";
import { nextStepOf } from "./next-step.js";
import { progressOf, unitAtHand } from "./progress.js";
import { day, Unread } from "../lib/report.js";
import { Sender } from "../lib/sender.js";
import { may, mayAnswer, me, onlyPrints } from "../lib/server.js";
import { isolate } from "../lib/text.js";
import { scopes } from "../board/triage.js";
import { printers, titleOf } from "../lib/watch.js";
import { clock, jobName, total, warningOf } from "../lib/words.js";
import { lower } from "../lib/english.js";

const says = (kind, values) => t("list", { kind, ...values });
const stateNames = () => Object.fromEntries(["", ...Object.keys(states)].map((kind) => [kind, t("list.state", { kind })]));
const states = { waiting: "pending", printing: "processing,stopped", held: "held", ended };

export function Jobs() {
  const [filter, setFilter] = useFilter();
  const [unfolded, setUnfolded] = useState(false); // only a phone folds filters
  const change = (part) => setFilter({ ...filter, cursor: "", ...part });
  const mine = Boolean(me.value.name) && (filter.person ? filter.person === "me" : onlyPrints());
  const managed = may("operate") && !mine && !filter.printer ? scopes() : [];
  const { jobs, from, cursor, knownFrom, searching, problem } = useJobs(managed, {
    search: filter.find?.trim().replace(/^(job|auftrag|trabajo|t[aâ]che)\s*#?(?=\d+$)/i, ""), state: states[filter.state], ...atPrinter(filter.printer), owner: mine && me.value.name, cursor: filter.cursor, ...(filter.day && periodOf(filter.day, filter.day)),
  });
  const field = useRef(), answered = Boolean(jobs || problem), finding = filter.find === "" && location.hash === "#/jobs?find";
  useEffect(() => { if (answered && finding) field.current.focus(); }, [answered, finding && filter]);
  useKeys({ "/": () => { field.current?.focus(); return true; } });
  if (!answered) return html`<div class="head"><h1>${t("frame.jobs")}</h1></div>`; // the list is there sooner if the filters are drawn with it
  const inUse = [filter.printer && (filter.printer === "*" ? t("sign.allPrinters") : titleOf(filter.printer)), filter.day, mine && says("me")].filter(Boolean).join(", ");
  const refused = problem?.status >= 400 && problem.status < 500;
  return html`<div class="head"><h1>${t("frame.jobs")}</h1></div>
    <form class="filters" role="search" onSubmit=${(event) => event.preventDefault()}>
      <span class="find"><${Icon} name="find"/><input ref=${field} type="search" aria-label=${t("frame.find")} placeholder=${says("findBy")} value=${filter.find ?? ""} onInput=${(event) => change({ find: event.target.value })}/><kbd aria-hidden="true">/</kbd></span>
      <${Choice} label=${says("state")} choices=${stateNames()} value=${filter.state ?? ""} change=${(state) => change({ state })}/>
      <button class="word fold" type="button" aria-expanded=${unfolded} onClick=${() => setUnfolded(!unfolded)}>${t("list.filters", { kind: unfolded ? "fewer" : inUse ? "used" : "more", filters: inUse })}</button>
      <div class="filters labeled"><${PrinterFilter} value=${filter.printer} own=${may("operate") && scopes().length > 0} change=${(printer) => change({ printer })}/>
        <${Field} label=${says("day")} type="date" value=${filter.day} change=${(day) => change({ day })}/>
        ${me.value.name && html`<label class="field"><span>${says("person")}</span><select value=${mine ? "me" : "all"} onChange=${(event) => change({ person: event.target.value })}><option value="all">${says("everybody")}</option><option value="me">${says("me")}</option></select></label>`}
        <span class="note" id="reach">${searching ? says("searching") : knownFrom ? says("since", { day: day(knownFrom) }) : says("kept")}</span></div>
    </form>
    ${refused ? html`<${Unread} problem=${problem}/>` : problem && html`<div class="problem"><p><mark>${t("release.stale")}</mark> ${says("offline")}</p></div>`}
    ${jobs && !refused && (jobs.length ? html`<${List} key=${from} jobs=${jobs}/>` : cursor ? html`<p>${says("soFar")}</p>` : !searching && html`<${Empty} filter=${filter} mine=${mine} all=${() => setFilter({})}/>`)}
    ${(cursor || filter.cursor) && html`<div class="btns after">
      ${filter.cursor && html`<button class="btn" type="button" onClick=${() => change({})}>${says("newest")}</button>`}
      ${cursor && html`<button class="btn" type="button" onClick=${() => { change({ cursor }); scrollTo(0, 0); }}>${says("older")}</button>`}</div>`}`;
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

/** Whether a job was submitted or has ended after a time. A search also adds old jobs to a list. */
const isNewer = (job, time) => !job.from_log && Date.parse(job.ended ?? job.submitted.time) > time;

/** The table. While the pointer is over it, no row moves: new ones wait. */
function List({ jobs }) {
  const [still, setStill] = useState(null); // the ids that were shown when the pointer came, and that time
  const [selected, setSelected] = useState(new Set());
  const [cursor, setCursor] = useState(null);
  const [drawn, setDrawn] = useState(screenful);
  useEffect(() => setDrawn(Infinity), []);
  const byId = new Map(jobs.map((job) => [job.id, job]));
  const kept = still && jobs.filter((job) => still.ids.includes(job.id) || !isNewer(job, still.since));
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
    j: () => step(1), k: () => step(-1), x: () => byId.has(cursor) && toggle(cursor), Enter: () => { if (byId.has(cursor)) location.hash = linkOf(byId.get(cursor)); },
    ...Object.fromEntries(Object.entries(keys).map(([key, act]) => [key, () => actOn(meant(), act)])),
  });
  return html`${fresh > 0 && html`<p class="after"><button class="word" type="button" onClick=${() => setStill(null)}>${t("list.fresh", { n: fresh })}</button></p>`}
    <table class="jobs stack" onMouseEnter=${() => setStill({ ids: jobs.map((job) => job.id), since: earliest() - 3000 })} onMouseLeave=${() => setStill(null)}>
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

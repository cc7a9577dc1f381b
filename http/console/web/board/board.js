// The board: does anything need me, and what prints now?

import { signal } from "@preact/signals";
import { BlankSheet } from "./blank-sheet.js";
import { useDoubts, useFailed } from "../lib/fetched.js";
import { Call, NoServer } from "./headline.js";
import { html, memo } from "../lib/html.js";
import { Icon } from "../lib/icons.js";
import { addPrinter, later } from "../later.js";
import { inRow, t } from "../lib/messages.js";
import { needInWords, needOf, troubleFor } from "./needs.js";
import { useMishaps } from "./mishaps.js";
import { administers, may, mayAnswer, owns } from "../lib/server.js";
import { idleKind } from "./supplies.js";
import { answersAll, followersOf, isRedirected, isStopped, ownPrinters, paperAt, triage, waitingAt } from "./triage.js";
import { afterVisit } from "../lib/visit.js";
import { cluster, inDoubt, jobs, printers, titleOf, unreachable } from "../lib/watch.js";
import { accident, byName, compare, doubtOf, failureOf, isAway, isWhole, jobName, nameBesidePlace, needsLabels, nextOf, notice, number, outOf, printerName, question, total, trouble, unitOf, warningOf } from "../lib/words.js";

/** So many printers are too many to draw each one. */
const many = 30;
/** After so many printers in a line each, a list begins no further place. */
const mostLines = 200;

/** What was typed. It stays while the user looks at a printer. */
const sought = signal("");
/** Whether looser matches are shown, too. */
const widened = signal(false);
function seek(text) { sought.value = text; widened.value = false; }
afterVisit(() => seek(""));

const titled = (kind) => t("board.section", { kind });
const noted = (kind) => t("board.note", { kind });
const tallied = (figure, kind, n) => [figure, t("board.tally", { kind, n })];

export function Board({ wall = false }) {
  const { doubts = [] } = useDoubts(), failedAt = Map.groupBy(useFailed(), (job) => job.printer), mishaps = useMishaps();
  if (!cluster.value) return null; // the stream has not begun
  const all = [...printers.value.values()];
  if (unreachable.value) return html`<${NoServer}/>`;
  if (!all.length) return later.value.FirstRun ? html`<${later.value.FirstRun}/>` : later.value.Missing && html`<${later.value.Missing}/>`;
  const sorted = triage(doubts), { kindOf, withCauses } = sorted;
  const answerable = doubts.filter(mayAnswer), named = ownPrinters(all);
  const own = new Set(withCauses([...named, ...answerable.flatMap((job) => printers.value.get(paperAt(job)) ?? [])])), some = named.length < all.length;
  const isOwn = (job) => owns(job) || own.has(printers.value.get(paperAt(job))) || own.has(printers.value.get(job.printer)) || !some;
  const finds = !wall && all.length >= many, typed = finds ? sought.value.trim() : "";
  const { best, others } = later.value.findPrinters?.(all, typed) ?? { best: all, others: [] };
  const found = widened.value || !best.length ? [...best, ...others] : best;
  const { true: first = [], false: rest = [] } = Object.groupBy(byName(withCauses(found)), (p) => own.has(p));
  const ownMishaps = mishaps.filter(isOwn);
  return html`
    <${Call} own=${[...own]} some=${some} kindOf=${kindOf} doubts=${some ? doubts.filter(isOwn).length : inDoubt.value} mishaps=${ownMishaps}>
      ${!wall && answerable.length > 0 && html`<a class="btn ink" href="#/doubt">${t("board.answer")}</a>`}
      ${!wall && (answersAll() || may("admin") || may("audit")) && html`<a class="btn" href="#/printers">${t("board.allPrinters")}</a>`}
      ${!wall && administers() && html`<button class="btn" type="button" onClick=${addPrinter}>${t("board.add")}</button>`}<//>
    ${finds && html`<${FindPrinter} matches=${found.length} more=${best.length + others.length - found.length}/>`}
    <${Sections} list=${first} sorted=${sorted} failedAt=${failedAt} mishaps=${typed ? [] : ownMishaps} wall=${wall} searched=${Boolean(typed)}/>
    ${rest.length > 0 && html`<section class="section"><div class="bar"><h2>${titled("others")}</h2><span class="note">${t("board.printers", { n: rest.length })}</span></div>
      <${Lines} printers=${rest} sorted=${sorted}/></section>`}`;
}

/** The user's printers, by what they need. */
function Sections({ list, sorted, failedAt, mishaps, wall, searched }) {
  const { doubts, doubtAt, kindOf, needsOf, stops, urgency } = sorted, { LowSupplies, Outages, Paused, Redirected } = later.value;
  const { needed = [], waiting = [], printing = [], ready = [], paused = [], off = [] } = Object.groupBy(list, kindOf);
  const room = needed.length < many ? many : Math.min(Math.max(6, needed.filter((p) => doubtAt.has(p.name)).length), many);
  const bays = needed.toSorted((a, b) => urgency(b) - urgency(a)).slice(0, room), inBay = new Set(bays);
  const idle = wholePlaces(ready, mostLines), idleAs = (kind) => (p) => (idleKind(p) === "on" ? "ready" : idleKind(p)) === kind;
  return html`
    ${Outages && html`<${Outages} printers=${list} wall=${wall}/>`}
    ${needed.length > 0 && html`<ul class="bays wide">${bays.map((p) => doubtAt.has(p.name)
      ? html`<${DoubtBay} key=${p.name} p=${p} job=${doubtAt.get(p.name)} doubts=${doubts}/>`
      : stops(p) ? html`<${StoppedBay} key=${p.name} p=${p}/>`
      : failedAt.has(p.name) ? html`<${FailedBay} key=${p.name} p=${p} failed=${failedAt.get(p.name)} wall=${wall}/>`
      : html`<${NeedBay} key=${p.name} p=${p} need=${needsOf(p)[0]}/>`)}</ul>`}
    ${needed.length > bays.length && html`<section class="section"><div class="bar"><h2>${titled("needed")}</h2></div>
      <${Lines} printers=${needed.filter((p) => !inBay.has(p))} most=${2 * many} sorted=${sorted}/></section>`}
    ${Paused && html`<${Paused} printers=${paused} wall=${wall}/>`}
    ${Redirected && html`<${Redirected} printers=${list.filter((p) => isRedirected(p) && !p.paused)} most=${mostLines}/>`}
    ${mishaps.length > 0 && html`<section class="section"><div class="bar"><h2>${titled("mishaps")}</h2></div>
      <ul class="rows">${mishaps.map((job) => html`<${Mishap} key=${job.id} job=${job}/>`)}</ul></section>`}
    ${LowSupplies && html`<${LowSupplies} printers=${list} whole=${searched} wall=${wall}/>`}
    ${printing.length > 0 && html`<section class="section"><div class="bar"><h2>${titled("printing")}</h2></div>
      ${printing.length < many
        ? html`<ul class="bays">${printing.map((p) => html`<${PrintingBay} key=${p.name} p=${p} job=${jobAt(p)}/>`)}</ul>`
        : html`<${Lines} printers=${printing}/>`}</section>`}
    ${waiting.length > 0 && html`<section class="section"><div class="bar"><h2>${titled("waiting")}</h2></div><${Lines} printers=${waiting}/></section>`}
    ${off.length > 0 && html`<details class="section off" open=${off.length < 4 || searched}><summary>${t("board.off", { n: off.length })}</summary>
      <${Lines} printers=${off} sorted=${sorted}/></details>`}
    ${["ready", "unchecked", "unknown"].map((kind) => html`<${Idle} key=${kind} title=${titled(kind)} all=${ready.filter(idleAs(kind))} shown=${idle.filter(idleAs(kind))} placed=${ready.length >= many}/>`)}
    <${More} left=${ready.length - idle.length}/>`;
}

const FindPrinter = ({ matches, more }) => html`<div class="filters" role="search">
  <span class="find"><${Icon} name="find"/>
    <input type="search" aria-label=${t("board.find")} placeholder=${t("board.findBy")} value=${sought.value} onInput=${(event) => seek(event.target.value)}/></span>
  <span class="note" role="status">${sought.value.trim() && (!later.value.findPrinters ? t("board.noSearch") : t(matches ? "picker.found" : "picker.none", { n: matches }))}</span>
  ${(more > 0 || widened.value) && html`<button class="word note" type="button" onClick=${() => { widened.value = !widened.value; }}>${t("board.widen", { n: more })}</button>`}
</div>`;

const More = ({ left }) => left > 0 && html`<p class="note after">${t("board.more", { n: left })}</p>`;

const Idle = ({ title, all, shown, placed }) => shown.length > 0 && html`<section class="section">
  <div class="bar"><h2>${title}</h2><span class="note">${t(all.some((p) => p.pending) ? "board.printers" : "board.idle", { n: all.length })}</span></div>
  <${Lines} printers=${shown} most=${Infinity} placed=${placed}/></section>`;

const Bay = ({ state, sheet, tally, p, to, heading = "h2", children }) => html`<li class="bay" data-state=${state}>
  <div class="bed">${sheet}<p class="tally"><b>${number(tally[0])}</b> ${tally[1]}</p></div>
  <${heading}><a href=${to ?? `#/printers/${p.name}`}>${nameBesidePlace(p)}</a><//>
  <p class="where">${p.location || (p.info ? p.name : "\u00a0")}</p>
  ${children}
  ${state !== "printing" && followersOf(p).length > 0 && html`<p class="note">${t("board.also", { kind: followersOf(p).length > 3 ? "some" : "all", names: followersOf(p).slice(0, 3).map(printerName).join("; ") })}</p>`}
</li>`;

function DoubtBay({ p, job, doubts }) {
  const { from } = doubtOf(job), answers = mayAnswer(job), waiting = waitingAt(p);
  const together = doubts.filter((other) => job.in_doubt.together?.includes(other.id)).length, several = together > 1;
  return html`<${Bay} state="doubt" p=${p} to=${answers ? `#/doubt/${job.id}` : undefined} tally=${several ? tallied(together, "doubt") : tallied(total(job) - outOf(job), "left")}
    sheet=${html`<${BlankSheet} job=${job} unit=${from} state="doubt" style="--w:84px;--out:88px"/>`}>
    <p class="says"><mark>${several ? t("question.several", { kind: unitOf(job) === "label" ? "label" : "sheet" }) : question(job)}</mark></p><p>${inRow(several ? t("board.together", { n: together }) : accident(job), job.reserved && p.state === "stopped" && waiting > 0 && t("board.behind", { n: waiting }), !answers && t("board.ask"))}</p><//>`;
}

function StoppedBay({ p }) {
  const [what, remedy] = troubleFor(p), away = isAway(p), job = { id: 0, units: 1, copies: 1, pages: 1, format: needsLabels(p) ? "label" : "" };
  return html`<${Bay} state=${away ? "away" : "stopped"} p=${p} to=${p.waits_for && `#/jobs/${p.waits_for}`} tally=${tallied(waitingAt(p), "waiting")}
    sheet=${!away && html`<${BlankSheet} job=${job} unit=${1} state="none" style=${job.format ? "--w:92px;--out:58px" : "--w:84px;--out:58px"}/>`}>
    <p class="says"><mark>${what}</mark></p><p>${remedy}</p><//>`;
}

function FailedBay({ p, failed, wall }) {
  const asks = failed.find((job) => job.reason === "language-unknown"), job = asks ?? failed[0], { AskLanguage } = later.value;
  return html`<${Bay} state="stopped" p=${p} to=${`#/jobs/${job.id}`} tally=${tallied(needOf(p, "failed").jobs, "held")}
    sheet=${html`<${BlankSheet} job=${job} unit=${1} state="none" style="--w:84px;--out:58px"/>`}>
    <p class="says"><mark>${t("board.unprinted", { job: jobName(job) })}</mark></p><p>${failureOf(job)}</p>
    ${asks && !wall && AskLanguage && html`<p class="asked"><${AskLanguage} printer=${p.name}/></p>`}<//>`;
}

function NeedBay({ p, need }) {
  const [what, remedy] = needInWords(p, need);
  return html`<${Bay} state=${isAway(p) ? "away" : "stopped"} p=${p} to=${`#/jobs/${need.job}`} tally=${tallied(p.pending + p.stopped + p.held, "waiting")}>
    <p class="says"><mark>${what}</mark></p><p>${remedy}</p><//>`;
}

const Mishap = ({ job }) => html`<li><b><a href=${`#/jobs/${job.id}`}>${jobName(job)}</a></b>
  <span><mark>${job.state === "aborted" ? noted("failed") : warningOf(job.warnings[0])[0]}</mark><span class="note">${titleOf(job.printer)}</span></span></li>`;

const jobAt = (p) => (p.jobs ?? []).map((id) => jobs.value.get(id)).find(Boolean);

/** What is printing, as [a number, the words after it]: "7", "of 24". */
function tallyOf(job) {
  const at = nextOf(job);
  if (unitOf(job) === "batch") return [at, t("board.batches", { n: total(job) })];
  if (!isWhole(job)) return tallied(at, "other", total(job));
  return job.copies > 1 ? tallied(at, "copies", job.copies) : tallied(1, "document");
}

const PrintingBay = memo(({ p, job }) => {
  if (!job) return html`<${Bay} state="ready" heading="h3" p=${p} tally=${[p.processing, t("board.jobs", { n: p.processing })]}/>`;
  const unit = nextOf(job);
  return html`<${Bay} state="printing" heading="h3" p=${p} tally=${tallyOf(job)}
    sheet=${html`<${BlankSheet} key=${unitOf(job) === "document" ? job.id : `${job.id}/${unit}`} job=${job} unit=${unit} state="printed" style="--w:78px;--out:84px"/>`}>
    <p class="says">${p.recovering ? noted("recovering") : jobName(job)}</p>
    <p>${t("board.pending", { n: p.pending || 0 })}</p><//>`;
});

/** Groups printers by their places, in order. Those without one come last. */
const byPlace = (list) => [...Map.groupBy(list, (p) => p.location ?? "")].sort(([a], [b]) => !a - !b || compare(a, b));

/** Cuts a list after the place with which it reaches a length. A part of a place would look like all of it. */
function wholePlaces(list, most) {
  if (list.length <= most) return list;
  const kept = [];
  for (const [place, there] of byPlace(list)) if (kept.length < most) kept.push(...(place ? there : there.slice(0, most - kept.length)));
  return kept;
}

/** Printers in a line each, if they are many by their places. With sorted, the result of triage, a line says what its printer needs. */
function Lines({ printers: list, most = mostLines, sorted, placed = list.length >= many }) {
  const shown = wholePlaces(list, most), headed = placed && list.some((p) => p.location);
  const line = (p) => html`<${Line} key=${p.name} p=${p} job=${jobAt(p)} headed=${headed} doubt=${sorted?.doubtAt.has(p.name)} says=${sorted && wantOf(p, sorted)}/>`;
  const lines = (those) => html`<ul class="ready">${those.map(line)}</ul>`;
  return html`${headed ? byPlace(shown).map(([place, there]) => html`<h3 class="place">${place || titled("nowhere")}</h3>${lines(there)}`) : lines(shown)}
    <${More} left=${list.length - shown.length}/>`;
}

/** What is the matter with a printer, in a few words; "": nothing. */
function wantOf(p, { doubtAt, needsOf }) {
  if (doubtAt.has(p.name)) return noted("doubt");
  if (p.paused) return t("printer.paused");
  if (isStopped(p)) return isAway(p) && p.never_answered ? noted("silent") : trouble(p)[0];
  return needsOf(p).length ? needInWords(p, needsOf(p)[0])[0] : isRedirected(p) ? noted("redirected") : "";
}

const Line = memo(({ p, job, headed, says, doubt }) => {
  const [at, of] = job ? tallyOf(job) : [], note = says || (job ? `${number(at)} ${of}` : notice(p) || (p.low_supplies && noted("supplies")));
  return html`<li data-state=${doubt ? "doubt" : undefined}><a href=${`#/printers/${p.name}`}>${headed ? nameBesidePlace(p) : printerName(p)}</a>${note && html`<span class="note">${note}</span>`}</li>`;
});

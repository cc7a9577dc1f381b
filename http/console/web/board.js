// The board: does anything need me, and what prints now?

import { signal } from "@preact/signals";
import { useDoubts, useFailed, useMishaps } from "./fetched.js";
import { FirstRun } from "./first-run.js";
import { html, memo } from "./html.js";
import { Icon } from "./icons.js";
import { addPrinter, later } from "./later.js";
import { needInWords, needOf } from "./needs.js";
import { tallyOf } from "./progress.js";
import { isRedirected, Redirected } from "./redirect.js";
import { administers, mayAnswer, stranded } from "./server.js";
import { Sheet } from "./sheet.js";
import { idleWord } from "./supplies.js";
import { afterVisit } from "./visit.js";
import { cluster, inDoubt, isCutOff, jobs, printers, titleOf } from "./watch.js";
import { accident, byName, compare, count, doubtOf, failureOf, isAway, jobName, notice, number, plural, printerName, question, total, trouble, unitOf, warningOf, word } from "./words.js";

/** So many printers are too many to draw each one. */
const many = 30;
/** So many printers a list shows in a line each. */
const mostLines = 200;

/** What was typed. It stays while the user looks at a printer. */
const sought = signal("");
afterVisit(() => { sought.value = ""; });

export function Board({ wall = false }) {
  const { doubts } = useDoubts(), failedAt = Map.groupBy(useFailed(), (job) => job.printer), mishaps = useMishaps();
  if (!cluster.value) return null; // the stream has not begun
  const all = [...printers.value.values()];
  if (!all.length) return html`<${FirstRun}/>`;
  const doubtAt = new Map(doubts?.toReversed().sort((a, b) => Boolean(a.reserved) - Boolean(b.reserved)).map((job) => [job.printer, job]));
  const stopped = (p) => ((p.state === "stopped" && !p.paused && !p.paused_by) || p.waits_for) && !needOf(p, "cannot-stop");
  const kindOf = (p) => (doubtAt.has(p.name) || stopped(p) || p.needs_person ? "needed"
    : isRedirected(p) ? "redirected" : p.processing > 0 || p.state === "processing" ? "printing" : "ready");
  const finds = !wall && all.length >= many, { best, others } = later.value.findPrinters?.(all, finds ? sought.value : "") ?? { best: all, others: [] }, shown = byName(best.length ? best : others);
  const whole = Object.groupBy(all, kindOf), { needed = [], printing = [], ready = [] } = Object.groupBy(shown, kindOf);
  const urgency = (p) => (doubtAt.has(p.name) ? 2 : p.pending + p.stopped + p.processing > 0 || p.needs_person ? 1 : 0);
  const bays = needed.length < many ? needed : needed.toSorted((a, b) => urgency(b) - urgency(a)).slice(0, 6);
  const inBay = new Set(bays);
  return html`
    <${Call} all=${all} needed=${whole.needed?.length ?? 0} redirected=${whole.redirected?.length ?? 0} aborted=${mishaps.filter((job) => job.state === "aborted").length} printing=${whole.printing?.length ?? 0} answers=${!wall && doubts?.some(mayAnswer)}/>
    ${finds && html`<${FindPrinter} matches=${shown.length}/>`}
    ${needed.length > 0 && html`<ul class="bays wide">${bays.map((p) => doubtAt.has(p.name)
      ? html`<${DoubtBay} key=${p.name} p=${printers.value.get(doubtAt.get(p.name).prints_at) ?? p} job=${doubtAt.get(p.name)}/>`
      : stopped(p) ? html`<${StoppedBay} key=${p.name} p=${p}/>`
      : failedAt.has(p.name) ? html`<${FailedBay} key=${p.name} p=${p} failed=${failedAt.get(p.name)} wall=${wall}/>`
      : html`<${NeedBay} key=${p.name} p=${p}/>`)}</ul>`}
    ${needed.length > bays.length && html`<section class="section"><div class="bar"><h2>These need a person, too</h2></div>
      <${Lines} printers=${needed.filter((p) => !inBay.has(p))} most=${2 * many} note=${(p) => (doubtAt.has(p.name) ? "A job is in doubt" : stopped(p) ? trouble(p)[0] : needInWords(p, p.needs_person[0])[0])}/></section>`}
    <${Redirected} printers=${shown.filter(isRedirected)} most=${mostLines}/>
    ${mishaps.length > 0 && html`<section class="section"><div class="bar"><h2>Check these jobs</h2></div>
      <ul class="rows">${mishaps.map((job) => html`<${Mishap} key=${job.id} job=${job}/>`)}</ul></section>`}
    ${printing.length > 0 && html`<section class="section"><div class="bar"><h2>Printing now</h2></div>
      ${printing.length < many
        ? html`<ul class="bays">${printing.map((p) => html`<${PrintingBay} key=${p.name} p=${p} job=${jobAt(p)}/>`)}</ul>`
        : html`<${Lines} printers=${printing}/>`}</section>`}
    ${["Ready", "Switched on", "Not checked"].map((title) => html`<${Idle} key=${title} title=${title} printers=${ready.filter((p) => idleWord(p) === title)}/>`)}
    ${administers() && !wall && html`<p class="section"><button class="btn" type="button" onClick=${addPrinter}>Add a printer</button></p>`}`;
}

const FindPrinter = ({ matches }) => html`<div class="filters" role="search">
  <span class="find"><${Icon} name="find"/>
    <input type="search" aria-label="Find a printer" placeholder="Find a printer or a place" value=${sought.value} onInput=${(event) => { sought.value = event.target.value; }}/></span>
  <span class="note" role="status">${sought.value.trim() && (!later.value.findPrinters ? "The search has not loaded" : matches ? `${number(matches)} found` : "No printer found")}</span>
</div>`;

const More = ({ left }) => html`<p class="note after">And ${number(left)} more. Find them by their name or place.</p>`;

const Idle = ({ title, printers: list }) => list.length > 0 && html`<section class="section">
  <div class="bar"><h2>${title}</h2><span class="note">${number(list.length)} ${plural(list.length, "printer")}${list.some((p) => p.pending) ? "" : ", nothing to do"}</span></div>
  <${Lines} printers=${list}/></section>`;

/** The headline is the answer. */
function Call({ all, needed, redirected, aborted, printing, answers }) {
  if (isCutOff()) return html`<section class="call" role="status"><h1>This server is <mark>cut off</mark></h1><p>The others go on printing.</p></section>`;
  if (stranded.value) return html`<section class="call" role="status"><h1><mark>Nothing prints</mark> until another server is back</h1><p>No job is lost.</p></section>`;
  const doubts = inDoubt.value;
  const looks = doubts === 1 ? "One job is in doubt" : `${count(doubts, "job")} are in doubt`;
  return html`<section class="call" role="status">
    <h1>${needed
      ? html`<mark>${count(needed, "printer")}</mark> ${needed === 1 ? "needs" : "need"} a person`
      : aborted ? html`<mark>${count(aborted, "job")}</mark> ${aborted === 1 ? "has" : "have"} failed`
      : all.some((p) => p.checked !== "state") ? "No printer reports a problem"
      : redirected ? `${count(redirected, "printer")} ${redirected === 1 ? "is" : "are"} redirected`
      : all.length === 1 ? "The printer is fine" : `All ${number(all.length)} printers are fine`}</h1>
    <p>${doubts
      ? `${looks}: only someone who looks at the paper can say what came out.`
      : `${printing ? `${word(printing)} ${printing === 1 ? "prints" : "print"}` : "Nothing prints now"}, and nothing is in doubt.`}</p>
    ${answers && html`<a class="btn ink" href="#/doubt">Answer</a>`}
  </section>`;
}

const Bay = ({ state, sheet, tally, p, to, heading = "h2", children }) => html`<li class="bay" data-state=${state}>
  <div class="bed">${sheet}<p class="tally"><b>${number(tally[0])}</b> ${tally[1]}</p></div>
  <${heading}><a href=${to ?? `#/printers/${p.name}`}>${printerName(p)}</a><//>
  <p class="where">${p.location || (p.info ? p.name : "\u00a0")}</p>
  ${children}
</li>`;

function DoubtBay({ p, job }) {
  const { from } = doubtOf(job), answers = mayAnswer(job);
  return html`<${Bay} state="doubt" p=${p} to=${answers ? `#/doubt/${job.id}` : undefined} tally=${[total(job) - job.printed, "to go"]}
    sheet=${html`<${Sheet} job=${job} unit=${from} state="doubt" style="--w:84px;--out:88px"/>`}>
    <p class="says"><mark>${question(job)}</mark></p><p>${accident(job)}${job.reserved && p.state === "stopped" && p.pending > 0 && ` ${count(p.pending, "job")} ${p.pending === 1 ? "waits" : "wait"} for the answer.`}</p><//>`;
}

function StoppedBay({ p }) {
  const [what, remedy] = trouble(p), away = isAway(p), job = { id: 0, units: 1, copies: 1, pages: 1, format: /label/i.test(what) ? "label" : "" };
  return html`<${Bay} state=${away ? "away" : "stopped"} p=${p} to=${p.waits_for && `#/jobs/${p.waits_for}`} tally=${[p.pending + p.stopped + p.processing, "waiting"]}
    sheet=${!away && html`<${Sheet} job=${job} unit=${1} state="none" style=${job.format ? "--w:92px;--out:58px" : "--w:84px;--out:58px"}/>`}>
    <p class="says"><mark>${what}</mark></p><p>${remedy}</p><//>`;
}

function FailedBay({ p, failed, wall }) {
  const asks = failed.find((job) => job.reason === "language-unknown"), job = asks ?? failed[0], { AskLanguage } = later.value;
  return html`<${Bay} state="stopped" p=${p} to=${`#/jobs/${job.id}`} tally=${[needOf(p, "failed").jobs, "held"]}
    sheet=${html`<${Sheet} job=${job} unit=${1} state="none" style="--w:84px;--out:58px"/>`}>
    <p class="says"><mark>${jobName(job)} could not be printed</mark></p><p>${failureOf(job)}</p>
    ${asks && !wall && AskLanguage && html`<p class="asked"><${AskLanguage} printer=${p.name}/></p>`}<//>`;
}

function NeedBay({ p }) {
  const [need] = p.needs_person, [what, remedy] = needInWords(p, need);
  return html`<${Bay} state=${isAway(p) ? "away" : "stopped"} p=${p} to=${`#/jobs/${need.job}`} tally=${[p.pending + p.stopped + p.held, "waiting"]}>
    <p class="says"><mark>${what}</mark></p><p>${remedy}</p><//>`;
}

const Mishap = ({ job }) => html`<li><b><a href=${`#/jobs/${job.id}`}>${jobName(job)}</a></b>
  <span><mark>${job.state === "aborted" ? "It failed" : warningOf(job.warnings[0])[0]}</mark><span class="note">${titleOf(job.printer)}</span></span></li>`;

const jobAt = (p) => (p.jobs ?? []).map((id) => jobs.value.get(id)).find(Boolean);

const PrintingBay = memo(({ p, job }) => {
  if (!job) return html`<${Bay} state="ready" heading="h3" p=${p} tally=${[p.processing, plural(p.processing, "job")]}/>`;
  const unit = Math.min(job.printed + 1, total(job));
  return html`<${Bay} state="printing" heading="h3" p=${p} tally=${tallyOf(job)}
    sheet=${html`<${Sheet} key=${unitOf(job) === "document" ? job.id : `${job.id}/${unit}`} job=${job} unit=${unit} state="printed" style="--w:78px;--out:84px"/>`}>
    <p class="says">${p.recovering ? "Asks the printer what came out" : jobName(job)}</p>
    <p>${p.pending ? `${number(p.pending)} waiting` : "None waiting"}</p><//>`;
});

/** Printers in a line each, if they are many by their places. */
function Lines({ printers: list, most = mostLines, note }) {
  if (list.length > most) return html`<${Lines} printers=${list.slice(0, most)} most=${most} note=${note}/><${More} left=${list.length - most}/>`;
  const lines = (those) => html`<ul class="ready">${those.map((p) => html`<${Line} key=${p.name} p=${p} job=${jobAt(p)} says=${note?.(p)}/>`)}</ul>`;
  if (list.length < many || !list.some((p) => p.location)) return lines(list);
  const places = Map.groupBy(list, (p) => p.location ?? "");
  return [...places].sort(([a], [b]) => !a - !b || compare(a, b)).map(([place, there]) => html`<h3 class="place">${place || "Elsewhere"}</h3>${lines(there)}`);
}

const Line = memo(({ p, job, says }) => {
  const [at, of] = job ? tallyOf(job) : [], note = says ? says : job ? `${number(at)} ${of}` : notice(p);
  return html`<li><a href=${`#/printers/${p.name}`}>${printerName(p)}</a>${note && html`<span class="note">${note}</span>`}</li>`;
});

// The log: who did what, for those who may read it.

import { useRef, useState } from "preact/hooks";
import { attempt } from "../lib/dialog.js";
import { count } from "../lib/english.js";
import { atPrinter, backwards, Choice, Field, PrinterFilter, periodOf, queryOf, useFilter } from "../lib/filters.js";
import { html } from "../lib/html.js";
import { day, download, Unread, useReport } from "../lib/report.js";
import { call, Problem } from "../lib/server.js";
import { isolate } from "../lib/text.js";
import { cluster, jobs, printers } from "../lib/watch.js";
import { clock, number } from "../lib/words.js";
import { PrinterLink, readLines, remarksOf, sentenceOf } from "./lines.js";

/** @typedef {import("./lines.js").Line} Line */
/** @typedef {import("../lib/filters.js").Filter} Filter */

/** So many lines are read at once. */
const pageSize = 100;

/**
 * Reads lines, the newest first. before is where older ones may follow: a server stops when it has enough, or has searched for a while.
 * @param {string} path
 * @returns {Promise<{lines: Line[], before?: number, keptSince?: string}>}
 */
export async function getLines(path) {
  const read = async (/** @type {Response} */ answer) => [await readLines(answer), answer.headers.get("Printq-Kept-Since")];
  const [all, keptSince] = await call("GET", path, { read, slow: true });
  const last = all.at(-1);
  if (last?.problem) throw new Problem({ outcome: "none", ...last.problem });
  return { lines: all.filter((/** @type {Line} */ line) => line.seq), before: last?.seq ? undefined : last?.before, keptSince };
}

/** @param {Filter} filter */
function pathOf({ person, job, printer, from, to, only }) {
  const type = only === "readings" && "document-read,reprint";
  return `/v1/log?${queryOf({ people: true, type, user: person?.trim(), job: job?.replace(/^\s*(job|#)?\s*|\s+$/gi, ""), ...atPrinter(printer), ...periodOf(from, to) })}`;
}

export function Log() {
  const [filter, setFilter] = useFilter();
  /** @param {string} name */
  const bound = (name) => ({ value: filter[name] ?? "", change: (/** @type {string} */ value) => setFilter({ ...filter, [name]: value }) });
  const path = pathOf(filter);
  const wrong = backwards(filter.from, filter.to);
  const { lines, before: more, keptSince, older, problem, stale, reload } = usePages(wrong ? null : `${path}&order=newest&limit=${pageSize}`);
  return html`<div class="head"><div><h1>Audit log</h1><p>All user actions, newest first, ${keptSince ? `since ${day(keptSince)}` : "for as long as the audit log keeps it"}.</p></div>
      <div class="btns"><button class="btn" type="button" disabled=${Boolean(wrong)} onClick=${() => download(`${path}&format=csv`)}>Download as CSV</button></div></div>
    <div class="filters labeled" role="search">
      <${Field} label="Person" placeholder="Name or user name" ...${bound("person")}/><${Field} label="Job" placeholder="Its number" ...${bound("job")}/>
      <${PrinterFilter} ...${bound("printer")}/><${Field} label="From" type="date" ...${bound("from")}/><${Field} label="To" type="date" ...${bound("to")}/></div>
    <div class="filters"><${Choice} label="Events" choices=${{ "": "Everything", readings: "Document access" }} ...${bound("only")}/>
      <span class="note" role="status">${stale ? "Searching" : lines?.length ? (more ? `The latest ${number(lines.length)} lines` : count(lines.length, "line")) : ""}</span></div>
    ${wrong}${problem && html`<${Unread} problem=${problem} again=${reload}/>`}
    ${lines?.length > 0 && html`<${Lines} lines=${lines} stale=${stale}/>`}
    ${lines?.length === 0 && more && !stale && html`<p>Nothing so far. The search has not reached the oldest lines yet.</p>`}
    ${lines?.length === 0 && !more && !stale && html`<${Empty} filter=${filter} keptSince=${keptSince} all=${() => setFilter({})}/>`}
    ${more && !stale && html`<p class="after"><button class="btn" type="button" onClick=${older}>Older lines</button></p>`}`;
}

/** @param {string} sought A name, or a pattern such as ward4-*. */
function namesPrinter(sought) {
  const start = sought.endsWith("*") && sought.slice(0, -1);
  return [...printers.value.keys()].some((name) => (start === false ? name.toLowerCase() === sought.toLowerCase() : name.startsWith(start)));
}

/**
 * Says that nothing was found, and what the cause may be.
 * @param {{filter: Filter, keptSince?: string, all: () => void}} props
 */
function Empty({ filter, keptSince, all }) {
  const filtered = Object.values(filter).some(Boolean);
  const person = filter.person?.trim();
  const { printer } = filter;
  return html`<div class="empty"><h2>${filtered || keptSince ? "No matching events" : "No events yet"}</h2>
    ${person && html`<p>You searched for the person “${isolate(person)}”. Only a whole name or user name is found.</p>`}
    ${printer && cluster.value && !namesPrinter(printer) && html`<p>No printer has the queue name “${isolate(printer)}” now.</p>`}
    ${keptSince && html`<p>The lines before ${clock(keptSince)} have been deleted.</p>`}
    ${filtered && html`<button class="btn" type="button" onClick=${all}>Show all lines</button>`}</div>`;
}

/**
 * Reads the latest lines, and older ones on request. From then on no newer ones are added, which could leave a gap.
 * @param {string | null} path
 */
function usePages(path) {
  const { data, ...rest } = useReport(path, getLines);
  const [kept, keep] = useState(null);
  const now = useRef(path);
  if (now.current !== path) keep(null);
  now.current = path;
  const page = kept?.path === path ? kept : data;
  const older = () =>
    attempt("loaded", async () => {
      const next = await getLines(`${path}&before=${page.before}`);
      keep({ ...next, path, lines: [...page.lines, ...next.lines] });
    });
  return { ...page, older, ...rest };
}

/**
 * A table of lines. A job is called by its name if one of them has it, or if it is printing.
 * @param {{lines: Line[], stale?: boolean}} props
 */
export function Lines({ lines, stale }) {
  const names = new Map(lines.toReversed().flatMap((line) => (line.job && line.name ? [[line.job, line.name]] : [])));
  /** @param {Line} line */
  const row = (line) => html`<tr key=${line.seq}><td><time datetime=${line.time}>${clock(line.time, true)}</time></td>
    <td>${sentenceOf(line, { name: names.get(line.job) ?? jobs.value.get(line.job)?.name })}${remarksOf(line) && html` <span class="note">${remarksOf(line)}</span>`}</td>
    <td class="where">${line.job && line.printer && html`<${PrinterLink} name=${line.printer}/>`}</td>
    <td class="where">${line.via && (line.from || "On a server’s machine")}</td><td class="num">${line.seq}</td></tr>`;
  return html`<table class="tail" aria-busy=${stale || undefined}>
    <thead><tr><th>Time</th><th>Event</th><th class="where">Printer</th><th class="where">Source</th><th class="num">Line</th></tr></thead>
    <tbody>${lines.map(row)}</tbody></table>`;
}

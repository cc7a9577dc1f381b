// Usage: how much was printed, by whom, where and when.

import { useState } from "preact/hooks";
import { earliest } from "./clock.js";
import { backwards, Choice, Field, PrinterFilter, periodOf, queryOf, useFilter } from "./filters.js";
import { html } from "./html.js";
import { download, Unread, useReport } from "./report.js";
import { search, searchText } from "./search.js";
import { isolate } from "./text.js";
import { Chart, dayName, isoDay } from "./usage-chart.js";
import { cluster, titleOf } from "./watch.js";
import { clock, count, lower, number, plural } from "./words.js";

/** @typedef {Record<string, any>} Report As GET /v1/usage has it. */
/** @typedef {import("./filters.js").Filter} Filter */

const periods = { "": "This month", last: "Last month", days: "Custom range" };

/** @type {Filter} */
const groups = { user: "Person", printer: "Printer", location: "Location", site: "Site", account: "Account", day: "Day" };
const withoutSites = Object.fromEntries(Object.entries(groups).filter(([name]) => name !== "site"));

/**
 * Returns the first and the last day of a filter's period, and what a sentence calls it.
 * @param {Filter} filter
 */
function daysOf({ period, from, to }) {
  const now = new Date(earliest());
  const month = now.getMonth() - (period === "last" ? 1 : 0);
  const [first, last] = [new Date(now.getFullYear(), month, 1), new Date(now.getFullYear(), month + 1, 0)];
  if (period !== "days")
    return { first: isoDay(first), last: isoDay(last), name: `in ${first.toLocaleDateString("en-GB", { month: "long", year: "numeric" })}` };
  const days = { first: from || isoDay(first), last: to || isoDay(now) };
  return { ...days, name: days.first === days.last ? `on ${dayName(days.first)}` : `from ${dayName(days.first)} to ${dayName(days.last)}` };
}

export function Usage() {
  const [filter, setFilter] = useFilter();
  /** @param {string} name */
  const bound = (name) => ({ value: filter[name] ?? "", change: (/** @type {string} */ value) => setFilter({ ...filter, [name]: value }) });
  const { first, last, name } = daysOf(filter);
  const by = filter.by || "user";
  const path = `/v1/usage?${queryOf({ ...periodOf(first, last), by, printer: filter.printer })}`;
  const wrong = backwards(first, last);
  const { data, problem, stale, reload } = useReport(wrong ? null : path);
  /** @param {string} period */
  const choose = (period) => setFilter({ ...filter, period, from: period === "days" ? first : "", to: period === "days" ? last : "" });
  const current = data && !stale;
  return html`<div class="head"><div aria-live="polite"><h1>${current ? headline(data.total, name) : problem || wrong ? "Usage" : "Counting"}</h1>
        <p>${current ? summary(data, filter.printer) : "\u00a0"}</p></div>
      <div class="btns"><button class="btn" type="button" disabled=${Boolean(wrong)} onClick=${() => download(`${path}&format=csv`)}>Download as CSV</button></div></div>
    <div class="filters labeled"><${Choice} label="Period" choices=${periods} value=${filter.period ?? ""} change=${choose}/>
      ${filter.period === "days" && html`<${Field} label="From" type="date" ...${bound("from")}/><${Field} label="To" type="date" ...${bound("to")}/>`}
      <${PrinterFilter} ...${bound("printer")}/></div>
    ${wrong}${problem && html`<${Unread} problem=${problem} again=${reload}/>`}
    ${current && !data.complete && html`<p class="said-last" id="uncovered"><span><mark>This is not the whole period.</mark> ${data.gaps?.map(gapOf).join(" ")}</span></p>`}
    ${
      data?.rows.length > 0 &&
      html`<div aria-busy=${stale || undefined}>${current ? html`<${Chart} days=${data.days} first=${first} last=${last}/>` : html`<div class="chart"></div>`}
      <section class="section"><div class="filters"><h2>By</h2><${Choice} label="By" choices=${cluster.value?.sites || by === "site" ? groups : withoutSites} ...${bound("by")} value=${by}/></div>
        <${Rows} key=${data.by} report=${data}/></section></div>`
    }`;
}

/**
 * @param {number} n
 * @param {string} noun
 */
const amount = (n, noun) => (n > 0 ? `${number(n)} ${plural(n, noun)}` : "");

/**
 * @param {Report} total
 * @param {string} period
 */
function headline(total, period) {
  const counted = [amount(total.sides, "side"), amount(total.labels, "label")].filter(Boolean).join(" and ");
  if (counted) return `${total.unknown > 0 ? "At least " : ""}${counted} ${period}`;
  return total.unknown > 0 ? `${count(total.unknown, "job")} of unknown length ${period}` : `Nothing counted ${period}`;
}

/**
 * Says whose usage it is, and how sure its figures are.
 * @param {Report} report
 * @param {string} [printer]
 */
function summary({ scope, total }, printer) {
  const at = printer ? ` on ${isolate(titleOf(printer))}` : "";
  const whose = { own: `Only your own jobs${at}.`, printers: `Only your own jobs and those of the printers that you manage${at && `,${at}`}.` }[String(scope)];
  const units = [total.sides > 0 && "sides", total.labels > 0 && "labels"].filter(Boolean).join(" and ");
  return [
    whose ?? `Everybody’s jobs${at}.`,
    total.sent > 0 && `Of the ${units}, ${number(total.confirmed ?? 0)} ${total.confirmed === 1 ? "is" : "are"} confirmed, ${number(total.sent)} only sent.`,
    total.unknown > 0 && `The pages of ${lower(count(total.unknown, "job"))} could not be counted.`,
  ]
    .filter(Boolean)
    .join(" ");
}

/**
 * Says which time the log knows nothing of, and why.
 * @param {{reason: string, since?: string, until?: string}} gap
 */
function gapOf({ reason, since, until }) {
  if (!until) return "Counting begins when all servers are upgraded.";
  if (reason === "restore")
    return `The cluster was restored from a backup, which lacks the time ${since ? `from ${clock(since)} to` : "before"} ${clock(until)}.`;
  return reason === "upgrade" ? `Nothing was counted before ${clock(until)}.` : `The audit log no longer has the time before ${clock(until)}.`;
}

const columns = Object.entries({
  jobs: "Jobs",
  sides: "Sides",
  labels: "Labels",
  sheets: "Sheets",
  confirmed: "Confirmed",
  sent: "Only sent",
  unknown: "Count unknown",
  reprints: "Reprints",
  doubts: "Doubts",
});

/** @type {Filter} */
const nameless = { user: "Unknown user", location: "No location", site: "No site", account: "No account" };

/**
 * @param {string} by
 * @param {Report} row
 */
function nameOf(by, { key, name }) {
  if (by === "day") return dayName(key);
  return by === "printer" ? titleOf(key) : name || key || nameless[by];
}

/** So many rows are drawn at first, and so many more on request. */
const screenful = 50;

/** @param {{report: Report}} props */
function Rows({ report: { by, rows, total, other } }) {
  const [sought, seek] = useState("");
  const [drawn, setDrawn] = useState(screenful);
  const { best, others } = search(rows, sought, (/** @type {Report} */ row) => searchText([nameOf(by, row), row.login ?? row.key]));
  const found = [...best, ...others];
  /** @param {Report} row */
  const cells = (row) =>
    columns.map(([field, title]) => html`<td class="num" data-label=${title} data-none=${row[field] ? undefined : ""}>${number(row[field] ?? 0)}</td>`);
  return html`${
    (rows.length > screenful || sought) &&
    html`<div class="filters labeled" role="search"><${Field} label="Find in the table" value=${sought} change=${seek}/>
      <span class="note" role="status">${amount(found.length, "row") || "No row"}</span></div>`
  }
    <table class="usage stack"><thead><tr><th>${groups[by]}</th>${columns.map(([, title]) => html`<th class="num">${title}</th>`)}</tr></thead>
      <tbody><tr class="total"><th scope="row">Total</th>${cells(total)}</tr>
        ${found.slice(0, drawn).map((/** @type {Report} */ row) => html`<tr><th scope="row">${nameOf(by, row)} <span class="note">${row.unverified ? "(not\u00a0verified)" : row.login}</span></th>${cells(row)}</tr>`)}
        ${other && html`<tr><th scope="row">Others, too many to list</th>${cells(other)}</tr>`}</tbody></table>
    ${found.length > drawn && html`<p class="after"><button class="btn" type="button" onClick=${() => setDrawn(drawn + 4 * screenful)}>More rows</button> <span class="note">${number(found.length - drawn)} are left. The download has all.</span></p>`}
    <p class="note asked"><b>Confirmed</b>: the printer said that these sides or labels came out. <b>Only sent</b>: it took them, but cannot say that.
      ${" "}<b>Count unknown</b>: jobs whose pages could not be counted.</p>`;
}

// Usage: how much was printed, by whom, where and when.

import { useState } from "preact/hooks";
import { earliest } from "../lib/clock.js";
import { backwards, Choice, Field, PrinterFilter, periodOf, queryOf, useFilter } from "../lib/filters.js";
import { html } from "../lib/html.js";
import { inRow, pageLanguage, t } from "../lib/messages.js";
import { download, Unread, useReport } from "../lib/report.js";
import { search, searchText } from "../lib/search.js";
import { isolate } from "../lib/text.js";
import { cluster, titleOf } from "../lib/watch.js";
import { clock, number } from "../lib/words.js";
import { Chart, dayName, isoDay, says } from "./usage-chart.js";

/** @typedef {Record<string, any>} Report As GET /v1/usage has it. */
/** @typedef {import("../lib/filters.js").Filter} Filter */

/** @param {string} kind */
const heading = (kind) => t("usage.column", { kind });
const periods = () => Object.fromEntries(["today", "", "last", "days"].map((name) => [name, says(name || "month")]));
const groups = ["user", "printer", "location", "site", "account", "day"];

/**
 * Returns the first and the last day of a filter's period, and what a sentence calls it.
 * @param {Filter} filter
 */
function daysOf({ period, from, to }) {
  const now = new Date(earliest());
  const index = now.getMonth() - (period === "last" ? 1 : 0);
  const [first, last] = [new Date(now.getFullYear(), index, 1), new Date(now.getFullYear(), index + 1, 0)];
  const month = first.toLocaleDateString(pageLanguage(), { month: "long", year: "numeric" });
  if (period !== "days" && period !== "today") return { first: isoDay(first), last: isoDay(last), name: says("in", { month }) };
  const days = period === "today" ? { first: isoDay(now), last: isoDay(now) } : { first: from || isoDay(first), last: to || isoDay(now) };
  const names = { day: dayName(days.first), first: dayName(days.first), last: dayName(days.last) };
  return { ...days, name: says(days.first === days.last ? "on" : "between", names) };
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
  const choices = Object.fromEntries(groups.filter((name) => name !== "site" || cluster.value?.sites || by === name).map((name) => [name, heading(name)]));
  return html`<div class="head"><div aria-live="polite"><h1>${current ? headline(data.total, name) : problem || wrong ? t("frame.usage") : says("counting")}</h1>
        <p>${current ? summary(data, filter.printer) : "\u00a0"}</p></div>
      <div class="btns"><button class="btn" type="button" disabled=${Boolean(wrong)} onClick=${() => download(`${path}&format=csv`)}>${says("download")}</button></div></div>
    <div class="filters labeled"><${Choice} label=${says("period")} choices=${periods()} value=${filter.period ?? ""} change=${choose}/>
      ${filter.period === "days" && html`<${Field} label=${says("from")} type="date" ...${bound("from")}/><${Field} label=${says("to")} type="date" ...${bound("to")}/>`}
      <${PrinterFilter} ...${bound("printer")}/></div>
    ${wrong}${problem && html`<${Unread} problem=${problem} again=${reload}/>`}
    ${current && !data.complete && html`<p class="said-last" id="uncovered"><span><mark>${says("partial")}</mark> ${data.gaps?.map(gapOf).join(" ")}</span></p>`}
    ${
      data?.rows.length > 0 &&
      html`<div aria-busy=${stale || undefined}>${current ? html`<${Chart} days=${data.days} first=${first} last=${last}/>` : html`<div class="chart"></div>`}
      <section class="section"><div class="filters"><h2>${says("by")}</h2><${Choice} label=${says("by")} choices=${choices} ...${bound("by")} value=${by}/></div>
        <${Rows} key=${data.by} report=${data}/></section></div>`
    }`;
}

/**
 * @param {Report} total
 * @param {string} period
 */
function headline(total, period) {
  const [sides, labels] = [total.sides > 0 && t("usage.sides", { n: total.sides }), total.labels > 0 && t("release.labels", { n: total.labels })];
  const amount = sides && labels ? says("both", { sides, labels }) : sides || labels;
  if (amount) return says(total.unknown > 0 ? "atLeast" : "exact", { amount, period });
  return says(total.unknown > 0 ? "exact" : "nothing", { amount: t("extent.unknown", { n: total.unknown ?? 0 }), period });
}

/**
 * Says whose usage it is, and how sure its figures are.
 * @param {Report} report
 * @param {string} [printer]
 */
function summary({ scope, total }, printer) {
  const at = printer ? ` ${says("at", { printer: isolate(titleOf(printer)) })}` : "";
  return inRow(
    says(["own", "printers"].includes(scope) ? scope : "everybody", { at }),
    total.sent > 0 && says("sure", { confirmed: total.confirmed ?? 0, sent: total.sent }),
    total.unknown > 0 && says("uncounted", { jobs: t("count.jobs", { n: total.unknown }) }),
  );
}

/**
 * Says which time the log knows nothing of, and why.
 * @param {{reason: string, since?: string, until?: string}} gap
 */
function gapOf({ reason, since, until }) {
  if (!until) return says("notBegun");
  const kind = reason === "restore" && since ? "restoredBetween" : ["restore", "upgrade"].includes(reason) ? reason : "trimmed";
  return says(kind, { since: since && clock(since), until: clock(until) });
}

const columns = ["jobs", "sides", "labels", "sheets", "confirmed", "sent", "unknown", "reprints", "doubts"];

/**
 * @param {string} by
 * @param {Report} row
 */
function nameOf(by, { key, name }) {
  if (by === "day") return dayName(key);
  return by === "printer" ? titleOf(key) : name || key || t("usage.nameless", { kind: by });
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
    columns.map((field) => html`<td class="num" data-label=${heading(field)} data-none=${row[field] ? undefined : ""}>${number(row[field] ?? 0)}</td>`);
  return html`${
    (rows.length > screenful || sought) &&
    html`<div class="filters labeled" role="search"><${Field} label=${says("find")} value=${sought} change=${seek}/>
      <span class="note" role="status">${t("usage.rows", { n: found.length })}</span></div>`
  }
    <table class="usage stack"><thead><tr><th>${heading(by)}</th>${columns.map((field) => html`<th class="num">${heading(field)}</th>`)}</tr></thead>
      <tbody><tr class="total"><th scope="row">${says("total")}</th>${cells(total)}</tr>
        ${found.slice(0, drawn).map((/** @type {Report} */ row) => html`<tr><th scope="row">${nameOf(by, row)} <span class="note">${row.unverified ? says("unverified") : row.login}</span></th>${cells(row)}</tr>`)}
        ${other && html`<tr><th scope="row">${says("others")}</th>${cells(other)}</tr>`}</tbody></table>
    ${found.length > drawn && html`<p class="after"><button class="btn" type="button" onClick=${() => setDrawn(drawn + 4 * screenful)}>${says("more")}</button> <span class="note">${says("left", { n: found.length - drawn })}</span></p>`}
    <p class="note asked">${says("legend")}</p>`;
}

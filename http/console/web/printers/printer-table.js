// The table of all printers. States come from the stream, and devices and last jobs from one request for all printers.

import { useMemo, useRef, useState } from "preact/hooks";
import { useFetched } from "../lib/fetched.js";
import { useFilter } from "../lib/filters.js";
import { html, memo } from "../lib/html.js";
import { Icon } from "../lib/icons.js";
import { useKeys } from "../lib/keys.js";
import { t } from "../lib/messages.js";
import { Unread } from "../lib/report.js";
import { search } from "../lib/search.js";
import { get } from "../lib/server.js";
import { printers } from "../lib/watch.js";
import { clock, compare, number } from "../lib/words.js";
import { confirmations, kinds, rowOf, says } from "./printer-rows.js";

/** @typedef {import("./printer-rows.js").Row} Row */
/** @typedef {import("../lib/filters.js").Typed} Typed */

/** So many rows are drawn at first, and added by each request for more. */
const pageful = 200;

/**
 * The value that each column is sorted by. Negative numbers put the most and the newest first.
 * @type {Record<string, (row: Row) => string | number | undefined>}
 */
const columns = {
  name: (row) => row.title,
  location: (row) => row.location,
  model: (row) => row.models[0],
  address: (row) => row.addresses[0],
  state: (row) => `${kinds.indexOf(row.kind)} ${row.state}`,
  waiting: (row) => -row.waiting,
  last: (row) => (row.last ? -Date.parse(row.last.ended) : 0),
  confirms: (row) => confirmations.indexOf(row.confirms),
};

/**
 * Sorts by a column, and then by name. Empty cells come last in both directions.
 * @param {Row[]} rows
 * @param {string} column
 * @param {boolean} reverse
 */
function sorted(rows, column, reverse) {
  /** @type {(a: any, b: any) => number} */
  const order = (a, b) => Number(a === undefined) - Number(b === undefined) || (reverse ? -1 : 1) * (typeof a === "number" ? a - b : compare(a, b));
  const keyed = rows.map((row) => ({ row, key: columns[column](row) }));
  return keyed.sort((a, b) => order(a.key, b.key) || compare(a.row.name, b.row.name)).map(({ row }) => row);
}

/** Returns the rows of all printers. A row stays the same object until its printer changes or the list is read again. */
function useRows() {
  const all = printers.value;
  const { data, problem } = useFetched("/v1/printers", get, Math.max(2000, 5 * all.size));
  const rowFor = useMemo(() => {
    const details = new Map(data?.printers.map((/** @type {{name: string}} */ p) => [p.name, p]));
    const known = new WeakMap();
    return (/** @type {object} */ p) => known.get(p) ?? known.set(p, rowOf(p, details)).get(p);
  }, [data]);
  return { rows: useMemo(() => (data ? [...all.values()].map(rowFor) : []), [all, rowFor]), loaded: Boolean(data), problem };
}

export function PrinterTable() {
  const [filter, setFilter] = useFilter();
  const [most, setMost] = useState(pageful);
  const field = useRef();
  useKeys({ "/": () => field.current?.focus() ?? true });
  const { rows, loaded, problem } = useRows();
  const column = Object.hasOwn(columns, filter.sort) ? filter.sort : "name";
  const reverse = Boolean(filter.reverse);
  /** @type {Row[]} */
  const inOrder = useMemo(() => sorted(rows, column, reverse), [rows, column, reverse]);
  const chosen = inOrder.filter((row) => (!filter.state || row.kind === filter.state) && (!filter.confirms || row.confirms === filter.confirms));
  const { best, others } = search(chosen, filter.find ?? "", (row) => row.text);
  const matches = new Set(filter.loose || !best.length ? [...best, ...others] : best);
  const found = chosen.filter((row) => matches.has(row));
  const looser = best.length + others.length - found.length;
  /** @param {Record<string, string>} part */
  const change = (part) => {
    setFilter({ ...filter, ...part });
    setMost(pageful);
  };
  const showAll = () => {
    change({ find: "", state: "", confirms: "" });
    field.current.focus(); // the button disappears
  };
  /** @type {(name: string, choices: string[]) => unknown} */
  const select = (name, choices) => html`<label class="field"><span>${says(name)}</span>
    <select name=${name} value=${filter[name] ?? ""} onChange=${(/** @type {Typed} */ event) => change({ [name]: event.target.value })}>
      ${["", ...choices].map((value) => html`<option value=${value}>${says(value || "all")}</option>`)}</select></label>`;
  const direction = reverse === ["waiting", "last"].includes(column) ? "ascending" : "descending";
  /** @param {string} name */
  const heading = (name) => html`<th data-column=${name} aria-sort=${name === column ? direction : undefined}>
    <button type="button" onClick=${() => change({ sort: name, reverse: name === column && !reverse ? "1" : "" })}>${says(name)}</button></th>`;
  const all = t("board.printers", { n: rows.length });
  const tally = found.length < rows.length ? says("some", { n: found.length, all }) : all;
  return html`<div class="head"><h1>${t("board.allPrinters")}</h1></div>
    <div class="filters fleet-filters" role="search">
      <span class="find"><${Icon} name="find"/><input ref=${field} type="search" aria-label=${t("board.find")} placeholder=${says("findBy")}
        value=${filter.find ?? ""} onInput=${(/** @type {Typed} */ event) => change({ find: event.target.value, loose: "" })}/></span>
      ${select("state", kinds)}${select("confirms", confirmations)}
      <span class="note" role="status">${loaded && tally}</span>
      ${looser > 0 && html`<button class="word note" type="button" onClick=${() => change({ loose: "1" })}>${t("board.widen", { n: looser })}</button>`}
    </div>
    ${problem && html`<${Unread} problem=${problem} what=${loaded ? says("stale") : undefined}/>`}
    <table class="fleet" aria-label=${t("frame.printers")} hidden=${!found.length}><thead><tr data-label=${says("sort")}>${Object.keys(columns).map(heading)}</tr></thead>
      <tbody>${found.slice(0, most).map((row) => html`<${Line} key=${row.name} row=${row}/>`)}</tbody></table>
    ${found.length > most && html`<p class="after"><button class="btn" type="button" onClick=${() => setMost(most + pageful)}>${says("more", { n: Math.min(pageful, found.length - most) })}</button></p>`}
    ${rows.length > 0 && !found.length && html`<div class="empty"><h2>${says("noMatch")}</h2><button class="btn" type="button" onClick=${showAll}>${says("showAll")}</button></div>`}`;
}

/** @param {string | undefined} text */
const note = (text) => text && html`<span class="note">${text}</span>`;
/** @param {string[]} texts */
const lines = (texts) => texts.map((text) => html`<div>${text}</div>`);

const Line = memo(
  (/** @type {{row: Row}} */ { row, row: { last } }) => html`<tr>
  <td class="name"><a href=${`#/printers/${row.name}`}>${row.title}</a>${row.title.toLowerCase() !== row.name.toLowerCase() && note(row.name)}</td>
  <td class="location">${row.location}</td><td class="model">${lines(row.models)}</td><td class="address">${lines(row.addresses)}${note(row.setup)}</td>
  <td class="status">${row.kind === "attention" ? html`<mark>${row.state}</mark>` : row.state}${note(row.remark)}</td>
  <td class="waiting" data-label=${says("waiting")}>${row.waiting > 0 && number(row.waiting)}</td>
  <td class="last" data-label=${says("last")}>${last && html`<a href=${`#/jobs/${last.id}`}>${clock(last.ended)}</a>${last.state !== "completed" && note(t("state", { kind: last.state === "aborted" ? "failed" : "canceled" }))}`}</td>
  <td class="confirms" data-label=${says("confirms")}>${says(row.confirms)}</td></tr>`,
);

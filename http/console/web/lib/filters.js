// Filters for lists. They are kept in the page's address, so that Back, a reload and a link find the same again.

import { useEffect, useMemo, useState } from "preact/hooks";
import "./back.js";
import { PrinterPicker } from "../printers/printer-picker.js";
import { html } from "./html.js";
import { t } from "./messages.js";
import { printers } from "./watch.js";

/** @typedef {Record<string, string>} Filter */
/** @typedef {{target: HTMLInputElement}} Typed */

/** @param {Record<string, unknown>} values Those that are empty are left out. */
export const queryOf = (values) => String(new URLSearchParams(Object.entries(values).flatMap(([name, value]) => (value ? [[name, String(value)]] : []))));

const pageInAddress = () => location.hash.split("?")[0];
const inAddress = () => Object.fromEntries(new URLSearchParams(location.hash.replace(/^[^?]*/, "")));

/**
 * Returns the filter in the address, and a function that replaces it. That adds no step to the browser's history.
 * @returns {[Filter, (next: Filter) => void]}
 */
export function useFilter() {
  const [filter, setFilter] = useState(inAddress);
  const [page] = useState(pageInAddress);
  useEffect(() => {
    const follow = () => pageInAddress() === page && setFilter(inAddress());
    follow();
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  /** @param {Filter} next */
  const replace = (next) => {
    if (pageInAddress() !== page) return; // a field may report its value as the page goes
    setFilter(next);
    history.replaceState(history.state, "", [page, queryOf(next)].filter(Boolean).join("?"));
  };
  return [filter, replace];
}

/**
 * Returns the day after one such as 2026-11-30. What is no day stays as it is, for the server to refuse.
 * @param {string} day
 */
export const dayAfter = (day) => new Date(Date.parse(`${day}T00:00Z`) + 86_400_000).toJSON()?.slice(0, 10) ?? day;

/**
 * The parameters for the days from the first to the last, in the browser's time zone. Either may be missing.
 * @param {string | undefined} first
 * @param {string | undefined} last
 */
export const periodOf = (first, last) => ({ since: first, until: last && dayAfter(last), tz: Intl.DateTimeFormat().resolvedOptions().timeZone });

/**
 * The parameters for a printer, with what came out there through an alias or a redirect.
 * @param {string | undefined} printer
 */
export const atPrinter = (printer) => ({ printer, related: Boolean(printer) });

/**
 * Returns what to show instead of a result if the last day is before the first, and else nothing.
 * @param {string | undefined} first
 * @param {string | undefined} last
 */
export const backwards = (first = "", last = "") =>
  Date.parse(last) < Date.parse(first) && html`<div class="problem said-last" role="alert"><p>${t("usage", { kind: "backwards" })}</p></div>`;

/** @param {{label: string, value?: string, change: (value: string) => void, type?: string, placeholder?: string}} props */
export const Field = ({ label, value = "", change, type = "search", placeholder }) => html`<label class="field"><span>${label}</span>
  <input type=${type} value=${value} placeholder=${placeholder} onInput=${(/** @type {Typed} */ event) => change(event.target.value)}/></label>`;

/**
 * A few words to choose from.
 * @param {{label: string, choices: Filter, value: string, change: (value: string) => void}} props choices has the words by their values.
 */
export const Choice = ({ label, choices, value, change }) => html`<fieldset class="choice"><legend class="sr">${label}</legend>
  ${Object.entries(choices).map(([key, word]) => html`<label><input type="radio" name=${label} checked=${key === value} onChange=${() => change(key)}/>${word}</label>`)}</fieldset>`;

/**
 * Returns a pattern such as ward4-* for each beginning that several names share.
 * @param {string[]} names
 */
function patternsOf(names) {
  const starts = names.flatMap((name) => name.match(/^[^-_.]+[-_.]/) ?? []).sort();
  return [...new Set(starts.filter((start, i) => start === starts[i + 1]))].map((start) => `${start}*`);
}

/**
 * Chooses every printer, one, or all whose names begin alike. value may name a printer that is gone.
 * @param {{value?: string, own?: boolean, change: (value: string) => void}} props With own, no value stands for the user's printers.
 */
export function PrinterFilter({ value = "", own, change }) {
  const known = printers.value;
  const choices = useMemo(() => {
    const others = new Set([...patternsOf([...known.keys()]), ...(value && value !== "*" && !known.has(value) ? [value] : [])]);
    return [
      ...(own ? [{ name: "", info: t("picker.yours") }] : []),
      { name: own ? "*" : "", info: t("sign.allPrinters") },
      ...[...others].map((name) => ({ name, info: name.endsWith("*") ? t("picker.allOf", { name }) : name })),
      ...known.values(),
    ];
  }, [known, value, own]);
  return html`<${PrinterPicker} id="printer-filter" label=${t("print.printer")} printers=${choices} value=${value} onChange=${change}/>`;
}

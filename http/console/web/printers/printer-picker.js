// The one field in which a printer is chosen. It follows the editable combobox with a list of the ARIA Authoring Practices.

import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { isRedirected } from "../board/triage.js";
import { confirmed, say } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { searchText, tokensOf } from "../lib/search.js";
import { may } from "../lib/server.js";
import { printers as known } from "../lib/watch.js";
import { byName, nameBesidePlace, printerName } from "../lib/words.js";
import { findPrinters } from "./find-printer.js";
import { hasOtherPaper } from "./paper.js";
import { destinationOf } from "./redirect.js";

/** @typedef {{name: string, info?: string, location?: string, state?: string, paper?: string}} Choice A printer, or without a state something like "Every printer". */

/** So many choices are listed. Typing finds the others. */
const most = 50;

/** @param {Choice} p */
const placesOf = (p) => (p.location ?? "").split(",").flatMap((part) => tokensOf(part).join(" ") || []);

/**
 * Sorts printers by how near they are to one: by the parts that their locations share, then by how their names begin.
 * @param {Choice[]} list
 * @param {Choice | undefined} origin
 * @returns {Choice[]}
 */
function nearFirst(list, origin) {
  if (!origin) return list;
  const [places, start] = [placesOf(origin), tokensOf(origin.name)];
  /** @param {Choice} p */
  const rank = (p) => {
    const differs = tokensOf(p.name).findIndex((token, i) => token !== start[i]);
    return { p, shared: placesOf(p).filter((place) => places.includes(place)).length, alike: differs < 0 ? start.length : differs };
  };
  return list
    .map(rank)
    .sort((a, b) => b.shared - a.shared || b.alike - a.alike)
    .map(({ p }) => p);
}

/**
 * Whether each typed word begins a word of a printer's names or place. A single letter must be a whole one, as in "Ward B".
 * @param {Choice} p
 * @param {string} typed
 */
function spells(p, typed) {
  const text = searchText([p.name, p.info, p.location]);
  return tokensOf(typed).every((token) => text.includes(token.length > 1 ? ` ${token}` : ` ${token} `));
}

/**
 * Returns the choices for what was typed, the likeliest first; those that match only loosely; and the one that is meant: the only
 * good match, or the only one with just that name.
 * @param {Choice[]} choices
 * @param {string} typed
 * @param {string} near
 * @param {string[]} papers
 */
function offer(choices, typed, near, papers) {
  const { best, others } = findPrinters(choices, typed);
  /** @param {Choice[]} list */
  const sorted = (list) =>
    [...list.filter((p) => !p.state), ...nearFirst(byName(list.filter((p) => p.state)), known.value.get(near))].sort(
      (a, b) => Number(hasOtherPaper(a, papers)) - Number(hasOtherPaper(b, papers)),
    );
  const whole = searchText([typed]);
  const exact = best.length > 1 ? best.filter((p) => [p.name, p.info].some((name) => searchText([name]) === whole)) : best;
  const meant = whole.trim() && exact.length === 1 && spells(exact[0], typed) ? exact[0] : undefined;
  return { matches: [...new Set([...(meant ? [meant] : []), ...sorted(best), ...sorted(others)])], loose: others, meant };
}

/** @param {any} p */
function noteOf(p) {
  const place = isRedirected(p) && destinationOf(p);
  return [p.location, place && t("picker.redirected", { place }), p.state === "stopped" && t("picker.stopped")].filter(Boolean).join(" · ");
}

/**
 * @param {object} props
 * @param {Choice[]} props.printers What may be chosen. A choice with the name "" is what an emptied field means.
 * @param {string} props.value The name of the chosen one.
 * @param {(name: string) => void} props.onChange
 * @param {string} props.label
 * @param {string} [props.id] Of the input element.
 * @param {string} [props.near] The printer whose neighbors come first; by default the chosen one.
 * @param {string[]} [props.papers] What the jobs were meant for. Printers with other paper are marked, and come last.
 * @param {boolean} [props.required] Its form is not sent without a choice. Typing ends the earlier choice.
 * @param {boolean} [props.quiet] Only screen readers get the label.
 * @param {boolean} [props.listed] The list is always shown, and covers nothing.
 * @param {{choose?: string, undecided?: string, none?: string}} [props.words] What it says if the choices are not printers.
 */
export function PrinterPicker({ printers, value, onChange, label, id, near = value, papers = [], required, quiet, listed, words = {} }) {
  const own = useId();
  const field = useRef();
  // edited says that the field shows typed, not the chosen printer. at is the name to which the arrow keys have led.
  const [{ typed = "", edited = false, open = false, at }, setState] = useState({});
  const shows = open || listed;
  const chosen = printers.find((p) => p.name === value);
  const blank = printers.find((p) => p.name === "");
  const { matches, loose, meant } = offer(shows ? printers : [], shows ? typed : "", near, papers);
  const options = matches.slice(0, most);
  const active = options.find((p) => p.name === at) ?? (edited ? meant : undefined);
  const activeId = active && `${own}-${options.indexOf(active)}`;
  const undecided = edited ? Boolean(typed.trim()) || required : required && !chosen;

  useLayoutEffect(() => field.current.setCustomValidity(undecided ? (words.undecided ?? t("picker.undecided")) : ""), [undecided]);
  useLayoutEffect(() => document.getElementById(activeId ?? "")?.scrollIntoView({ block: "nearest" }), [activeId]);

  /** @param {Choice} p */
  const choose = (p) => {
    setState(listed ? { typed, at: p.name } : {});
    if (p.name !== value) onChange(p.name);
  };
  // Text that names no single printer stays, and keeps its form from being sent to the printer that was chosen before.
  const leave = () => {
    if (active) choose(active);
    else if (blank && edited && !typed.trim()) choose(blank);
    else setState(edited && typed.trim() && !blank ? { typed, edited } : listed && !edited ? { typed } : {});
  };
  const type = () => {
    setState({ typed: field.current.value, edited: true, open: true });
    if (required && value) onChange("");
  };
  /** @param {KeyboardEvent} event */
  const press = (event) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.isComposing) return;
    if (step) {
      const next = active ? options[options.indexOf(active) + step] : options.at(step > 0 ? 0 : -1);
      setState({ typed, edited, open: true, at: (next ?? active)?.name });
    } else if (event.key === "Enter" && active && (edited || !listed || active !== chosen)) choose(active);
    else if (event.key === "Enter" && blank && edited && !typed.trim()) choose(blank);
    else if (event.key === "Escape" && !listed && (open || edited)) setState({});
    else return;
    event.preventDefault();
  };

  /** @param {Choice} p @param {number} i */
  const option = (p, i) => html`<li key=${p.name} id=${`${own}-${i}`} role="option" aria-selected=${p === active} onClick=${() => choose(p)}>
    <b>${nameBesidePlace(p)}</b> ${loose.includes(p) && html`<mark>${t("picker.loose")}</mark>`}
    ${" "}${hasOtherPaper(p, papers) && html`<mark>${t("picker.paper", { kind: p.paper })}</mark>`} <span class="note">${noteOf(p)}</span></li>`;
  const left = matches.length - options.length;
  const good = matches.length - loose.length;
  const found = typed.trim() && (good ? t("picker.found", { n: good }) : t("picker.loose"));
  const count = !matches.length ? (words.none ?? t("picker.none")) : left ? t("picker.more", { n: left }) : found;
  return html`<div class="picker" data-listed=${listed ? "" : undefined}>
    <label class="field"><span id=${`${own}-label`} class=${quiet ? "sr" : undefined}>${label}</span>
      <input ref=${field} id=${id} autofocus=${listed} role="combobox" aria-autocomplete="list" aria-expanded=${options.length > 0} aria-controls=${`${own}-list`}
        aria-activedescendant=${activeId} aria-required=${required} autocomplete="off" autocapitalize="off" spellcheck=${false} placeholder=${words.choose ?? t("picker.choose")}
        value=${edited ? typed : printerName(chosen)} onKeyDown=${press} onBlur=${leave} onFocus=${() => field.current.select()}
        onClick=${() => setState({ typed, edited, open: true, at })} onInput=${type}/></label>
    <div hidden=${!shows} onMouseDown=${(/** @type {Event} */ event) => event.preventDefault()}>
      <ul id=${`${own}-list`} role="listbox" tabindex="-1" aria-labelledby=${`${own}-label`} hidden=${!options.length}>${options.map(option)}</ul>
      <p class="note" aria-hidden="true">${count}</p></div>
    <span class="sr" role="status">${shows && edited && count}</span>
  </div>`;
}

/**
 * A picker that keeps its own choice, for a form that reads it as "printer". Nothing is chosen at first.
 * @param {{printers: Choice[], near?: string, papers?: string[]}} props
 */
function PrinterField(props) {
  const [value, setValue] = useState("");
  return html`<${PrinterPicker} ...${props} label=${t("print.printer")} value=${value} onChange=${setValue} required listed/><input type="hidden" name="printer" value=${value}/>`;
}

/**
 * Asks for a printer in a dialog, and returns the form's data, or null. The other properties are those of confirmed.
 * @param {{printers: Choice[], near?: string, papers?: string[], fields?: unknown} & Record<string, unknown>} asked
 * @returns {Promise<FormData | null>}
 */
export async function askPrinter({ printers, near, papers, fields, ...asked }) {
  if (printers.length > 0) return confirmed({ ...asked, fields: html`<${PrinterField} printers=${printers} near=${near} papers=${papers}/>${fields}` });
  say(t("picker.noOther"), undefined);
  return null;
}

/**
 * The printers that take new jobs, and for which the user has a role.
 * @param {string} role
 * @returns {any[]}
 */
export const usable = (role) => [...known.value.values()].filter((p) => p.accepting && may(role, p.name));

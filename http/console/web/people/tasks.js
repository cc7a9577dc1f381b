// Roles in words, and the fields in which they are chosen: for an access token, and for a group.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { attempt, confirmed, say } from "../lib/dialog.js";
import { count } from "../lib/english.js";
import { html } from "../lib/html.js";
import { me, Problem } from "../lib/server.js";
import { printers, titleOf } from "../lib/watch.js";
import { PrinterPicker } from "../printers/printer-picker.js";

/**
 * What the roles let people do: everywhere, and at some printers.
 * @type {Record<string, [string, string]>}
 */
const tasks = {
  submit: ["Print on all printers", "Print on"],
  operate: ["Manage all jobs", "Manage the jobs of"],
  admin: ["Change printers, servers and people", "Change the settings of"],
  audit: ["Read the audit log", "Read the audit log of"],
};

/** @param {string} start */
const matching = (start) => [...printers.value.keys()].filter((name) => name.startsWith(start));

/** @param {string} role */
export function taskOf(role) {
  if (role === "metrics") return "Read the metrics"; // not among the tasks, because it takes no printer
  const [name, printer] = role.split(":");
  const [everywhere, at] = tasks[name] ?? [`Act as ${name}`, `Act as ${name} at`];
  if (!printer) return everywhere;
  if (!printer.endsWith("*")) return `${at} ${titleOf(printer)}`;
  const n = matching(printer.slice(0, -1)).length;
  return `${at} ${printer} (${n > 0 ? count(n, "printer").toLowerCase() : "no printer yet"})`;
}

/**
 * The roles that everybody can choose, then those for some printers that are given already.
 * @param {string[]} roles
 */
const choicesOf = (roles) => [...new Set([...Object.keys(tasks), ...roles])];

/** @param {{roles: string[]}} props */
export function TaskList({ roles }) {
  const given = choicesOf(roles).filter((role) => roles.includes(role));
  return (given.length > 0 ? given.map(taskOf) : ["No permissions"]).map((text) => html`<span class="task">${text}</span>`);
}

/** The choice of a printer that stands for a pattern. No printer has it as its name. */
const several = "*";

/** The patterns for printers whose names have the same first word, such as ward4-*. */
function patterns() {
  const groups = Map.groupBy(printers.value.keys(), (/** @type {string} */ name) => name.match(/^[^-_.]+[-_.]/)?.[0]);
  return [...groups]
    .filter(([start, names]) => start && names.length > 1)
    .map(([start]) => ({ name: `${start}*`, info: `${start}*, also later ones`, state: "idle" }));
}

/** @param {{roles: string[]}} props */
export function TaskFields({ roles }) {
  const all = [{ name: several, info: "Several, by name prefix" }, ...patterns(), ...printers.value.values()];
  const [printer, setPrinter] = useState("");
  return html`<fieldset class="field tasks"><legend>Permissions</legend>
      ${choicesOf(roles).map((role) => html`<label class="check"><input type="checkbox" name="role" value=${role} defaultChecked=${roles.includes(role)}/>${taskOf(role)}</label>`)}
    </fieldset>
    <fieldset class="device"><label class="field"><span>At some printers</span><select name="task"><option value="">Nothing more</option>
        ${Object.entries(tasks).map(([name, [, at]]) => html`<option value=${name}>${at}</option>`)}</select></label>
      <${PrinterPicker} label="Printer" printers=${all} value=${printer} onChange=${setPrinter}/><input type="hidden" name="printer" value=${printer}/>
    </fieldset>
    ${printer === several && html`<${Pattern}/>`}`;
}

/** @param {unknown} typed The start of printers' names. People who know patterns end it with a star. */
const startOf = (typed) => String(typed).trim().replace(/\*$/, "");

function Pattern() {
  const [start, setStart] = useState("");
  const field = useRef();
  useLayoutEffect(() => field.current.focus(), []);
  const found = matching(start).sort();
  const some = `${found.slice(0, 3).join(", ")}${found.length > 3 ? ` and ${found.length - 3} more` : ""}`;
  return html`<label class="field"><span>Names begin with</span>
    <input ref=${field} name="start" placeholder="ward4-" spellcheck=${false} autocapitalize="off" autocomplete="off" onInput=${(/** @type {{target: HTMLInputElement}} */ event) => setStart(startOf(event.target.value))}/>
    <small aria-live="polite">${start && (some ? `Now ${some}. ` : "No printer has such a name now. ")}Printers that are added later count, too.</small></label>`;
}

/**
 * Returns the roles that are chosen in TaskFields, or throws what is missing.
 * @param {FormData} form
 */
export function rolesOf(form) {
  const missing = (/** @type {string} */ detail) => new Problem({ outcome: "none", detail });
  const roles = form.getAll("role").map(String);
  const task = form.get("task");
  const start = startOf(form.get("start") ?? "");
  if (task && form.has("start") && !start) throw missing("enter a prefix for the printer names");
  if (task && !form.get("printer")) throw missing("choose a printer");
  if (form.get("printer") && !task) throw missing("choose their permission under At some printers, or clear the printer");
  if (roles.includes(`${task}`)) throw missing(`“${taskOf(`${task}`)}” covers all printers: untick it, or choose Nothing more`);
  if (task) roles.push(`${task}:${start ? `${start}*` : form.get("printer")}`);
  if (roles.length === 0) throw missing("choose their permissions");
  return [...new Set(roles)];
}

/** @typedef {(change: {role: string, take?: boolean}) => Promise<unknown>} Grant Gives one role, or takes it away. */

/**
 * Gives roles and then takes others away, so that there is always one.
 * @param {Grant} grant
 * @param {string[]} before
 * @param {string[]} after
 */
export async function setRoles(grant, before, after) {
  for (const role of after.filter((r) => !before.includes(r))) await grant({ role });
  for (const role of before.filter((r) => !after.includes(r))) await grant({ role, take: true });
}

/**
 * Asks what an access token or a group may do from now on.
 * @param {{name: string, roles: string[]}} holder
 * @param {Grant} grant
 * @param {boolean} [isGroup] The user may be one of its members.
 */
export async function changeRoles({ name, roles: before }, grant, isGroup) {
  let after = before;
  let warned = false;
  const isDemotion = () => (name === me.value.name || isGroup) && before.includes("admin") && !after.includes("admin");
  const form = await confirmed({
    title: `Change ${name}`,
    fields: html`<${TaskFields} roles=${before}/>`,
    yes: "Save",
    done: "changed",
    work: (/** @type {FormData} */ form) => {
      after = rolesOf(form);
      if (isDemotion() && !warned) {
        warned = true;
        const detail = `you ${isGroup ? "may" : "would"} no longer be an administrator, and only another one could undo that. Save again to do it anyway`;
        throw new Problem({ outcome: "none", detail });
      }
      return setRoles(grant, before, after);
    },
  });
  if (form) say(`The permissions of ${name} are saved.`, isDemotion() ? undefined : ["Undo", () => attempt("changed", () => setRoles(grant, after, before))]);
}

/**
 * A button in a row. Its label for screen readers says which row.
 * @param {{name: string, of: string, act: () => unknown}} props
 */
export const Act = ({ name, of, act }) => html`<button class="word" type="button" aria-label=${`${name}: ${of}`} onClick=${act}>${name}</button>`;

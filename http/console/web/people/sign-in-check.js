// The check of the directory and the OpenID provider, at the server in use.

import { useState } from "preact/hooks";
import { attempt } from "../lib/dialog.js";
import { count, lower } from "../lib/english.js";
import { html } from "../lib/html.js";
import { post } from "../lib/server.js";
import { nameOf } from "./accounts.js";
import { TaskList } from "./tasks.js";

/**
 * @typedef {object} Check As /v1/sign-in/check has it.
 * @property {boolean} ok
 * @property {{what: string, ok: boolean, warning?: boolean, detail?: string}[]} steps
 * @property {import("./accounts.js").Person} [person]
 * @property {string[]} [all_groups]
 */

/** @param {{byGroup: boolean}} props With byGroup it also asks for a group: a provider cannot be asked about anybody. */
export function SignInCheck({ byGroup }) {
  const [check, setCheck] = useState(null);
  const [busy, setBusy] = useState(false);
  const submit = async (/** @type {SubmitEvent & {target: HTMLFormElement}} */ event) => {
    event.preventDefault();
    if (busy) return;
    const form = new FormData(event.target);
    const [name, group] = ["name", "group"].map((field) => String(form.get(field) ?? "").trim());
    const body = { name, groups: group ? [group] : [] };
    setBusy(true);
    setCheck(null);
    await attempt("checked", async () => setCheck(await post("/v1/sign-in/check", body, { change: false, slow: true })));
    setBusy(false);
  };
  return html`<section class="section" id="check">
    <div class="bar"><h2>Sign-in check</h2></div>
    <form class="filters" onSubmit=${submit}>
      <${Field} name="name" label="User name (optional)"/>${byGroup && html`<${Field} name="group" label="Or a group"/>`}
      <button class="btn" aria-disabled=${busy || undefined}>${busy ? "Checking" : "Check"}</button></form>
    <p role="status">${check && verdict(check)}</p>
    ${check && html`<${Result} check=${check}/>`}
    <p class="note after">This asks the server that you use now. The command <code>printq sign-in check</code> asks all of them.</p>
  </section>`;
}

/** @param {Check} check */
function verdict({ ok, steps }) {
  const warnings = steps.filter((step) => step.warning).length;
  if (!ok) return html`<mark>The check found an error.</mark>`;
  return warnings > 0 ? html`<mark>Signing in works, but the check has ${lower(count(warnings, "warning"))}.</mark>` : "All checks passed.";
}

/** @param {{name: string, label: string}} props */
const Field = ({ name, label }) =>
  html`<label class="field"><span>${label}</span><input name=${name} spellcheck=${false} autocapitalize="off" autocomplete="off"/></label>`;

/** @param {{check: Check}} props */
function Result({ check: { steps, person, all_groups: groups = [] } }) {
  const passed = steps.filter((step) => step.ok && !step.warning);
  const findings = [...steps.filter((step) => !step.ok), ...steps.filter((step) => step.ok && step.warning)];
  return html`<ul class="rows people after">
    ${findings.map(({ what, ok, detail }) => html`<li><b>${ok ? "Warning" : "Error"}</b><span>${detail}<span class="note">${what}</span></span></li>`)}
    ${person && html`<${Prospect} person=${person} groups=${groups}/>`}
    ${passed.length > 0 && html`<li><b>Passed checks</b><span>${passed.map(({ what, detail }) => html`<small class="task">${detail ? `${what}: ${detail}` : what}</small>`)}</span></li>`}
  </ul>`;
}

/**
 * What somebody could do after signing in now.
 * @param {{person: import("./accounts.js").Person, groups: string[]}} props
 */
function Prospect({ person, groups }) {
  const short = groups.filter((name) => !name.includes("=")); // an LDAP group is also listed by its distinguished name
  const names = short.length > 0 ? short : groups;
  return html`<li><b>${nameOf(person) || "Somebody"}</b>
    <span><${TaskList} roles=${person.roles}/><span class="note">${names.length > 0 ? `In ${names.join(", ")}` : "In no group"}</span></span></li>`;
}

// People: who has a password, and what it lets them do.

import { attempt, confirmed, say } from "./dialog.js";
import { useFetched } from "./fetched.js";
import { Command } from "./first-run.js";
import { html } from "./html.js";
import { get, me, post, Problem, remove } from "./server.js";
import { printers, titleOf } from "./watch.js";
import { byName, compare, count, day, printerName, upper } from "./words.js";

/** What the roles let people do: everywhere, and at one printer. */
const tasks = {
  submit: ["Print on all printers", "Print on"], operate: ["Look after all jobs", "Look after the jobs of"],
  admin: ["Change printers, servers and people", "Change the settings of"], audit: ["Read the log", "Read the log of"],
};

function taskOf(role) {
  const [name, printer] = role.split(":"), [everywhere, at] = tasks[name];
  return printer ? `${at} ${titleOf(printer)}` : everywhere;
}

/** All that a password may be for: what everybody can choose, then its own single printers. */
const choicesOf = (roles) => [...new Set([...Object.keys(tasks), ...roles])];

export function People() {
  const { data } = useFetched("/v1/tokens", get, 5000);
  if (!data) return null;
  const all = data.tokens.toSorted((a, b) => compare(a.name, b.name) || a.id - b.id);
  return html`<div class="head">
      <div><h1>${all.length ? `${count(all.length, "password")} ${all.length === 1 ? "is" : "are"} in use` : "Nobody has a password"}</h1>
        <p>A password says who somebody is. Programs have one, too.</p></div>
      <div class="btns"><button class="btn" type="button" onClick=${add}>Give somebody a password</button></div>
    </div>
    ${all.length > 0 && html`<ul class="rows people">${all.map((p) => html`<${Person} key=${p.id} p=${p}/>`)}</ul>`}`;
}

const Person = ({ p }) => html`<li><b>${p.name}</b>
  <span>${choicesOf(p.roles).filter((role) => p.roles.includes(role)).map((role) => html`<span class="task">${taskOf(role)}</span>`)}
    <span class="note">${`Since ${day(p.made)}${p.by ? `, from ${p.by}` : ""}${p.expires ? `. Ends on ${day(p.expires)}` : ""}`}</span></span>
  <span class="acts"><button class="word" type="button" aria-label=${`Change: ${p.name}`} onClick=${() => change(p)}>Change</button>
    <button class="word" type="button" aria-label=${`Take back: ${p.name}`} onClick=${() => takeBack(p)}>Take back</button></span></li>`;

/** The fields for what somebody may do. */
const Tasks = ({ roles }) => html`<fieldset class="field tasks"><legend>May</legend>
    ${choicesOf(roles).map((role) => html`<label class="check"><input type="checkbox" name="role" value=${role} defaultChecked=${roles.includes(role)}/>${taskOf(role)}</label>`)}
  </fieldset>
  <fieldset class="device"><label class="field"><span>At one printer</span><select name="task"><option value="">Nothing more</option>
      ${Object.entries(tasks).map(([name, [, at]]) => html`<option value=${name}>${at}</option>`)}</select></label>
    <label class="field"><span>Printer</span><select name="printer">${byName(printers.value.values()).map((p) => html`<option value=${p.name}>${printerName(p)}</option>`)}</select></label>
  </fieldset>`;

function rolesOf(form) {
  const roles = form.getAll("role");
  if (form.get("task") && form.get("printer")) roles.push(`${form.get("task")}:${form.get("printer")}`);
  if (!roles.length) throw new Problem({ outcome: "none", detail: "choose what the password is for" });
  return roles;
}

/** After how many days a password ends. */
const ends = [[0, "Never"], [1, "In a day"], [30, "In a month"], [365, "In a year"]];

async function add() {
  let made;
  const form = await confirmed({
    title: "Give somebody a password", yes: "Make the password", done: "made",
    fields: html`<label class="field"><span>Name</span><input name="name" required spellcheck="false" autocapitalize="off" placeholder="ana"/><small>Of a person or a program, without spaces. The log names it.</small></label>
      <${Tasks} roles=${[]}/>
      <label class="field"><span>Ends</span><select name="days">${ends.map(([days, text]) => html`<option value=${days}>${text}</option>`)}</select></label>`,
    work: async (form) => {
      const days = Number(form.get("days"));
      made = await post("/v1/tokens", { name: form.get("name").trim(), roles: rolesOf(form), expires: days ? new Date(Date.now() + days * 86400e3) : undefined });
    },
  });
  if (form) await confirmed({
    title: `The password of ${made.name}`, text: `It is shown only now. Programs that ask for a user, too, get ${made.name}.`,
    fields: html`<${Command} text=${made.token}/>`, yes: "Done", no: "",
  });
}

/** Gives and takes away roles until a password has others than before. It always has one. */
async function setRoles(p, before, after) {
  for (const role of after.filter((r) => !before.includes(r))) await post(`/v1/tokens/${p.id}/roles`, { role });
  for (const role of before.filter((r) => !after.includes(r))) await post(`/v1/tokens/${p.id}/roles`, { role, take: true });
}

async function change(p) {
  let roles;
  const form = await confirmed({
    title: `Change ${p.name}`, fields: html`<${Tasks} roles=${p.roles}/>`, yes: "Change it", done: "changed",
    work: (form) => setRoles(p, p.roles, roles = rolesOf(form)),
  });
  if (form) say(`${upper(p.name)} may do that from now on.`, ["Undo", () => attempt("changed", () => setRoles(p, roles, p.roles))]);
}

async function takeBack(p) {
  const own = p.name === me.value.name ? " If it is the one that you use now, you are signed out." : "";
  await confirmed({
    title: `Take back the password of ${p.name}?`, text: `It stops working at once. The jobs stay.${own}`, yes: "Take it back",
    done: "taken back", after: `That password of ${p.name} no longer works.`, work: () => remove(`/v1/tokens/${p.id}`),
  });
}

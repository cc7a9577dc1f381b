// Access tokens.

import { Command } from "../lib/command.js";
import { confirmed } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { day } from "../lib/report.js";
import { me, post, remove } from "../lib/server.js";
import { compare } from "../lib/words.js";
import { signInPhone } from "./phone-code.js";
import { Act, changeRoles, rolesOf, TaskFields, TaskList } from "./tasks.js";

/**
 * @typedef {object} Token As /v1/tokens has it.
 * @property {number} id
 * @property {string} name
 * @property {string[]} roles
 * @property {string} made
 * @property {string} [by]
 * @property {string} [by_name]
 * @property {string} [expires]
 * @property {string} [token]
 */

/** @param {{tokens: Token[]}} props */
export function Passwords({ tokens }) {
  const all = tokens.toSorted((a, b) => compare(a.name, b.name) || a.id - b.id);
  return all.length > 0 && html`<ul class="rows people">${all.map((t) => html`<${Row} key=${t.id} t=${t}/>`)}</ul>`;
}

/** @param {{t: Token}} props */
function Row({ t }) {
  const from = t.by_name || t.by;
  return html`<li><b>${t.name}</b>
    <span><${TaskList} roles=${t.roles}/>
      <span class="note">${`Since ${day(t.made)}${from ? `, from ${from}` : ""}${t.expires ? `. Expires on ${day(t.expires)}` : ""}`}</span></span>
    <span class="acts"><${Act} name="Change" of=${t.name} act=${() => changeRoles(t, (change) => post(`/v1/tokens/${t.id}/roles`, change))}/>
      <${Act} name="Sign in a phone" of=${t.name} act=${() => signInPhone(t)}/>
      <${Act} name="Revoke" of=${t.name} act=${() => takeBack(t)}/></span></li>`;
}

export const AddPassword = () => html`<button class="btn" type="button" onClick=${add}>New access token</button>`;

/** After how many days a token ends. */
const ends = { 0: "Never", 1: "In a day", 30: "In a month", 365: "In a year" };

async function add() {
  /** @type {Partial<Token>} */
  let made = {};
  const form = await confirmed({
    title: "New access token",
    fields: html`<label class="field"><span>Name</span><input name="name" required spellcheck="false" autocapitalize="off" placeholder="ana"/>
        <small>The name of a person or a program, without spaces. It appears in the audit log.</small></label>
      <label class="check"><input name="rotate" type="checkbox"/>It replaces a token of the same person or program, and gets its jobs</label>
      <${TaskFields} roles=${[]}/>
      <label class="field"><span>Expires</span><select name="days">${Object.entries(ends).map(([days, text]) => html`<option value=${days}>${text}</option>`)}</select></label>`,
    yes: "Create token",
    done: "made",
    work: async (/** @type {FormData} */ form) => {
      const days = Number(form.get("days"));
      const expires = days ? new Date(Date.now() + days * 86400e3) : undefined;
      made = await post("/v1/tokens", { name: String(form.get("name")).trim(), roles: rolesOf(form), expires, rotate: form.has("rotate") || undefined });
    },
  });
  if (!form) return;
  let forPhone = false;
  const choosePhone = () => {
    forPhone = true;
  };
  await confirmed({
    title: `The access token of ${made.name}`,
    text: `It is shown only now. Programs that ask for a user, too, get ${made.name}.`,
    fields: html`<${Command} text=${made.token}/><p class="asked"><button class="btn" onClick=${choosePhone}>Sign in a phone</button></p>`,
    yes: "Done",
    no: "",
  });
  if (forPhone) await signInPhone(made);
}

/** @param {Token} t */
function takeBack(t) {
  const own = t.name === me.value.name ? " If it is the one that you use now, you are signed out." : "";
  return confirmed({
    title: `Revoke the access token of ${t.name}?`,
    text: `It stops working at once. The jobs stay.${own}`,
    yes: "Revoke it",
    done: "revoked",
    after: `That access token of ${t.name} no longer works.`,
    work: () => remove(`/v1/tokens/${t.id}`),
  });
}

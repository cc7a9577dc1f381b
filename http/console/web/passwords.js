// Access tokens, which the pages call passwords. Where people also have the password of an account, they are printq passwords.

import { confirmed } from "./dialog.js";
import { Command } from "./first-run.js";
import { html } from "./html.js";
import { day } from "./report.js";
import { me, post, remove } from "./server.js";
import { Act, changeRoles, rolesOf, TaskFields, TaskList } from "./tasks.js";
import { compare } from "./words.js";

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

/** @param {{tokens: Token[], noun: string}} props */
export function Passwords({ tokens, noun }) {
  const all = tokens.toSorted((a, b) => compare(a.name, b.name) || a.id - b.id);
  return all.length > 0 && html`<ul class="rows people">${all.map((t) => html`<${Row} key=${t.id} t=${t} noun=${noun}/>`)}</ul>`;
}

/** @param {{t: Token, noun: string}} props */
function Row({ t, noun }) {
  const from = t.by_name || t.by;
  return html`<li><b>${t.name}</b>
    <span><${TaskList} roles=${t.roles}/>
      <span class="note">${`Since ${day(t.made)}${from ? `, from ${from}` : ""}${t.expires ? `. Ends on ${day(t.expires)}` : ""}`}</span></span>
    <span class="acts"><${Act} name="Change" of=${t.name} act=${() => changeRoles(t, (change) => post(`/v1/tokens/${t.id}/roles`, change))}/>
      <${Act} name="Take back" of=${t.name} act=${() => takeBack(t, noun)}/></span></li>`;
}

/** @param {{noun: string}} props */
export const AddPassword = ({ noun }) => html`<button class="btn" type="button" onClick=${() => add(noun)}>Give somebody a ${noun}</button>`;

/** After how many days a password ends. */
const ends = { 0: "Never", 1: "In a day", 30: "In a month", 365: "In a year" };

/** @param {string} noun */
async function add(noun) {
  /** @type {Partial<Token>} */
  let made = {};
  const form = await confirmed({
    title: `Give somebody a ${noun}`,
    fields: html`<label class="field"><span>Name</span><input name="name" required spellcheck="false" autocapitalize="off" placeholder="ana"/>
        <small>Of a person or a program, without spaces. The log names it.</small></label>
      <${TaskFields} roles=${[]}/>
      <label class="field"><span>Ends</span><select name="days">${Object.entries(ends).map(([days, text]) => html`<option value=${days}>${text}</option>`)}</select></label>`,
    yes: "Make the password",
    done: "made",
    work: async (/** @type {FormData} */ form) => {
      const days = Number(form.get("days"));
      const expires = days ? new Date(Date.now() + days * 86400e3) : undefined;
      made = await post("/v1/tokens", { name: String(form.get("name")).trim(), roles: rolesOf(form), expires });
    },
  });
  if (!form) return;
  await confirmed({
    title: `The ${noun} of ${made.name}`,
    text: `It is shown only now. Programs that ask for a user, too, get ${made.name}.`,
    fields: html`<${Command} text=${made.token}/>`,
    yes: "Done",
    no: "",
  });
}

/**
 * @param {Token} t
 * @param {string} noun
 */
function takeBack(t, noun) {
  const own = t.name === me.value.name ? " If it is the one that you use now, you are signed out." : "";
  return confirmed({
    title: `Take back the ${noun} of ${t.name}?`,
    text: `It stops working at once. The jobs stay.${own}`,
    yes: "Take it back",
    done: "taken back",
    after: `That ${noun} of ${t.name} no longer works.`,
    work: () => remove(`/v1/tokens/${t.id}`),
  });
}

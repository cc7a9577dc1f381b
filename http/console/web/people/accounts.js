// The people who have signed in with an account of the site.

import { useState } from "preact/hooks";
import { attempt, confirmed } from "../lib/dialog.js";
import { useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { Icon } from "../lib/icons.js";
import { get, me, post } from "../lib/server.js";
import { Act, TaskList } from "./tasks.js";

/**
 * @typedef {object} Person As /v1/people has it.
 * @property {string} id
 * @property {string} login
 * @property {string} name
 * @property {string[]} groups
 * @property {string[]} roles
 * @property {boolean} [blocked]
 * @property {boolean} [disabled]
 */

/** How many people are listed. The search finds the others. */
const limit = 10;

export function Accounts() {
  const [find, setFind] = useState("");
  const { data, problem } = useFetched(`/v1/people?limit=${limit}${find && `&find=${encodeURIComponent(find)}`}`, get, 5000);
  /** @type {Person[]} */
  const people = data?.people ?? [];
  const none = find ? "No account matches this name." : "Nobody has signed in yet.";
  return html`<section class="section" id="accounts">
    <div class="bar"><h2>Accounts</h2></div>
    <div class="filters" role="search"><span class="find"><${Icon} name="find"/>
      <input type="search" aria-label="Find a person" placeholder="Name or user name" maxlength="200" onInput=${(/** @type {{target: HTMLInputElement}} */ event) => setFind(event.target.value.trim())}/></span></div>
    ${problem && html`<div class="problem"><p><mark>This list may be out of date.</mark> printq does not answer.</p></div>`}
    ${people.length > 0 && html`<ul class="rows people">${people.map((p) => html`<${Row} key=${p.id} p=${p}/>`)}</ul>`}
    <p class="note after" role="status">${data?.more ? "There are more. Type a name to find somebody." : data && people.length === 0 && none}</p>
  </section>`;
}

/** @param {Person} p */
export const nameOf = (p) => p.name || p.login || p.id;

/** @param {{p: Person}} props */
function Row({ p }) {
  const who = p.login && p.login !== p.name ? `${nameOf(p)} (${p.login})` : nameOf(p); // names are not unique
  return html`<li><b>${nameOf(p)}${p.login !== p.name && html` <span class="note">${p.login}</span>`}</b>
    <span>${p.blocked && html`<b class="task">Blocked</b>`}${p.disabled && html`<b class="task">Disabled in the directory</b>`}
      ${!p.blocked && !p.disabled && html`<${TaskList} roles=${p.roles}/>`}
      ${p.groups.length > 0 && html`<span class="note">In ${p.groups.join(", ")}</span>`}</span>
    <span class="acts">${!p.blocked && !p.disabled && html`<${Act} name="Sign out" of=${who} act=${() => signOut(p, who)}/>`}
      <${Act} name=${p.blocked ? "Unblock" : "Block"} of=${who} act=${() => (p.blocked ? unblock : block)(p, who)}/></span></li>`;
}

/** @typedef {(p: Person, who: string) => Promise<unknown>} Action */

/** @param {Person} p */
const pathOf = (p) => `/v1/people/${encodeURIComponent(p.id)}`;

/** @param {Person} p */
const ifOwn = (p) => (p.id === me.value.name ? " This is you." : "");

/** @type {Action} */
const signOut = (p, who) =>
  confirmed({
    title: `Sign out ${who}?`,
    text: `This takes effect immediately, on every computer and phone. They can sign in again.${ifOwn(p)}`,
    yes: "Sign them out",
    done: "signed out",
    after: `${who} is signed out.`,
    work: () => post(`${pathOf(p)}/sign-out`),
  });

/** @type {Action} */
const block = (p, who) =>
  confirmed({
    title: `Block ${who}?`,
    text: `They are signed out at once, and cannot sign in or print until somebody unblocks them. The jobs stay.${ifOwn(p)}`,
    fields: html`<label class="field"><span>Reason</span><input name="why" autocomplete="off"/><small>For the audit log. You can leave it empty.</small></label>`,
    yes: "Block them",
    done: "blocked",
    after: `${who} is blocked.`,
    work: (/** @type {FormData} */ form) => post(`${pathOf(p)}/block`, { why: form.get("why") }),
  });

/** @type {Action} */
const unblock = (p, who) => attempt("unblocked", () => post(`${pathOf(p)}/unblock`), { text: `${who} is no longer blocked.` });

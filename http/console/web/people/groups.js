// The groups of the site's directory that have roles.

import { useEffect, useState } from "preact/hooks";
import { attempt, confirmed, say } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { get, post } from "../lib/server.js";
import { compare, number, sentence } from "../lib/words.js";
import { Act, changeRoles, rolesOf, setRoles, TaskFields, TaskList } from "./tasks.js";

/** @typedef {{name: string, roles: string[]}} Group As /v1/groups has it. */

/** How many groups are listed until the user asks for all. */
const few = 12;

/** @param {Group} g */
const isEveryone = (g) => g.name === "everyone";

/** @param {{groups: Group[]}} props */
export function Groups({ groups }) {
  const [whole, setWhole] = useState(false);
  const all = groups.toSorted((a, b) => Number(isEveryone(b)) - Number(isEveryone(a)) || compare(a.name, b.name));
  return html`<section class="section" id="groups">
    <div class="bar"><h2>Groups</h2></div>
    ${all.length > 0 && html`<ul class="rows people">${(whole ? all : all.slice(0, few)).map((g) => html`<${Row} key=${g.name} g=${g}/>`)}</ul>`}
    <p class="btns asked"><button class=${all.length > 0 ? "btn" : "btn ink"} type="button" onClick=${add}>Add a group</button>
      ${all.length > few && html`<button class="btn" type="button" onClick=${() => setWhole(!whole)}>${whole ? "Show fewer" : `Show all ${number(all.length)}`}</button>`}</p>
  </section>`;
}

/** @type {(group: string) => import("./tasks.js").Grant} */
const grantTo = (group) => (change) => post("/v1/groups/roles", { group, ...change });

/** @param {{g: Group}} props */
const Row = ({ g }) => html`<li><b>${g.name}</b>
  <span><${TaskList} roles=${g.roles}/>${isEveryone(g) && html`<span class="note">Everyone with an account</span>`}</span>
  <span class="acts"><${Act} name="Change" of=${g.name} act=${() => changeRoles(g, grantTo(g.name), true)}/>
    <${Act} name="Remove" of=${g.name} act=${() => removeGroup(g)}/></span></li>`;

/**
 * Searches the directory's groups. The warning says why a role for exactly this name would reach nobody.
 * @param {string} name
 * @returns {Promise<{groups: {name: string}[], warning?: string}>} No groups, if the directory is down.
 */
const search = (name) => get(`/v1/directory/groups?search=${encodeURIComponent(name)}`).catch(() => ({ groups: [] }));

/** How long the name must stay the same before the directory is asked, in milliseconds. */
const pause = 300;

/** The field for a group's name. It suggests the directory's groups, and takes any name. */
function GroupField() {
  const [name, setName] = useState("");
  const [found, setFound] = useState({ groups: [] });
  useEffect(() => {
    let wanted = true;
    const timer = setTimeout(() => search(name).then((result) => wanted && setFound({ ...result, name })), pause);
    return () => {
      wanted = false;
      clearTimeout(timer);
    };
  }, [name]);
  const warning = found.name === name && found.groups.length === 0 && found.warning; // the start of a name is no mistake yet
  return html`<label class="field"><span>Name</span>
    <input name="name" list="directory-groups" required spellcheck=${false} autocapitalize="off" autocomplete="off" placeholder="nurses"
      onInput=${(/** @type {{target: HTMLInputElement}} */ event) => setName(event.target.value.trim())}/>
    <small aria-live="polite">${warning ? html`<mark>${sentence(warning)}</mark>` : "The name in your directory. The group “everyone” includes all accounts."}</small></label>
    <datalist id="directory-groups">${found.groups.map((/** @type {Group} */ g) => html`<option value=${g.name}/>`)}</datalist>`;
}

async function add() {
  const form = await confirmed({
    title: "Add a group",
    fields: html`<${GroupField}/><${TaskFields} roles=${[]}/>`,
    yes: "Add",
    done: "added",
    after: "Added. It applies to the group’s users when they next sign in, or sooner.",
    work: (/** @type {FormData} */ form) => setRoles(grantTo(String(form.get("name"))), [], rolesOf(form)),
  });
  if (!form) return;
  const name = String(form.get("name"));
  const { warning } = await search(name.trim());
  if (warning) say(html`<mark>Added, but it does not apply to anyone yet.</mark> ${sentence(warning)}`);
}

/** @param {Group} g */
async function removeGroup(g) {
  /** @type {Set<string>} */
  const taken = new Set();
  const form = await confirmed({
    title: `Remove ${g.name}?`,
    text: "The people in it, perhaps you too, keep only what their other groups allow. The group stays in your directory.",
    yes: "Remove",
    done: "removed",
    work: async () => {
      /** @type {{groups: Group[]}} */
      const { groups } = await get("/v1/groups"); // the row may lack a role that was just given
      const roles = groups.find(({ name }) => name === g.name)?.roles ?? [];
      for (const role of roles) taken.add(role);
      await setRoles(grantTo(g.name), roles, []);
    },
  });
  if (form) say(`The group ${g.name} is removed.`, ["Undo", () => attempt("added", () => setRoles(grantTo(g.name), [], [...taken]))]);
}

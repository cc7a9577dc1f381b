// What an administrator does with sites: adds them, makes new codes, and removes them.

import { Command } from "../lib/command.js";
import { confirmed } from "../lib/dialog.js";
import { count } from "../lib/english.js";
import { html } from "../lib/html.js";
import { post, remove } from "../lib/server.js";
import { titleOf } from "../lib/watch.js";
import { clock, number } from "../lib/words.js";

/**
 * @typedef {object} Site As /v1/sites has it.
 * @property {string} name
 * @property {string} state
 * @property {string[]} printers
 * @property {string[]} [addresses]
 * @property {string} [code_expires]
 * @property {string} [absent_since]
 * @property {string} [connected_since]
 * @property {string} [from]
 * @property {string} [software]
 * @property {string} [system]
 * @property {string} [refusal]
 */

/** So many printers a confirmation names. */
const named = 20;

/** @param {{known?: string[]}} props */
const Address = ({ known }) => html`<label class="field"><span>Public address (optional)</span>
  <input name="addresses" defaultValue=${known?.join(" ")} spellcheck="false" autocapitalize="off" placeholder="print.example.org:443"/>
  <small>Where the site reaches the servers: a host and port, or a URL. Without it, the site uses the servers’ own addresses.</small></label>`;

/**
 * Asks for a code, and shows the command that uses it. Returns whether one was made.
 * @param {string} path
 * @param {{title: string, text: string, fields?: unknown, known?: string[], yes: string, done: string}} asked
 */
async function makeCode(path, { fields, known, ...asked }) {
  /** @type {{name?: string, code?: string, expires?: string, addresses?: string[]}} */
  let made = {};
  /** @param {FormData} form */
  const work = async (form) => {
    const addresses = `${form.get("addresses")}`.match(/[^\s,]+/g) ?? [];
    made = await post(path, { name: form.get("name")?.toString().trim(), addresses });
  };
  if (!(await confirmed({ ...asked, fields: html`${fields}<${Address} known=${known}/>`, work }))) return false;
  await confirmed({
    title: `Run this at ${made.name}`,
    text: `Use the computer that will run the site agent. The code is shown only now, and works once, until ${clock(made.expires)}.`,
    fields: html`<p><b>Linux:</b> install the printq package first.</p>
      <${Command} text=${`sudo printq site join ${made.code}`}/>
      <p class="after"><b>Windows:</b> open Command Prompt or PowerShell as an administrator, in the folder with printq.exe.</p>
      <${Command} text=${`.\\printq.exe site join ${made.code}`}/>
      <p class="note after">It connects to ${made.addresses?.join(", ")}.</p>`,
    yes: "Done",
    no: "",
  });
  return true;
}

export async function addSite() {
  const added = await makeCode("/v1/sites", {
    title: "Add a site",
    text: "An agent at the site connects its printers to the servers. Nothing prints there while the internet connection is down.",
    fields: html`<label class="field"><span>Name</span><input name="name" required spellcheck="false" autocapitalize="off" placeholder="shop-17"/>
      <small>Lower-case letters, digits and hyphens.</small></label>`,
    yes: "Add",
    done: "added",
  });
  if (added) location.hash = "#/sites";
}

/** @param {Site} site */
export function renewSite({ name, state, addresses }) {
  const texts = new Map([
    ["invited", "The earlier code stops working."],
    ["cloned", "Use it on the one computer that belongs there. The copy stays refused."],
  ]);
  return makeCode(`/v1/sites/${name}/renew`, {
    title: `A new code for ${name}`,
    text: texts.get(state) ?? "For a new computer, or one whose disk was wiped. The old one works until the code is used.",
    known: addresses,
    yes: "Create code",
    done: "made",
  });
}

/** @param {Site} site */
export function removeSite({ name, printers }) {
  const titles = printers.slice(0, named).map(titleOf).join("; ");
  const more = printers.length > named ? `; and ${number(printers.length - named)} more` : "";
  const left = printers.length > 0 ? `${count(printers.length, "printer")} will stop printing: ${titles}${more}. Jobs stay, and wait.` : "It has no printers.";
  return confirmed({
    title: `Remove ${name}?`,
    text: `It is cut off at once. ${left}`,
    yes: "Remove",
    done: "removed",
    after: `${name} is removed.`,
    work: () => remove(`/v1/sites/${name}`),
  });
}

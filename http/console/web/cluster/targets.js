// Notifications: the people and programs that are told what happens.

import { useEffect } from "preact/hooks";
import { Command } from "../lib/command.js";
import { attempt, confirmed, say } from "../lib/dialog.js";
import { useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { get, Problem, post, remove } from "../lib/server.js";
import { titleOf } from "../lib/watch.js";
import { clock, sentence } from "../lib/words.js";

/**
 * @typedef {object} Target As /v1/targets has it.
 * @property {string} name
 * @property {"webhook" | "mail"} kind
 * @property {"slack"} [format]
 * @property {string} address
 * @property {string[]} printers
 * @property {string[]} [to]
 * @property {boolean} [supplies]
 * @property {string} [failing_since]
 * @property {string} [failure]
 * @property {string} [secret]
 */

export function Targets() {
  const { data, reload } = useFetched("/v1/targets", get, 5000);
  useEffect(() => {
    const timer = setInterval(reload, 5000); // the stream does not tell how deliveries go
    return () => clearInterval(timer);
  }, []);
  if (!data) return null;
  /** @type {Target[]} */
  const all = data.targets;
  return html`<section class="section" id="notifications">
    <div class="bar"><h2>Notifications</h2></div>
    ${
      all.length > 0
        ? html`<ul class="rows people">${all.map((t) => html`<${Row} key=${t.name} t=${t}/>`)}</ul>`
        : html`<p>Nobody is notified when a printer stops or a job is in doubt.</p>`
    }
    <p class="btns asked"><button class="btn" type="button" onClick=${addMail}>Add email recipients</button>
      <button class="btn" type="button" onClick=${addWebhook}>Add a webhook</button></p>
  </section>`;
}

/** @param {{t: Target}} props */
function Row({ t }) {
  const printers = t.printers.length > 0 ? t.printers.map(titleOf).join(", ") : "all printers";
  return html`<li><b>${t.name}</b>
    <span><span class="task">${t.kind === "mail" ? `Mail to ${t.to?.join(", ")}` : `${t.format === "slack" ? "Chat" : "Webhook"} at ${t.address}`}</span>
      ${t.failure && html`<span class="task"><mark>Not reached since ${clock(t.failing_since)}.</mark> ${sentence(t.failure)}</span>`}
      <span class="note">About ${printers}${t.supplies && ", also when supplies run low"}</span></span>
    <span class="acts"><button class="word" type="button" aria-label=${`Test: ${t.name}`} onClick=${() => test(t)}>Test</button>
      <button class="word" type="button" aria-label=${`Remove: ${t.name}`} onClick=${() => removeTarget(t)}>Remove</button></span></li>`;
}

/** @param {{label: string, name: string, hint: string, example?: string, optional?: boolean}} props */
const Field = ({ label, name, hint, example, optional }) => html`<label class="field"><span>${label}</span>
  <input name=${name} required=${!optional} placeholder=${example} spellcheck="false" autocapitalize="off" autocomplete="off"/><small>${hint}</small></label>`;

const Name = () => html`<${Field} label="Name" name="name" hint="Without spaces. It appears in the audit log."/>`;

const Printers = () =>
  html`<${Field} label="Printers" name="printers" optional hint="Comma-separated names, or a prefix such as ward3-*. Leave it empty for all printers."/>`;

/** @type {(form: FormData, name: string) => string} */
const textOf = (form, name) => String(form.get(name)).trim();

/** @type {(form: FormData, name: string) => string[]} */
const listOf = (form, name) =>
  textOf(form, name)
    .split(/[\s,;]+/)
    .filter(Boolean);

/** @param {FormData} form */
const targetOf = (form) => ({ name: textOf(form, "name"), url: textOf(form, "url"), printers: listOf(form, "printers") });

function addMail() {
  return confirmed({
    title: "Add email recipients",
    text: "They are notified once of a job in doubt, a stopped printer, a lost server and an old backup, and again when it is over.",
    fields: html`<${Name}/>
      <${Field} label="To" name="to" example="helpdesk@example.org" hint="Comma-separated addresses."/>
      <${Field} label="From" name="from" example="printq@example.org" hint="An address that the mail server accepts."/>
      <${Field} label="Mail server" name="url" example="smtp://mail.example.org" hint="Begins with smtp:// or smtps://."/>
      <${Printers}/>
      <div class="field"><label class="check"><input type="checkbox" name="job_names"/>Include the names of jobs</label></div>
      <div class="field"><label class="check"><input type="checkbox" name="supplies"/>Also tell them when toner or other supplies run low</label></div>`,
    yes: "Add",
    done: "added",
    after: "Added. Press Test to see that mail arrives.",
    work: (/** @type {FormData} */ form) =>
      post("/v1/targets", {
        ...targetOf(form),
        from: textOf(form, "from"),
        to: listOf(form, "to"),
        job_names: form.has("job_names"),
        supplies: form.has("supplies"),
      }),
  });
}

async function addWebhook() {
  /** @type {Partial<Target>} */
  let added = {};
  const form = await confirmed({
    title: "Add a webhook",
    text: "A program or a chat is notified when a job ends, fails or is in doubt.",
    fields: html`<${Name}/><${Field} label="URL" name="url" example="https://example.org/printq" hint="Only its host is shown again."/>
      <label class="field"><span>Format</span><select name="format">
        <option value="">Signed JSON event</option><option value="slack">Slack or Mattermost message</option></select></label>
      <${Printers}/>`,
    yes: "Add",
    done: "added",
    work: async (/** @type {FormData} */ form) => {
      added = await post("/v1/targets", { ...targetOf(form), format: textOf(form, "format") || undefined });
    },
  });
  if (!form) return;
  if (!added.secret) return say("Added. Press Test to see that a message arrives.");
  await confirmed({
    title: `The secret of ${added.name}`,
    text: "It is shown only now. The program needs it to verify that an event comes from here.",
    fields: html`<${Command} text=${added.secret}/>`,
    yes: "Done",
    no: "",
  });
}

/** @param {Target} t */
const pathOf = (t) => `/v1/targets/${encodeURIComponent(t.name)}`;

/** @param {Target} t */
function test(t) {
  const send = async () => {
    const result = await post(`${pathOf(t)}/test`, {}, { slow: true });
    if (!result.delivered) throw new Problem({ outcome: "none", detail: result.failure });
  };
  return attempt("delivered", send, { text: `A test message has reached ${t.name}.` });
}

/** @param {Target} t */
function removeTarget(t) {
  return confirmed({
    title: `Remove ${t.name}?`,
    text: "It gets no more notifications, including those that are still pending.",
    yes: "Remove",
    done: "removed",
    after: `${t.name} is no longer notified.`,
    work: () => remove(pathOf(t)),
  });
}

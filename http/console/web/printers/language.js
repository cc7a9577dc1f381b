// Asks which language a printer speaks, if it does not tell.

import { postForJobs } from "../jobs/jobs-together.js";
import { attempt, confirmed } from "../lib/dialog.js";
import { getAllJobs } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { get, may, owns } from "../lib/server.js";
import { titleOf } from "../lib/watch.js";
import { placeOf } from "./devices.js";
import { languages } from "./printer-languages.js";
import { saveSettings } from "./save.js";

/** The reason of jobs that are held for it. */
export const unknownLanguage = "language-unknown";

/** @typedef {{status: {uri: string, class?: string, formats?: string[]}[]}} Printer */

/**
 * The URIs of the devices that have answered without naming a language, and that can be given one.
 * @param {Printer} printer
 */
export const withoutLanguage = (printer) =>
  printer.status.filter((d) => d.class && !d.formats && /^(socket|file):(?!.*[?&]speaks=)/.test(d.uri)).map((d) => d.uri);

/**
 * The jobs that are held for the language and that the user may release.
 * @param {string} name
 */
async function heldAt(name) {
  /** @type {{jobs: {id: number}[]}} */
  const { jobs } = await getAllJobs(`/v1/jobs?printer=${encodeURIComponent(name)}&state=held&reason=${unknownLanguage}`);
  return jobs.filter((job) => may("operate", name) || (owns(job) && may("submit")));
}

/** @param {string} name */
export async function askLanguage(name) {
  const printer = await get(`/v1/printers/${encodeURIComponent(name)}`);
  const uris = withoutLanguage(printer);
  /** @param {string} uri */
  const field = (uri) => html`<label class="field"><span>${uris.length > 1 ? placeOf(uri) : "Language"}</span><select name=${uri} required>
    <option value="">Choose one</option>${languages.map((l) => html`<option value=${l.keyword}>${l.title}${l.hint && `: ${l.hint}`}</option>`)}</select></label>`;
  /** @param {FormData} form */
  const work = async (form) => {
    const changes = uris.map((uri) => [uri, { language: form.get(uri) }]);
    if (uris.length) await saveSettings(printer, { device_settings: Object.fromEntries(changes) });
    const held = await heldAt(name);
    const refused = held.length > 0 && (await postForJobs("release", held)).find((result) => result.problem);
    if (refused) throw refused.problem;
  };
  await confirmed({
    language: "en",
    title: `Printer language of ${titleOf(name)}`,
    text: uris.length
      ? "See the printer’s manual or configuration page. The wrong choice gives garbled output."
      : "Somebody has answered already, or it has a print agent. Then add speaks= to the agent’s --device first.",
    fields: uris.map(field),
    yes: uris.length ? "Save" : "Try again",
    done: "saved",
    after: may("operate", name)
      ? "The jobs that were held for the language are released."
      : "Saved. Held jobs of other people print when they or an operator release them.",
    work,
  });
}

/**
 * The way to answer, or whom to ask.
 * @param {{printer: string}} props
 */
export const AskLanguage = ({ printer }) =>
  may("admin", printer)
    ? html`<button class="btn" type="button" onClick=${() => attempt("saved", () => askLanguage(printer))}>${t("printer.chooseLanguage")}</button>`
    : t("print.askLanguage");

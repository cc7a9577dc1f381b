// The board's list of paused printers.

import { resume } from "../jobs/actions.js";
import { useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { may } from "../lib/server.js";
import { titleOf } from "../lib/watch.js";
import { jobName, printerName } from "../lib/words.js";
import { pauseSentence } from "../printers/pause.js";
import { waitingAt } from "./triage.js";

/** @typedef {Record<string, any>} Printer */

/** So many printers are listed, and so many of them name their jobs, which takes a request for each. */
const [most, withNames] = [30, 5];

/** @param {{printers: Printer[], wall: boolean}} props A wall display has no button. */
export function Paused({ printers, wall }) {
  if (!printers.length) return null;
  const listed = printers.toSorted((a, b) => waitingAt(b) - waitingAt(a)).slice(0, most);
  return html`<section class="section"><div class="bar"><h2>${t("printer.paused")}</h2><span class="note">${t("board.printers", { n: printers.length })}</span></div>
    <ul class="rows">${listed.map((p, i) => html`<${Row} key=${p.name} p=${p} named=${i < withNames} wall=${wall}/>`)}</ul>
    ${printers.length > most && html`<p class="note after">${t("board.more", { n: printers.length - most })}</p>`}</section>`;
}

/** @param {{p: Printer, named: boolean, wall: boolean}} props */
function Row({ p, named, wall }) {
  const waiting = waitingAt(p);
  const { data } = useFetched(named && waiting ? `/v1/jobs?printer=${encodeURIComponent(p.name)}&state=pending&limit=3` : null, undefined, 3000);
  /** @type {string[]} */
  const names = data?.jobs.toReversed().map(jobName) ?? [];
  const resumes = p.paused && may("operate", p.name);
  const advice = !p.paused ? t("pause.elsewhere", { printer: titleOf(p.paused_by) }) : !resumes && t("pause.ask");
  const listed = waiting > names.length ? t("pause.more", { names: names.join(", ") }) : names.join(", ");
  return html`<li><b><a href=${`#/printers/${p.name}`}>${printerName(p)}</a></b>
    <span>${waiting ? html`<mark>${t(names.length ? "pause.named" : "pause.waiting", { n: waiting })}</mark>\u00a0 ${names.length > 0 && listed}` : t("pause.none")}
      <span class="note">${pauseSentence(p)} ${advice}</span></span>
    ${resumes && !wall && html`<button class="btn" type="button" aria-label=${t("pause.resumeOne", { printer: printerName(p) })} onClick=${() => resume(p)}>${t("pause.resume")}</button>`}</li>`;
}

// The board's list of paused printers.

import { resume } from "./actions.js";
import { useFetched } from "./fetched.js";
import { html } from "./html.js";
import { pauseSentence } from "./pause.js";
import { may } from "./server.js";
import { waitingAt } from "./triage.js";
import { titleOf } from "./watch.js";
import { count, jobName, number, plural, printerName } from "./words.js";

/** @typedef {Record<string, any>} Printer */

/** So many printers are listed, and so many of them name their jobs, which takes a request for each. */
const [most, withNames] = [30, 5];

/** @param {{printers: Printer[], wall: boolean}} props A wall display has no button. */
export function Paused({ printers, wall }) {
  if (!printers.length) return null;
  const listed = printers.toSorted((a, b) => waitingAt(b) - waitingAt(a)).slice(0, most);
  return html`<section class="section"><div class="bar"><h2>Paused</h2><span class="note">${number(printers.length)} ${plural(printers.length, "printer")}</span></div>
    <ul class="rows">${listed.map((p, i) => html`<${Row} key=${p.name} p=${p} named=${i < withNames} wall=${wall}/>`)}</ul>
    ${printers.length > most && html`<p class="note after">And ${number(printers.length - most)} more. Find them by name or location.</p>`}</section>`;
}

/** @param {{p: Printer, named: boolean, wall: boolean}} props */
function Row({ p, named, wall }) {
  const waiting = waitingAt(p);
  const { data } = useFetched(named && waiting ? `/v1/jobs?printer=${encodeURIComponent(p.name)}&state=pending&limit=3` : null, undefined, 3000);
  /** @type {string[]} */
  const names = data?.jobs.toReversed().map(jobName) ?? [];
  const resumes = p.paused && may("operate", p.name);
  const advice = !p.paused ? `Its jobs come out at ${titleOf(p.paused_by)}, which is paused.` : !resumes && "An operator can resume it.";
  return html`<li><b><a href=${`#/printers/${p.name}`}>${printerName(p)}</a></b>
    <span>${waiting ? html`<mark>${count(waiting, "job")} ${waiting === 1 ? "waits" : "wait"}${names.length > 0 && ":"}</mark>\u00a0 ${names.join(", ")}${names.length > 0 && waiting > names.length && ", and more"}` : "No job waits"}
      <span class="note">${pauseSentence(p)} ${advice}</span></span>
    ${resumes && !wall && html`<button class="btn" type="button" aria-label=${`Resume ${printerName(p)}`} onClick=${() => resume(p)}>Resume</button>`}</li>`;
}

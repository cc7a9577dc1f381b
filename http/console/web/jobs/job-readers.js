// Who else has had a job's document.

import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { personOf } from "../lib/sender.js";
import { clock } from "../lib/words.js";
import { isReading, withoutAutomaticReason } from "./story.js";

/** @typedef {import("../audit/lines.js").Line} Line */

/** @type {(kind: string, values?: object) => string} */
const says = (kind, values) => t("job.page", { kind, ...values });

/**
 * Lists each reader with the last time. It says "nobody" only if the log has all of the job.
 * @param {{job: {id: number}, log: {lines: Line[]}}} props
 */
export function Readers({ job, log }) {
  const readings = new Map(log.lines.filter((line) => isReading(job, line)).map((line) => [`${line.type} ${line.by}`, withoutAutomaticReason(line)]));
  const whole = log.lines.some((line) => line.job === job.id && ["submit", "create", "reprint", "part"].includes(line.type));
  return html`<h2>${t("job.fact", { kind: "access" })}</h2>
    <ul class="devices" id="readers">${[...readings].map(
      ([key, line]) => html`<li key=${key}><b>${personOf(line)}</b>
        <span class="note">${says(line.type === "reprint" ? "reprinted" : "read", { time: clock(line.time) })}${line.why && says("why", { why: line.why })}</span></li>`,
    )}
      ${whole ? readings.size === 0 && html`<li>${says("unread")}</li>` : html`<li>${says("partlyKnown")}</li>`}</ul>`;
}

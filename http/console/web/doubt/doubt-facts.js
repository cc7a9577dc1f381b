// What every question about a doubt says: which printer to go to, and which job to look for.

import { useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { printers } from "../lib/watch.js";
import { clock, jobName, nameBesidePlace } from "../lib/words.js";
import { placeAndSite } from "../printers/devices.js";

/** @typedef {Record<string, any>} Job */

/**
 * Names the printer that last had a job, and in a pool its device.
 * @param {{job: Job}} props
 */
export function GoTo({ job }) {
  const name = job.prints_at ?? job.printer;
  const p = printers.value.get(name);
  const { data } = useFetched(p ? `/v1/printers/${encodeURIComponent(name)}` : null, undefined, 10_000);
  /** @type {{id: number, uri: string, model?: string}[]} */
  const devices = data?.status ?? [];
  const device = devices.length > 1 && devices.find((d) => d.id === job.attempts?.at(-1)?.device);
  // Queues of one print server share its address.
  const shared = device && devices.some((d) => d !== device && placeAndSite(d.uri) === placeAndSite(device.uri));
  const address = device && (shared ? device.uri : placeAndSite(device.uri));
  return html`${t("doubt.go", { kind: p?.location && !nameBesidePlace(p).endsWith(p.location) && "located", printer: nameBesidePlace(p) || name, location: p?.location })}
    ${device && html` ${t("doubt.device", { device: device.model ? `${address} (${device.model})` : address })}`}`;
}

/**
 * A job's key, or else "Job 12". It is empty if the job's name already says that.
 * @param {Job} job
 */
const keyOrNumber = (job) => (job.key ? job.key !== job.name && job.key : job.name && jobName({ id: job.id })) || "";

/**
 * "Wristband (order-1042)"
 * @param {Job} job
 */
export const distinctName = (job) => (keyOrNumber(job) ? `${jobName(job)} (${keyOrNumber(job)})` : jobName(job));

/**
 * "order-1042, 14:06:31": what tells apart jobs with the same name, or with none.
 * @param {Job} job
 */
export const keyAndTime = (job) => [keyOrNumber(job), clock(job.submitted.time, true)].filter(Boolean).join(", ");

/**
 * Warns that the answer releases jobs that somebody has put on hold.
 * @param {{jobs: Job[]}} props
 */
export function EndsHold({ jobs }) {
  const held = jobs.filter((job) => job.in_doubt.ends_hold);
  return held.length > 0 && html`<p><b>${t("doubt.endsHold", { jobs: held.map(distinctName).join(", ") })}</b></p>`;
}

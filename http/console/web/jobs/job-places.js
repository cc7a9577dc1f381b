// Where a job came from, and where it came out.

import { useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { printers } from "../lib/watch.js";
import { placeAndSite } from "../printers/devices.js";

/** @typedef {Record<string, any>} Job */
/** @typedef {Record<string, any>} Line */

/**
 * Rows of a list of facts: the address of the computer that sent the job, and the devices that it was sent to.
 * @param {{job: Job, lines?: Line[]}} props
 */
export function Places({ job, lines = [] }) {
  const at = job.prints_at ?? job.printer;
  const own = lines.filter((line) => line.job === job.id);
  const ids = new Set([...(job.attempts ?? []), ...own.filter((line) => line.type === "start")].map((attempt) => attempt.device));
  /** @type {{data?: {status: {id: number, uri: string}[]}}} */
  const { data } = useFetched(ids.size > 0 && printers.value.has(at) ? `/v1/printers/${encodeURIComponent(at)}` : null, undefined, 10_000);
  const devices = data?.status.filter((d) => ids.has(d.id)).map((d) => placeAndSite(d.uri)) ?? [];
  const address = own.find((line) => ["submit", "create", "reprint"].includes(line.type))?.from;
  return html`${address && html`<div><dt>${t("job.fact", { kind: "address" })}</dt><dd>${address}</dd></div>`}
    ${devices.length > 0 && html`<div><dt>${t("job.devices", { n: devices.length })}</dt><dd>${devices.join(", ")}</dd></div>`}`;
}

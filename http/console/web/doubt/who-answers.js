// Whom to ask when a printer waits for somebody else's job.

import { useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { mayAnswer } from "../lib/server.js";

/**
 * Says who can answer if that job is in doubt, and adds the printer's message, in which a site names its help desk.
 * @param {{job?: number, printer: string}} props The job that is waited for, if any, and the printer at which the user waits.
 */
export function WhoAnswers({ job: id, printer }) {
  const { data: job } = useFetched(id ? `/v1/jobs/${id}` : null);
  const { data: settings } = useFetched(id ? `/v1/printers/${encodeURIComponent(printer)}` : null);
  if (!job) return null;
  const inDoubt = job.reason === "in-doubt";
  if (inDoubt && mayAnswer(job)) return html`<a href=${`#/doubt/${job.id}`}>${t("doubt.youCanAnswer")}</a>`;
  return html`${inDoubt && t("doubt.whoAnswers")} ${settings?.operator_message && html`<b>${settings.operator_message}</b>`}`;
}

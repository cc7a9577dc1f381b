// The dialogs in which an administrator creates the QR code that signs a phone in.

import { useEffect, useState } from "preact/hooks";
import { latest } from "../lib/clock.js";
import { confirmed } from "../lib/dialog.js";
import { kept } from "../lib/frame.js";
import { html } from "../lib/html.js";
import { day } from "../lib/report.js";
import { onLoopback, post } from "../lib/server.js";
import { clock } from "../lib/words.js";
import { checkCode, isRefused } from "./phone.js";
import { QRCode } from "./qr-code.js";

/** @typedef {{expires: string, session_ends: string, url: string, modules: string[], warnings?: {code: string, message: string}[]}} SignInCode */

const durations = { "12h": "12 hours", "1d": "1 day", "7d": "7 days", "30d": "30 days", "90d": "90 days" };

/** @type {Record<string, string>} */
const sentences = {
  "token-expires": "The phone will be signed out early, when the access token expires.",
  loopback: "Phones cannot open this address. Create a new code with the server’s address on the network.",
  "code-used": "A phone has signed in with this code. If it was not the right phone, revoke the access token.",
  "code-expired": "This code has expired. Close this dialog, and create a new code.",
  "code-unknown": "This code no longer works. The access token may have been revoked.",
};

/** @param {{id?: number, name?: string}} token */
export async function signInPhone({ id, name }) {
  /** @type {SignInCode | undefined} */
  let made;
  await confirmed({
    title: `Sign in a phone as ${name}`,
    text: "The phone gets the permissions of this access token. Revoking the token signs the phone out.",
    fields: html`<label class="field"><span>Stay signed in for</span><select name="lasts">
        ${Object.entries(durations).map(([value, text]) => html`<option value=${value} selected=${value === "30d"}>${text}</option>`)}</select></label>
      <label class="field"><span>Address that phones use</span>
        <input name="server" inputmode="url" autocapitalize="none" spellcheck=${false} defaultValue=${kept("sign") || (onLoopback ? "" : location.origin)}/>
        <small>Leave it empty to use a server’s own address.</small></label>`,
    yes: "Show QR code",
    done: "made",
    work: async (/** @type {FormData} */ form) => {
      const typed = String(form.get("server")).trim();
      const server = !typed || typed.includes("//") ? typed : `${location.protocol}//${typed}`;
      made = await post(`/v1/tokens/${id}/codes`, { lasts: form.get("lasts"), server });
    },
  });
  if (made) await confirmed({ title: `Sign in a phone as ${name}`, fields: html`<${Code} ...${made}/>`, yes: "Done", no: "" });
}

/** @param {SignInCode} props */
function Code({ url, modules, expires, session_ends: ends, warnings = [] }) {
  const [over, setOver] = useState("");
  useEffect(() => {
    if (over) return;
    const look = () => {
      if (latest() >= Date.parse(expires)) return setOver("code-expired");
      checkCode(url.split("code=")[1]).catch((problem) => isRefused(problem) && setOver(problem.code));
    };
    const timer = setInterval(look, 2000);
    return () => clearInterval(timer);
  }, [over]);
  const advice = `Scan this code with the phone’s camera before ${clock(expires)}. It works once, and opens ${new URL(url).host}. The phone stays signed in until ${day(ends)}.`;
  return html`<div class="phone-code"><p role="status">${sentences[over] ?? advice}</p>
    ${!over && warnings.map(({ code, message }) => html`<p><mark>${sentences[code] ?? message}</mark></p>`)}
    ${!over && html`<${QRCode} modules=${modules} label="QR code that signs a phone in"/>`}</div>`;
}

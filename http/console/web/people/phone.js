// The page that a phone opens from an administrator's QR code. Only a tap uses the code up, so a link preview cannot.

import { useEffect, useState } from "preact/hooks";
import { confirmed } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { pageLanguage, readerLanguage, t } from "../lib/messages.js";
import { call, me, newKey, session } from "../lib/server.js";
import { signInCode, signInWith, signOut } from "../lib/session.js";
import { isolate } from "../lib/text.js";

/** @typedef {{code?: string}} Failure */

/** A retry with the same nonce gets the same session. */
const nonce = `${newKey()}-${newKey()}`;

/** @param {string} code */
const requestFor = (code) => ({ body: JSON.stringify({ code, nonce }), pass: "", change: false });

/**
 * Returns what a code stands for, without using it.
 * @param {string} code
 */
export const checkCode = (code) => call("POST", "/v1/sign-in/code/check", requestFor(code));

/** @param {Failure | null} failure */
export const isRefused = (failure) => Boolean(failure?.code?.startsWith("code-"));

/** Takes the code out of the browser's history. @param {Event} [event] */
function goOn(event) {
  event?.preventDefault();
  location.replace("#/");
}

/** A new code starts afresh. So does a new user, because the requests of the last user never return. */
export const Phone = () => html`<${Offer} key=${`${signInCode.value} ${me.value.name}`} code=${signInCode.value}/>`;

/** @param {{code: string}} props */
function Offer({ code }) {
  const [offer, setOffer] = useState(null);
  const [failure, setFailure] = useState(code ? null : { code: "code-missing" });
  const [busy, setBusy] = useState(false);
  const check = () => checkCode(code).then(setOffer);
  const signIn = async () => {
    await signInWith("/v1/sign-in/code", requestFor(code));
    goOn();
  };
  /** @param {() => Promise<void>} step */
  const run = async (step) => {
    setBusy(true);
    setFailure(null);
    await step().catch(setFailure);
    setBusy(false);
  };
  useEffect(() => {
    if (code) run(check);
  }, []);
  /** @param {SubmitEvent} event */
  const submit = (event) => {
    event.preventDefault();
    if (!busy) run(offer ? signIn : check);
  };
  const usable = !isRefused(failure);
  const present = me.value.name && isolate(me.value.full_name || me.value.name);
  const date = offer && new Date(offer.session_ends).toLocaleString(pageLanguage(), { dateStyle: "long", timeStyle: "short" });
  return html`<main class="door" id="main">
    <div class="press"><form class="phone" onSubmit=${submit}><h1>printq</h1>
      <p role="status" hidden=${!usable || !(offer || busy)}>${offer ? t("phone.offer", { name: isolate(offer.name), date }) : t("phone.checking")}</p>
      ${present && (offer || !usable) && html`<p>${t(usable ? "phone.replaces" : "phone.stays", { name: present })}</p>`}
      ${failure && html`<p role="alert">${t("phone.failure", { kind: failure.code })}</p>`}
      ${usable && (offer || failure) && html`<button class="btn tall ink" aria-disabled=${busy}>${t(busy ? "signIn.busy" : offer ? "frame.signIn" : "phone.retry")}</button>`}
      ${usable && offer && html`<p class="note">${t("phone.camera")}</p>`}
    </form></div>
    <p class="under"><a class="btn bare" href="#/" onClick=${goOn}>${t("phone.leave")}</a></p>
  </main>`;
}

/** Signs out. A phone that a code has signed in asks first, because its user cannot sign in again. */
export async function leave() {
  const [title, text] = ["title", "text"].map((kind) => t("frame.leave", { kind }));
  if (!session.value?.from_code || (await confirmed({ title, text, yes: t("frame.signOut"), no: t("frame.stay"), language: readerLanguage() }))) signOut();
}

// Keeps a session alive while a person uses it, warns before it ends, and ends it on time.

import { signal } from "@preact/signals";
import { latest } from "./clock.js";
import { html } from "./html.js";
import { readerLanguage, t } from "./messages.js";
import { session, uploadProgress } from "./server.js";
import { askAgain, ending, endOf, leave, renew, whyOver } from "./session.js";
import { afterVisit, lookForSignOut } from "./visit.js";

/** Why the session will end soon: "idle" or "time"; "": it will not. */
const soon = signal("");

/** How long before the end the page warns, and gets a new pass, in milliseconds. */
const warning = 60_000;
const spare = 5 * 60_000;

/** In milliseconds; 0: there is no idle timeout. */
const idleTime = () => (session.value?.idle_seconds ?? 0) * 1000;

let renewing = false;
afterVisit(() => {
  renewing = false;
  soon.value = "";
});

/** @param {boolean} active */
function keepAlive(active) {
  if (renewing || ending.value) return;
  renewing = true;
  const done = () => {
    renewing = false;
  };
  renew(active).then(done, () => setTimeout(done, 2000));
}

/** Does what is due. It goes by the clock, because timers stand still while a computer sleeps. */
function tick() {
  lookForSignOut();
  /** @type {import("./session.js").Session | null} */
  const s = session.value;
  if (!s || ending.value) return;
  const [end, why] = endOf(s);
  const left = end - latest();
  soon.value = left < Math.min(warning, why === "idle" ? idleTime() / 2 : warning) ? why : "";
  const expires = Date.parse(s.pass_expires);
  if (left <= 0) {
    leave(whyOver(s));
    askAgain();
  } else if (expires < end - 1000 && expires - latest() < spare) keepAlive(false);
}

setInterval(tick, 1000);
document.addEventListener("visibilitychange", tick);
session.subscribe(() => queueMicrotask(tick));

/** Puts off the idle timeout, but only once in a tenth of the idle time. */
function putOff() {
  if (!idleTime()) return;
  const [end, why] = endOf(session.value);
  if (why === "idle" && end - latest() < idleTime() * 0.9) keepAlive(true);
}

/**
 * Scripts and the page's own requests are no activity.
 * @param {Event} event
 */
function onActivity(event) {
  tick(); // whoever wakes the computer must not revive the last user's session
  if (!event.isTrusted) return;
  // If the warning went before the finger is lifted, the tap would press what lies below it.
  if (event.type === "pointerdown" && event.target instanceof Element && event.target.closest(".expiry")) return;
  putOff();
}

// Whoever waits for an upload is not idle.
uploadProgress.subscribe(() =>
  queueMicrotask(() => {
    tick();
    putOff();
  }),
);

for (const type of ["pointerdown", "click", "keydown", "wheel", "drop"]) addEventListener(type, onActivity, { capture: true, passive: true });

/** As a popover, the warning is in front of an open dialog. */
const show = (/** @type {HTMLElement | null} */ element) => queueMicrotask(() => element?.isConnected && element.showPopover?.());

export function Expiry() {
  if (!soon.value) return null;
  return html`<div class="expiry" lang=${readerLanguage()} popover="manual" role="alert" ref=${show}>${
    soon.value === "idle"
      ? html`<p>${t("frame.idleSoon")}</p><button class="btn" type="button">${t("frame.stay")}</button>`
      : html`<p>${t("frame.endsSoon")}</p>`
  }</div>`;
}

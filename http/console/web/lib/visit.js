// What belongs to one user of a shared computer. When the user's visit ends, all of it is forgotten.

/** @type {(() => void)[]} */
const forgetters = [];
let visit = new AbortController();

/** Returns the signal that aborts the requests of the present user. */
export const thisVisit = () => visit.signal;

/**
 * Registers what forgets something of a user's. Every module needs one that keeps such things outside a component.
 * @param {() => void} forget
 */
export function afterVisit(forget) {
  forgetters.push(forget);
}

export function endVisit() {
  const ended = visit;
  visit = new AbortController();
  ended.abort();
  for (const forget of forgetters) forget();
}

const year = 365 * 24 * 60 * 60;

/** @param {string} name */
const readCookie = (name) => document.cookie.match(`(?:^|; )${name}=([^;]*)`)?.[1] ?? "";

/**
 * @param {string} name
 * @param {string} value "" removes the cookie.
 */
function writeCookie(name, value) {
  // biome-ignore lint/suspicious/noDocumentCookie: the Cookie Store API needs TLS, and is not done before the page closes.
  document.cookie = `${name}=${value}; path=/console/; samesite=strict; max-age=${value ? year : 0}`;
}

// Only its own server can remove the session's cookie, and that server may be down. So a second cookie, which pages can write,
// marks the session as abandoned. It has the same host, and outlasts the page and the browser.
const abandonedCookie = "printq-abandoned";

/** Whether the browser may still have the cookie of somebody who has signed out. */
export const isAbandoned = () => readCookie(abandonedCookie) !== "";

export const clearAbandoned = () => writeCookie(abandonedCookie, "");

// Tabs at different ports of one host share the session's cookie, but no channel. They learn of a sign-out from a third cookie,
// which has its time. That one is never removed, so a tab that has slept still finds it, and only a change of it counts, so it
// does not end the next user's session.
const signOutCookie = "printq-signed-out";
let lastSignOut = readCookie(signOutCookie);

/** Leaves word of a sign-out for the other tabs, and for pages that are opened later. */
export function markSignOut() {
  lastSignOut = String(Date.now());
  writeCookie(abandonedCookie, "1");
  writeCookie(signOutCookie, lastSignOut);
}

/** Dispatches "sign-out" when this tab notices that somebody has signed out in another one. */
export const otherTabs = new EventTarget();

/** Returns how long ago the last sign-out was, in milliseconds. */
export const sinceSignOut = () => Math.max(0, Date.now() - Number(lastSignOut));

export function lookForSignOut() {
  const time = readCookie(signOutCookie);
  if (!time || time === lastSignOut) return;
  lastSignOut = time;
  otherTabs.dispatchEvent(new Event("sign-out"));
}

// Who is signed in. The tabs of a browser share one session, and end it together.

import { batch, signal } from "@preact/signals";
import { latest, sleep } from "./clock.js";
import { ask, call, changes, goHome, goOn, me, refusals, server, servers, session, underWay } from "./server.js";
import { afterVisit, clearAbandoned, endVisit, isAbandoned, markSignOut, otherTabs, sinceSignOut, thisVisit } from "./visit.js";

/**
 * @typedef {object} Session As /v1/session has it.
 * @property {{name: string}} who
 * @property {string} pass
 * @property {string} pass_expires
 * @property {string} ends
 * @property {string} [id]
 * @property {number} [idle_seconds]
 * @property {string} [idle_ends]
 * @property {boolean} [from_code]
 */

/**
 * @typedef {object} Ending
 * @property {"signing-out" | "unconfirmed" | "signed-out" | "idle" | "unrenewed" | "time" | "ended"} why
 * @property {number} [idle] The idle time, in seconds.
 * @property {boolean} [cut] A change was still on its way.
 */

/**
 * Why the last user is no longer signed in; null: there is nothing to say.
 * @type {{value: Ending | null}}
 */
export const ending = signal(null);

/** The code of the last QR link that this tab has opened. */
export const signInCode = signal("");

/** Returns the part after #. A sign-in code stays in the address until it is used, so that a scanner's browser can hand it on. */
export function readPlace() {
  signInCode.value = location.hash.match(/^#\/phone\?code=([^&]*)/)?.[1] ?? "";
  return location.hash;
}

const nobody = { name: "", roles: /** @type {string[]} */ ([]) };
const atHome = () => server.value === location.origin;

/**
 * Returns when a session ends unless its user does something, by the servers' clock, and why.
 * @param {Session} s
 * @returns {[number, "idle" | "time"]}
 */
export function endOf(s) {
  const [ends, idle] = [Date.parse(s.ends), Date.parse(s.idle_ends ?? s.ends)];
  return idle < ends - 1000 ? [idle, "idle"] : [ends, "time"];
}

/** The end of the session that the user's activity should have put off. */
let endToPutOff = 0;

/**
 * Returns why a session is over that has reached its end.
 * @param {Session} s
 */
export function whyOver(s) {
  const [end, why] = endOf(s);
  return end === endToPutOff ? "unrenewed" : why;
}

/**
 * Forgets the user, and all that was theirs.
 * @param {Ending["why"]} why
 */
export function leave(why) {
  batch(() => {
    ending.value = { why, idle: session.value?.idle_seconds, cut: underWay.value > 0 };
    session.value = null;
    me.value = nobody;
    endVisit();
  });
  return ending.value;
}

/**
 * Sets who uses the page. What it shows is read again for somebody else.
 * @param {{name: string}} who
 */
function become(who) {
  const other = who.name !== me.value?.name;
  batch(() => {
    if (other && me.value?.name) {
      const s = session.value;
      leave(s && endOf(s)[0] < latest() + 2000 ? whyOver(s) : "ended");
    }
    if (other && who.name) ending.value = null;
    me.value = who;
    if (other) changes.value++;
  });
}

/**
 * Takes a session of the present user, unless a renewal that lasts longer has overtaken it.
 * @param {Session} next
 */
function adopt(next) {
  const old = session.value;
  if (!old || old.id !== next.id || endOf(next)[0] >= endOf(old)[0]) session.value = next;
}

/**
 * Follows a sign-out in another tab.
 * @param {number} wait As for finishSignOut.
 */
function followSignOut(wait) {
  if (me.value?.name && !ending.value) finishSignOut(wait);
}

otherTabs.addEventListener("sign-out", () => followSignOut(grace - sinceSignOut()));

const tabs = new BroadcastChannel("session");

tabs.onmessage = (/** @type {MessageEvent<{session: Session, signOut?: {wait: number}}>} */ { data }) => {
  if (data.signOut) return followSignOut(data.signOut.wait);
  if (ending.value?.why === "signing-out") return;
  if (data.session.who.name === me.value?.name) return adopt(data.session);
  if (me.value?.name) leave("ended");
  askAgain(); // the cookie says whether somebody has signed in
};

/**
 * Asks for a session or renews it, and tells the other tabs.
 * @param {string} path
 * @param {object} options
 */
async function obtain(path, options) {
  /** @type {Session} */
  const next = await call("POST", path, { change: false, ...options });
  if (ending.value?.why === "signing-out") return;
  batch(() => {
    become(next.who);
    adopt(next);
  });
  tabs.postMessage({ session: next });
}

/**
 * Gets a new pass. Only a person's activity also puts off the idle timeout.
 * @param {boolean} [active]
 */
export function renew(active) {
  if (active) [endToPutOff] = endOf(session.value);
  return obtain("/v1/session", { body: active ? JSON.stringify({ active }) : undefined });
}

/**
 * @param {string} path
 * @param {object} options
 */
export async function signInWith(path, options) {
  await goHome();
  await obtain(path, { ...options, credentials: "same-origin" });
  if (!atHome()) return void fetchCookie();
  clearAbandoned(); // the cookie is the new user's
}

/** Has the page's own server set the cookie when it is back, so that new tabs are signed in, too. */
async function fetchCookie() {
  const visit = thisVisit();
  await dropCookie(); // the last user's
  for (; !visit.aborted; await sleep(1000)) {
    const signal = AbortSignal.any([visit, AbortSignal.timeout(15_000)]);
    const request = { method: "POST", at: location.origin, signal };
    const answer = await ask("/v1/session", request).catch(() => null);
    if (!answer || answer.status >= 500) continue;
    if (answer.ok && !visit.aborted) tabs.postMessage({ session: session.value });
    return;
  }
}

/**
 * Exchanges an access token for a session. Headers take ASCII only, which is all that a token has.
 * @param {string} token
 */
export const signIn = (token) => signInWith("/v1/session", { headers: { Authorization: `Bearer ${token.replace(/[^ -~]/g, "?")}` } });

/**
 * Exchanges a user name and a password of the directory for a session.
 * @param {string} name
 * @param {string} password
 */
export const signInAs = (name, password) => signInWith("/v1/sign-in", { body: JSON.stringify({ name, password }) });

/** Asks who uses the page, and gets a pass. The question mark keeps the browser from taking the response that it has preloaded. */
export async function whoAmI(path = "/v1/whoami?") {
  const who = await call("GET", path).catch(async (/** @type {{status: number}} */ problem) => {
    if (problem.status !== 401) throw problem;
    await goHome(); // the pass has ended, but the cookie may last longer
    return call("GET", path, { pass: "" });
  });
  if (ending.value?.why === "signing-out") return;
  servers.value = [...new Set([...servers.value, ...(who.servers ?? [])])];
  become(who); // the page need not wait for the pass
  if (who.name) await renew().catch(renewByCookie);
}

/** @param {{status: number}} problem */
async function renewByCookie(problem) {
  if (problem.status !== 401) throw problem;
  await obtain("/v1/session", { pass: "" });
}

let asking = false;
afterVisit(() => {
  asking = false;
});

/**
 * Like whoAmI, until it has an answer. There is one such question at a time.
 * @param {string} [path] For the first try.
 */
export async function askAgain(path) {
  if (asking) return;
  asking = true;
  for (let next = path; ; next = undefined) {
    try {
      await whoAmI(next);
      break;
    } catch {
      await sleep(me.value ? 5000 : 500);
    }
  }
  asking = false;
}

refusals.subscribe(() => me.peek()?.name && queueMicrotask(askAgain));

/** Finds out who has opened the page. If the last user's sign-out was not confirmed, that comes first. */
export async function begin() {
  if (!isAbandoned()) return askAgain("/v1/whoami");
  dropCookie();
  await askAgain();
}

/** How long signing out waits for changes that are on their way, and then for a server before it says that none answers, in milliseconds. */
const grace = 3000;

/** Hides everything at once, lets what the user has just done arrive, and ends the session on all servers. */
export async function signOut() {
  markSignOut();
  ending.value = { why: "signing-out" };
  await sleep(0); // the page goes, and sends an answer that could still have been taken back
  tabs.postMessage({ signOut: { wait: underWay.value > 0 ? grace : 0 } });
  for (const end = performance.now() + grace; underWay.value > 0 && performance.now() < end;) await sleep(50);
  await finishSignOut(0);
}

/**
 * Every tab ends the session itself, because any of them may be closed first.
 * @param {number} wait For the changes of the tab in which Sign out was pressed, in milliseconds.
 */
async function finishSignOut(wait) {
  const pass = session.value?.pass;
  let mine = leave("signing-out");
  /** @param {Ending["why"]} why */
  const report = (why) => {
    if (ending.value === mine) ending.value = mine = { ...mine, why }; // unless the next user has come
  };
  await sleep(wait);
  const timer = setTimeout(report, grace, "unconfirmed");
  const confirmed = pass ? await revoke(pass) : await dropCookie();
  clearTimeout(timer);
  report(confirmed ? "signed-out" : "unconfirmed");
  dropCookie();
  if (ending.value === mine) askAgain(); // what may be done here without signing in
}

/**
 * Ends a session at whichever server answers, however long that takes. Returns true.
 * @param {string} pass
 */
async function revoke(pass) {
  const { signal } = new AbortController(); // it outlasts the visits of later users
  for (; ; await sleep(500)) {
    const abandoned = isAbandoned();
    const credentials = abandoned ? "same-origin" : "omit"; // the next user's cookie would end that session, too
    try {
      await call("DELETE", "/v1/session", { pass, credentials, signal, change: false, repeatable: false, keepalive: true });
    } catch (problem) {
      const { status } = /** @type {{status: number}} */ (problem);
      if (status >= 500) goOn(server.value); // it may be cut off from the others
      if (status !== 401) continue;
    }
    if (abandoned && atHome()) clearAbandoned();
    return true;
  }
}

/** Has the page's own server remove an abandoned cookie, when it is back. Returns whether that has also ended its session. */
async function dropCookie() {
  for (; isAbandoned(); await sleep(1000)) {
    const answer = await fetch("/v1/session", { method: "DELETE", signal: AbortSignal.timeout(15_000) }).catch(() => null);
    if (!answer?.ok && !answer?.headers.has("Printq-Time")) continue; // such as a balancer's error
    clearAbandoned();
    return answer.ok;
  }
  return false;
}

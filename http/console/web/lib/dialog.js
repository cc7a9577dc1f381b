// Questions, forms, and what to say after something was done.

import { signal } from "@preact/signals";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { html } from "./html.js";
import { pageLanguage, t } from "./messages.js";
import "./second-tap.js";
import { afterVisit, thisVisit } from "./visit.js";
import { explained, isTimeout, sentence } from "./words.js";

const question = signal(null);
const said = signal(null);
afterVisit(() => { question.value = said.value = null; });

/**
 * Asks the user in a dialog. Returns its form's data if the answer is yes, else null. content is shown below the text, and fields are what there is to fill in.
 * work gets the data first, and while it fails the dialog stays, with all that was typed. done is the word for it, as in
 * "Not changed", and after is what to say when it is done. no is the way back; "": there is none, because all is done.
 * yes names what will happen, and is never a bare "Cancel". language is "en" for a dialog that is not translated.
 */
export function confirmed({ language = pageLanguage(), no = t("dialog.back", {}, language), ...asked }) {
  return new Promise((answer) => { question.value = { no, ...asked, answer, language, page: location.hash.split("?")[0] }; });
}

export function Question() {
  const dialog = useRef(), working = useRef(), asked = question.value;
  const [problem, setProblem] = useState(null), [waits, setWaits] = useState(false);
  useLayoutEffect(() => { if (asked) { setProblem(null); dialog.current.showModal(); } }, [asked]); // before the next key
  useLayoutEffect(() => { // a question belongs to the page on which it was asked
    const leave = () => asked && asked.page !== location.hash.split("?")[0] && dialog.current.dispatchEvent(new Event("cancel"));
    addEventListener("hashchange", leave);
    return () => removeEventListener("hashchange", leave);
  }, [asked]);
  if (!asked) return null;
  const answer = (data) => {
    if (question.value !== asked) return; // answered twice
    dialog.current.close(); // gives the focus back
    question.value = null;
    asked.answer(data);
  };
  const submit = async (event) => {
    event.preventDefault();
    if (working.current === asked) return; // a double click
    working.current = asked;
    const data = new FormData(event.target), failed = await problemOf(asked.done, () => asked.work?.(data), () => { setProblem(null); setWaits(true); });
    working.current = null;
    setWaits(false);
    if (failed && !dialog.current?.open) dialog.current?.showModal(); // a second Escape closes it in any case
    failed?.settled?.then((last) => setProblem((shown) => (shown === failed ? last : shown)));
    if (failed) return setProblem(failed);
    if (asked.after) say(asked.after, undefined, asked.language);
    answer(data);
  };
  const goBack = () => working.current === asked || answer(null); // what is on its way cannot be called back
  return html`<dialog ref=${dialog} lang=${asked.language} aria-labelledby="question" onCancel=${(event) => { event.preventDefault(); goBack(); }}>
    <form onSubmit=${submit} autocomplete="off">
      <h2 id="question">${asked.title}</h2>
      ${asked.text && html`<p class="asked">${asked.text}</p>`}
      ${asked.content && html`<div class="asked">${asked.content}</div>`}
      ${asked.fields && html`<div class="asked">${asked.fields}</div>`}
      ${problem && html`<p class="asked" role="alert"><mark>${problem[0]}</mark> ${problem[1]}</p>`}
      ${waits && html`<p class="asked" role="status">${t("dialog.waiting", {}, asked.language)}</p>`}
      <p class="btns asked"><button class="btn ink" aria-disabled=${waits || undefined}>${asked.yes}</button>
        ${asked.no && html`<button class="btn" type="button" autofocus=${!asked.fields} aria-disabled=${waits || undefined} onClick=${goBack}>${asked.no}</button>`}</p>
    </form>
  </dialog>`;
}

/**
 * Does something, and returns what to say if the servers did not do it: [that it failed, what to do]. If the outcome is not known
 * yet, that has settled, a promise of what to say instead. onSlow is called after a second.
 */
async function problemOf(done, work, onSlow, again) {
  const visit = thisVisit(), timer = setTimeout(() => visit.aborted || onSlow(), 1000);
  try {
    await work();
  } catch (problem) {
    if (!("outcome" in problem)) throw problem;
    return Object.assign(failure(problem, done, again), { settled: problem.settled?.then((last) => failure(last, done, again)) });
  } finally {
    clearTimeout(timer);
  }
}

/** Says what was done, with a way back if there is one: [label, function]. The words may be from the page before, in its language. An empty text removes the message. */
export function say(text, back, language = pageLanguage()) { said.value = text ? { text, back, language } : null; }

/**
 * Does something, and says what came of it. done is the word for it, as in "Not sent", and again names the button if it prints
 * something. The text goes once the function holds returns false. Returns whether it was done.
 */
export async function attempt(done, work, { text, back, again, holds } = {}) {
  said.value = null;
  const button = document.activeElement?.closest("button"), language = pageLanguage(), slow = { text: t("dialog.waiting"), language };
  button?.setAttribute("aria-busy", "true");
  const failed = await problemOf(done, work, () => { said.value ??= slow; }, again).finally(() => button?.removeAttribute("aria-busy"));
  if (said.value === slow) said.value = null;
  if (failed) sayFailed(failed);
  else if (text) said.value = { text, back, language, holds };
  return !failed;
}

function sayFailed(failed) {
  const mine = said.value = { what: failed[0], text: failed[1], language: pageLanguage() };
  failed.settled?.then((last) => { if (said.value === mine) sayFailed(last); });
}

/** What was said last. It goes with the page that it was said on. */
export function Said() {
  const { what, text, back, language, holds } = said.value ?? {};
  const isOver = holds && !holds();
  useLayoutEffect(() => { if (isOver) said.value = null; }, [isOver]);
  return html`<div class="in-sight" role="status">${said.value && html`<div class="problem said-last" lang=${language}>
    <p>${what && html`<mark>${what}</mark> `}${text}</p>
    ${back && html`<button class="word" type="button" onClick=${() => { said.value = null; back[1](); }}>${back[0]}</button>`}
  </div>`}</div>`;
}

// A button that waits for the servers takes no second press.
addEventListener("click", (event) => { if (event.target.closest?.("button[aria-busy]")) event.stopPropagation(); }, true);
addEventListener("hashchange", () => { said.value = null; });

/**
 * What to say of a request that failed, as [that it did, what to do]. done is the English word for what did not happen, as in "sent".
 * button is the name of the button if it prints something. Whoever gives one also shows what problem.settled comes to.
 */
export function failure(problem, done, button) {
  const [not, unknown] = [t("failure.not", { kind: done }), t("failure.unknown", { kind: done })];
  const next = (kind) => t("failure.next", { kind, button });
  if (isTimeout(problem) && problem.outcome === "unknown") return [unknown, next(!button ? "check" : problem.settled ? "stay" : "look")];
  if (isTimeout(problem)) return [not, next(button ? "press" : "late")];
  if (problem.type?.endsWith(":repeated")) return [`It was ${done}, but its secret was lost on the way.`, "Remove it, and make another."];
  if (problem.outcome === "unknown") return [unknown, explained("problem", "unknown", problem.message)];
  if (problem.outcome === "done") return [t("failure.done", { kind: done }), next("done")];
  if (problem.code === "doubt-answered" || problem.code === "doubt-stale") return [not, next(problem.code)];
  if (problem.code === "key-reused") return [not, t("problem", { kind: problem.code })]; // the key is the page's own business
  if (problem.status === 403) return [not, next("denied")];
  if (problem.status === 503) return [not, next("busy")];
  return [not, explainProblem(problem)];
}

/** Says what a server has against a request, by the problem's code or else its type. */
const explainProblem = (problem) => explained("problem", [problem.code, problem.type?.split(":").at(-1)], sentence(problem.message));

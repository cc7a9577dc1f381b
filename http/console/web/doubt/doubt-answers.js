// The buttons that answer a question, and the seconds in which an answer can be taken back.

import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { thisVisit } from "../lib/visit.js";

/** How long an answer can be taken back, in seconds. */
const patience = 5;

const Full = () =>
  html`<svg viewBox="0 0 40 52" aria-hidden="true"><path d="M5 3h30v46H5z" fill="currentColor" fill-opacity=".08"/><path d="M11 11h12M11 18h18M11 23h18M11 28h18M11 33h11"/></svg>`;
const Torn = () =>
  html`<svg viewBox="0 0 40 52" aria-hidden="true"><path d="M5 25V3h30v19l-5 4-5-3-6 5-5-3-4 3z" fill="currentColor" fill-opacity=".08"/><path d="M11 11h12M11 18h18"/><path d="M5 31v18h30V29" stroke-dasharray="2.5 3"/></svg>`;

/**
 * The answer that was pressed. It is sent when nobody has taken it back for a while, or at once when the question goes out
 * of sight: the person walks on, and believes that it is answered.
 * @param {(answer: any) => Promise<unknown>} send
 */
export function usePending(send) {
  const [pressed, setPressed] = useState(null);
  const [left, setLeft] = useState(patience);
  const unsent = useRef(null);
  const visit = useRef(thisVisit());
  const leaving = useRef(false); // the page may be gone before a response comes
  /** @param {Event} [event] */
  const flush = (event) => {
    leaving.current = event?.type === "pagehide";
    const go = unsent.current;
    unsent.current = null;
    if (!go || visit.current.aborted) return;
    setLeft(0);
    go().then(() => setPressed(null));
  };
  useLayoutEffect(() => {
    document.addEventListener("visibilitychange", flush);
    addEventListener("pagehide", flush);
    return () => {
      document.removeEventListener("visibilitychange", flush);
      removeEventListener("pagehide", flush);
      flush();
    };
  }, []);
  useEffect(() => {
    if (pressed === null || left === 0) return;
    const timer = setTimeout(() => (left > 1 ? setLeft(left - 1) : flush()), 1000);
    return () => clearTimeout(timer);
  }, [pressed, left]);
  return {
    pressed,
    left,
    leaving,
    /** @type {(i: number, body: object) => void} */
    press: (i, body) => {
      unsent.current = () => send(body);
      setLeft(patience);
      setPressed(i);
    },
    takeBack: () => {
      unsent.current = null;
      setPressed(null);
    },
  };
}

/**
 * The answers, of which none is the main one. The second click of a double click does nothing: it may have begun on another page.
 * @param {{answers: {title: string, does: string, torn?: boolean}[], pending: ReturnType<typeof usePending>}} props
 */
export function Answers({ answers, pending: { pressed, left, press, takeBack } }) {
  /** @param {number} i */
  const counts = (i) => pressed === i && left > 0;
  return html`<div class="alternatives">${answers.map(
    (
      answer,
      i,
    ) => html`<button class="answer" type="button" aria-pressed=${pressed === i} onClick=${(/** @type {MouseEvent} */ event) => event.detail < 2 && (pressed === i ? takeBack() : press(i, answer))}>
      <${answer.torn ? Torn : Full}/><b>${answer.title}</b><span class="does">
      <span data-hidden=${counts(i) || undefined}>${answer.does}</span><span data-hidden=${!counts(i) || undefined}>${t("doubt.countdown", { seconds: left })}</span></span></button>`,
  )}</div>
    <p class="sr" role="status">${answers[pressed] && t("doubt.pressed", { answer: answers[pressed].title, n: patience })}</p>`;
}

// Keys for people who work with many jobs. They rest while a field has the focus.

import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { signal } from "@preact/signals";
import { keep, kept } from "./frame.js";
import { html } from "./html.js";
import { readerLanguage, t } from "./messages.js";
import { afterVisit } from "./visit.js";

const off = signal(kept("keys") === "off");
const shown = signal(false);
afterVisit(() => { shown.value = false; });

/** What the page at hand does with keys: functions by key. They are in place as soon as the page shows what they act on. */
const local = new Map();
export function useKeys(keys) {
  useLayoutEffect(() => {
    for (const [key, act] of Object.entries(keys)) local.set(key, act);
    return () => { for (const key of Object.keys(keys)) local.delete(key); };
  });
}

const go = { p: "#/", j: "#/jobs", d: "#/doubt", s: "#/servers" };
let went = 0; // when g was pressed

addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || off.value && event.key !== "?" || document.querySelector("dialog[open]")
    || event.target.matches("input:not([type=checkbox], [type=radio]), select, textarea")) return;
  const second = Date.now() - went < 1000 && go[event.key];
  went = event.key === "g" ? Date.now() : 0;
  if (second) location.hash = second;
  else if (event.key === "?") shown.value = true;
  else if (event.key === "n") location.hash = "#/print";
  else if (event.key === "/") { event.preventDefault(); local.get("/")?.() ?? (location.hash = "#/jobs?find"); }
  else if (local.has(event.key) && (event.key !== "Enter" || !event.target.closest("a, button"))) {
    event.preventDefault(); // or the letter lands in the field of the dialog that it opens
    local.get(event.key)();
  }
});

const all = [["frame.find", "/"], ["frame.print", "n"], ["frame.printers", "g", "p"], ["frame.jobs", "g", "j"], ["frame.doubt", "g", "d"], ["frame.servers", "g", "s"],
  ["frame.keys.step", "j", "k"], ["frame.keys.select", "x"], ["frame.keys.hold", "h"], ["frame.keys.release", "r"], ["frame.keys.move", "m"], ["frame.keys.cancel", "c"]];

export function Keys() {
  const dialog = useRef();
  useEffect(() => { if (shown.value) dialog.current.showModal(); }, [shown.value]);
  if (!shown.value) return null;
  const close = () => { shown.value = false; };
  return html`<dialog ref=${dialog} lang=${readerLanguage()} aria-labelledby="keys-h" onClose=${close}>
    <h2 id="keys-h">${t("frame.keys")}</h2>
    <dl class="keys">${all.map(([what, ...keys]) => html`<div><dt>${t(what)}</dt><dd>${keys.map((key) => html`<kbd>${key}</kbd>`)}</dd></div>`)}</dl>
    <p class="note">${t("frame.keys.answers")}</p>
    <form method="dialog" class="btns asked"><button class="btn ink">${t("frame.keys.close")}</button>
      <button class="btn" type="button" aria-pressed=${off.value} onClick=${() => { off.value = !off.value; keep("keys", off.value ? "off" : "on"); }}>${t(off.value ? "frame.keys.on" : "frame.keys.off")}</button></form>
  </dialog>`;
}

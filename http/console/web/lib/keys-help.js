// The list of keyboard shortcuts, where they can also be turned off.

import { useEffect, useRef } from "preact/hooks";
import { keep } from "./frame.js";
import { html } from "./html.js";
import { off, shown } from "./keys.js";
import { readerLanguage, t } from "./messages.js";

const all = [
  ["frame.find", "/"],
  ["frame.print", "n"],
  ["frame.printers", "g", "p"],
  ["frame.jobs", "g", "j"],
  ["frame.doubt", "g", "d"],
  ["frame.usage", "g", "u"],
  ["frame.log", "g", "l"],
  ["frame.servers", "g", "s"],
  ["frame.keys.step", "j", "k"],
  ["frame.keys.select", "x"],
  ["frame.keys.hold", "h"],
  ["frame.keys.release", "r"],
  ["frame.keys.move", "m"],
  ["frame.keys.cancel", "c"],
];

export function Keys() {
  const dialog = useRef();
  useEffect(() => dialog.current?.showModal(), [shown.value]); // there is a dialog only while it is shown
  if (!shown.value) return null;
  const close = () => {
    shown.value = false;
  };
  return html`<dialog ref=${dialog} lang=${readerLanguage()} aria-labelledby="keys-h" onClose=${close}>
    <h2 id="keys-h">${t("frame.keys")}</h2>
    <dl class="keys">${all.map(([what, ...keys]) => html`<div><dt>${t(what)}</dt><dd>${keys.map((key) => html`<kbd>${key}</kbd>`)}</dd></div>`)}</dl>
    <p class="note">${t("frame.keys.answers")}</p>
    <form method="dialog" class="btns asked"><button class="btn ink">${t("frame.keys.close")}</button>
      <button class="btn" type="button" aria-pressed=${off.value} onClick=${() => {
        off.value = !off.value;
        keep("keys", off.value ? "off" : "on");
      }}>${t(off.value ? "frame.keys.on" : "frame.keys.off")}</button></form>
  </dialog>`;
}

// Keys for people who work with many jobs. They rest while a field has the focus.

import { useLayoutEffect } from "preact/hooks";
import { signal } from "@preact/signals";
import { kept } from "./frame.js";
import { afterVisit } from "./visit.js";

export const off = signal(kept("keys") === "off");
/** Whether the list of keys is open. */
export const shown = signal(false);
afterVisit(() => { shown.value = false; });

/** What the page at hand does with keys: functions by key. They are in place as soon as the page shows what they act on. */
const local = new Map();
export function useKeys(keys) {
  useLayoutEffect(() => {
    for (const [key, act] of Object.entries(keys)) local.set(key, act);
    return () => { for (const key of Object.keys(keys)) local.delete(key); };
  });
}

const go = { p: "#/", j: "#/jobs", d: "#/doubt", u: "#/usage", l: "#/log", s: "#/servers" };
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

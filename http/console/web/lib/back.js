// Back must not show what the last user searched for. So each entry of the browser's history is marked with its visit and its
// user, and loses its filters when it comes up for another. A link that is opened has no mark yet, and keeps them.

import { effect } from "@preact/signals";
import { me } from "./server.js";
import { afterVisit } from "./visit.js";

/** How many visits have ended in this tab. Like the history, it outlasts the page. */
let visit = 0;
try {
  visit = Number(sessionStorage.getItem("visit"));
} catch {} // a browser may refuse storage

afterVisit(() => {
  visit++;
  try {
    sessionStorage.setItem("visit", String(visit));
  } catch {}
});

function markEntry() {
  if (!me.value) return;
  const [was, { name }] = [history.state, me.value];
  const over = was && (was.visit !== visit || (was.name && was.name !== name)); // a session may also end while the page is closed
  history.replaceState({ visit, name }, "", over ? location.href.replace(/(#[^?]*)\?.*/, "$1") : undefined);
}

effect(markEntry);
addEventListener("hashchange", markEntry);

// The state of a printer and of its jobs, in one line.

import { needOf } from "../board/needs.js";
import { idleKind } from "../board/supplies.js";
import { followersOf, isRedirected } from "../board/triage.js";
import { lower } from "../lib/english.js";
import { pageLanguage, t } from "../lib/messages.js";
import { trouble } from "../lib/words.js";

/**
 * "Printing, two jobs are waiting, and one job is held"
 * @param {any} p
 */
export function summary(p) {
  const [doubts, failed] = ["in-doubt", "failed"].map((cause) => needOf(p, cause)?.jobs ?? 0);
  const ofOthers = followersOf(p).reduce((sum, x) => sum + x.pending + x.stopped + x.held, 0);
  /** @type {(key: string, n: number) => string | false} */
  const jobsThat = (key, n) => n > 0 && t(key, { n, who: t("count.jobs", { n }) });
  const clauses = [
    jobsThat("need.doubt", doubts),
    jobsThat("need.failed", failed),
    jobsThat("printer.waiting", p.pending + p.stopped),
    jobsThat("need.held", p.held - doubts - failed),
    jobsThat("printer.ofOthers", ofOthers),
  ]
    .filter(Boolean)
    .map((text) => lower(String(text)));
  const state = stateOf(p);
  if (!clauses.length && p.waits_for) return state;
  const last = clauses.pop() ?? lower(t("printer.page", { kind: "none" }));
  return pageLanguage() === "en" ? `${[state, ...clauses].join(", ")}, and ${last}` : [state, ...clauses, last].join(". ");
}

/** @param {any} p */
function stateOf(p) {
  if (isRedirected(p) && !p.paused) return t("board.note", { kind: "redirected" }); // its state is that of its destination
  if (p.paused || p.paused_by) return t("printer.paused");
  if (p.state === "stopped") return trouble(p)[0];
  return p.state === "processing" ? t("state", { kind: "printing" }) : t("printer.page", { kind: idleKind(p) });
}

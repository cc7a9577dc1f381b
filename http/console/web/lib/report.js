// What the pages share that ask the log a question: they read its answer, say why there is none, and download it.

import { useEffect, useState } from "preact/hooks";
import { attempt } from "./dialog.js";
import { useFetched } from "./fetched.js";
import { html } from "./html.js";
import { pageLanguage, t, untranslated } from "./messages.js";
import { call } from "./server.js";
import { plain } from "./text.js";
import { sentence } from "./words.js";

/** @typedef {{status: number, message: string}} Problem */

/** How long typing has to rest before a search starts, in milliseconds. */
const rest = 250;

/**
 * Returns the last path that has stayed the same for a moment.
 * @param {string | null} path
 * @returns {string | null}
 */
export function useRested(path) {
  const [rested, setRested] = useState(path);
  useEffect(() => {
    const timer = setTimeout(setRested, rest, path);
    return () => clearTimeout(timer);
  }, [path]);
  return rested;
}

/**
 * Like useFetched, for a search through the log, which is too costly for every key and every change.
 * The last answer stays while the next is on its way, and stale says so.
 * @param {string | null} path
 * @param {(path: string) => Promise<any>} [load]
 * @param {number} [pause]
 * @returns {{data?: any, problem?: Problem, stale: boolean, reload: () => void}}
 */
export function useReport(path, load = (from) => call("GET", from, { slow: true }), pause = 60_000) {
  const asked = useRested(path);
  /** @param {string} from */
  const read = (from) =>
    load(from).then(
      (data) => ({ from, data }),
      (problem) => ({ from, problem }),
    );
  const { data: answer, reload } = useFetched(asked, read, pause);
  const stale = path !== null && answer?.from !== path;
  return { data: path ? answer?.data : undefined, problem: stale ? undefined : answer?.problem, stale, reload };
}

/**
 * The version of a waiting job's log lines, for useFetched. A printing job has none: it may change faster than its lines can be read.
 * @param {Record<string, any>} [job]
 * @returns {number | undefined}
 */
export const versionOfLines = (job) => (job?.ended || job?.state === "processing" ? undefined : job?.changed);

/** @param {Problem} problem */
function explain({ status, message }) {
  if (status === 403) return t("unread", { kind: "denied" });
  if (status === 404 || (status === 400 && /^unknown parameter/.test(message))) return t("unread", { kind: "old" });
  return status >= 400 && status < 500 ? untranslated(sentence(message)) : t("unread", { kind: "busy" });
}

/**
 * Says why something could not be read.
 * @param {{problem: Problem, what?: string, again?: () => void}} props
 */
export const Unread = ({ problem, what = t("unread", { kind: "nothing" }), again }) => html`<div class="problem said-last" role="alert">
  <p><mark>${what}</mark> ${explain(problem)}</p>${again && html`<button class="word" type="button" onClick=${again}>${t("release.retry")}</button>`}</div>`;

/**
 * Saves a response as a file. A link would not do: it has no pass, and knows only one server.
 * @param {string} path
 * @param {string} [name] By default the member's, which says if a report is incomplete.
 */
export const download = (path, name, done = "downloaded") =>
  attempt(done, async () => {
    const link = document.createElement("a");
    const read = async (/** @type {Response} */ answer) => [await answer.blob(), answer.headers.get("Content-Disposition")];
    const [file, disposition] = await call("GET", path, { slow: true, read });
    link.href = URL.createObjectURL(file);
    link.download = name ? plain(name) : (disposition?.match(/filename="([^"]+)"/)?.[1] ?? "printq.csv");
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 1000); // Safari reads it only after the click
  });

/**
 * "23 Dec 2026", for what is far away.
 * @param {string | number | Date} time
 */
export const day = (time) =>
  new Date(time).toLocaleDateString(pageLanguage() === "en" ? "en-GB" : pageLanguage(), { day: "numeric", month: "short", year: "numeric" });

// A job: where are my pages, and who did what?

import { useRef } from "preact/hooks";
import { begun, cancelNow, jobActions, labelOf, mayStartOver, obstacle, startOver, stepAside } from "./actions.js";
import { useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { Icon } from "../lib/icons.js";
import { Cures } from "./job-cures.js";
import { KeptUntil } from "./job-kept.js";
import { Places } from "./job-places.js";
import { Readers } from "./job-readers.js";
import { outputOf, paperName, stateOf } from "./job-words.js";
import { AskLanguage, unknownLanguage } from "../printers/language.js";
import { readLines } from "../audit/lines.js";
import { pageLanguage, t } from "../lib/messages.js";
import { copiesOf, pagesOf, placeIn } from "./progress.js";
import { outputInWords } from "../printers/promises.js";
import { Sender, senderOf } from "../lib/sender.js";
import { call, get, may, mayAnswer, owns } from "../lib/server.js";
import { HeldForRelease } from "../print/release-held.js";
import { download, Unread, versionOfLines } from "../lib/report.js";
import { isOnRoll, large, Sheet, sheetLabel } from "./sheet.js";
import { storyOf, withProgress } from "./story.js";
import { isolate } from "../lib/text.js";
import { Warnings } from "../print/warnings.js";
import { printers, titleOf } from "../lib/watch.js";
import { WhoAnswers } from "../doubt/who-answers.js";
import { clock, doubtOf, jobName, nextOf, number, outOf, question, total, unitName, unitOf, upper } from "../lib/words.js";

const says = (kind, values) => t("job.page", { kind, ...values });
const named = (kind) => t("job.fact", { kind });

export function Job({ id }) {
  const numbered = /^[1-9]\d{0,14}$/.test(id);
  const { data: found, problem } = useFetched(numbered ? `/v1/jobs/${id}` : null, getJob, ({ data, problem }) => (data?.from_log || problem?.status === 404 ? 60000 : 1000));
  const own = found && (may("operate", found.printer) || owns(found));
  const told = found && (own || may("audit", found.printer) || may("admin", found.printer));
  const { data: log, problem: untold } = useFetched(told ? `/v1/jobs/${id}/events${found.ended ? "?history=true" : ""}` : null, getLines, found?.ended ? 10000 : 1000, versionOfLines(found));
  const job = found && withProgress(found, log?.lines ?? []);
  const sawItLive = useRef(false); // then its buttons stay in their places, or Reprint could move under the pointer
  if (job && !job.ended) sawItLive.current = true;
  if (!numbered || !job && problem?.status === 404) return html`<div class="head"><div><h1>${says("missing", { id: isolate(id) })}</h1><p>${says(numbered ? "longAgo" : "noNumber")} <a href="#/jobs">${says("all")}</a></p></div></div>`;
  if (!job) return problem && html`<div class="head"><h1>${t("job.name", { id })}</h1></div><${Unread} problem=${problem}/>`;
  const at = job.prints_at ?? job.printer, p = printers.value.get(job.printer), actions = jobActions.filter(([, verb]) => own && !job.from_log && (!job.checks_device || verb === "cancel") && (verb !== "move" || may("operate", job.printer)));
  const shown = sawItLive.current ? actions : actions.filter(([, verb]) => !obstacle(job, verb));
  const warnings = job.warnings?.filter(({ message }) => message !== job.failure); // the story says why the job is held
  return html`<div class="head">
      <div><h1>${jobName(job)}</h1><p>${summary(job, p, html`<a href=${`#/printers/${at}`}>${titleOf(at)}</a>`)}${job.prints_at && `. ${says("submittedTo", { printer: titleOf(job.printer) })}`}</p></div>
      <div class="btns" hidden=${!shown.length}>${shown.map(([name, verb, act]) => {
        const why = obstacle(job, verb);
        return html`<button class="btn" type="button" aria-disabled=${why ? "true" : undefined} title=${why || undefined} onClick=${() => why || act(job)}>${labelOf(name)}</button>`;
      })}${mayStartOver(job) && html`<button class="btn" type="button" onClick=${() => startOver(job)}>${labelOf("start-over")}</button>`}</div>
      ${actions.length > 0 && !shown.length && !job.checks_device && html`<p class="note">${obstacle(job, "reprint")}.</p>`}
    </div>
    ${warnings?.length > 0 && html`<${Warnings} warnings=${warnings}/>`}
    <${Cures} job=${job}/><${HeldForRelease} job=${job}/><${Others} job=${job}/>
    ${job.checks_device && !job.ended && html`<p class="said-last">${says("check")}</p>`}
    ${job.from_log && html`<p class="said-last">${says("logged")}</p>`}
    ${untold && !log && html`<${Unread} what=${says("untold")} problem=${untold}/>`}
    <div class="with-side">
      <div><ol class="story" aria-label=${says("story")}>${storyOf(job, log?.lines ?? []).map((event) => html`<${Event} key=${event.key} job=${job} event=${event}/>`)}</ol>
        <${FirstLabel} job=${job}/></div>
      ${!job.checks_device && html`<${Side} job=${job} log=${log}/>`}
    </div>`;
}

/** The first label or receipt, large enough to read, or why the user gets no pictures. */
function FirstLabel({ job }) {
  if (job.checks_device || job.from_log || job.document_gone || !total(job)) return null;
  if (!owns(job)) return html`<p class="first-label note">${says(job.reason === "in-doubt" && mayAnswer(job) ? "somePictures" : "noPictures")}</p>`;
  const unit = Math.min(1 + (job.progress?.left_out ?? 0), total(job)), name = upper(unitName(job, unit));
  return isOnRoll(job) && html`<p class="first-label"><b>${name}</b> <${Sheet} job=${job} unit=${unit} state="sent" width=${large} noted label=${name}/></p>`;
}

/** What the job has to do with others: whom it waits for, who waits for it, and whose pages lie inside it. */
function Others({ job }) {
  const keeps = job.reserved && job.state !== "processing";
  if (!keeps && !job.waits_for && !job.inside) return null;
  return html`<ul class="rows neighbours">
    ${job.waits_for && html`<li><b>${says("waitsFor")}</b><span><${JobLink} id=${job.waits_for}/><span class="note"><${WhoAnswers} job=${job.waits_for} printer=${job.printer}/></span></span></li>`}
    ${keeps && html`<li><b>${says("reserves")}</b><span>${says("reservesWhy")}</span>
      ${mayAnswer(job) && html`<button class="btn" type="button" onClick=${() => stepAside(job)}>${labelOf("stepAside")}</button>`}</li>`}
    ${job.inside && html`<li><b><mark>${says("mixed")}</mark></b><span>
      ${job.inside.map((id, i) => html`${i > 0 && "; "}<${JobLink} key=${id} id=${id}/>`)}${job.more_inside && `; ${says("andMore")}`}
      <span class="note">${says("mixedWhy")}</span></span></li>`}</ul>`;
}

/** Another job by its name and sender, as far as the user may know them. They do not change, so they are read seldom. */
function JobLink({ id }) {
  const { data: job = { id } } = useFetched(`/v1/jobs/${id}`, undefined, 60000);
  const link = html`<a href=${`#/jobs/${id}`}>${jobName(job)}</a>`;
  return senderOf(job) ? says("from", { job: link, sender: senderOf(job) }) : link;
}

const getJob = (path) => get(`${path}?history=true`);

const getLines = (path) => call("GET", path, { read: readLines }).then((lines) => ({ lines }));

function summary(job, p, printer) {
  const [, state, why] = stateOf(job, p), is = (kind, values) => t("job.summary", { kind, printer, state, why, ...values });
  if (job.checks_device) return is("check");
  if (job.state === "processing") return is("printing", { unit: placeIn(job, nextOf(job)) });
  if (job.reason === "in-doubt") return is("doubt");
  if (job.unseen) return is("unseen");
  if (job.failure) return is("failed");
  if (job.state === "stopped") return is("stopped"); // the story says why
  if (job.state === "completed") return is(outputOf(job));
  return is(why ? "because" : "other");
}

const Event = ({ job, event }) => html`<li data-is=${event.is}>
  <time datetime=${event.time}>${event.time ? clock(event.time) : says("now")}</time><div>
    <p><b>${event.doubt ? html`<mark>${question(job)}</mark>` : event.what}</b>${event.more && [" ", event.more]}</p>
    ${event.note && html`<p class="note">${event.note}</p>`}
    ${event.doubt && mayAnswer(job) && html`<p class="after"><a class="btn ink" href=${`#/doubt/${job.id}`}>${t("doubt.answer")}</a></p>`}
    ${event.is === "now" && job.reason === unknownLanguage && html`<p class="after"><${AskLanguage} printer=${job.printer}/></p>`}
    ${event.is === "now" && job.stopping === "cancel" && job.state === "stopped" && (may("operate", job.printer) || owns(job)) && html`<p class="after">
      <button class="btn ink" type="button" onClick=${() => cancelNow(job)}>${labelOf("force")}</button></p>`}
    ${event.pages && html`<${Pages} job=${job} from=${event.pages[0]} to=${event.pages[1]} fixed=${event.state}/>`}
  </div></li>`;

export function pageState(job, n) {
  if (n <= outOf(job)) return outputOf(job);
  const goesOn = job.state === "pending" || begun(job); // after a move by force, pages in doubt print again
  if (job.in_doubt && !goesOn && n >= doubtOf(job).from && n <= doubtOf(job).to) return "doubt";
  return job.state === "processing" && n === outOf(job) + 1 ? "printing" : "waiting";
}

/** So many pages are shown one by one. Of more, those in the middle are a number. */
const many = 60;

/** What stands under a sheet. One that is a whole document has no page number. */
function caption(job, n) {
  if (unitOf(job) !== "document") return n;
  return job.copies > 1 ? t("doubt.caption", { kind: "copy", number: String(n) }) : pagesOf(job) ? t("release.pages", { n: pagesOf(job) }) : says("whole");
}

function Pages({ job, from, to, fixed }) {
  const run = (first, length) => Array.from({ length }, (_, i) => first + i), next = outOf(job) + 1;
  const some = to - from < many ? run(from, to - from + 1) : [...run(from, 3), ...run(next - 3, 7), ...run(next, 20).filter((n) => pageState(job, n) === "doubt"), to];
  const shown = [...new Set(some)].filter((n) => n >= from && n <= to).sort((a, b) => a - b);
  return html`<ol class="pages">${shown.map((n, i) => {
    const state = fixed ?? pageState(job, n), gap = i > 0 ? n - shown[i - 1] - 1 : 0;
    return html`${gap > 0 && html`<li key=${`gap ${n}`} class="gap"><p>${says("gap", { n: gap })}</p></li>`}
      <li key=${n} data-state=${state}><${Sheet} job=${job} unit=${n} state=${state} label=${upper(sheetLabel(job, n, state))}/><p aria-hidden="true">${state === "printing" ? says("atHand", { unit: String(caption(job, n)) }) : caption(job, n)}</p></li>`;
  })}</ol>`;
}

function Side({ job, log }) {
  const all = total(job), count = { [outputOf(job)]: outOf(job), printing: job.state === "processing" && outOf(job) < all ? 1 : 0, doubt: 0 };
  if (job.in_doubt && (job.state === "held" || job.state === "canceled" && doubtOf(job).from > outOf(job))) count.doubt = doubtOf(job).to - doubtOf(job).from + 1;
  count.waiting = all - outOf(job) - count.printing - count.doubt;
  const ended = ["completed", "canceled", "aborted"].includes(job.state);
  const row = (name, word) => html`<div><dt><span class="state" data-state=${name}><${Icon} name=${name} class=""/>${name === "doubt" && count.doubt ? html`<mark>${word}</mark>` : word}</span></dt><dd class="num">${number(count[name])}</dd></div>`;
  const { media, sides } = job.options ?? {}, paper = [media && paperName(media), sides && t(sides === "one-sided" ? "print.oneSided" : "print.twoSided").toLowerCase()].filter(Boolean).join(", ");
  const fact = (name, value) => value && html`<div><dt>${named(name)}</dt><dd>${value}</dd></div>`;
  const mine = owns(job) && !job.document_gone;
  return html`<aside class="side">
    <h2>${named(unitOf(job))}</h2>
    <dl class="facts">${row(outputOf(job), named(outputOf(job)))}${row("printing", t("state", { kind: "printing" }))}${row("doubt", t("state", { kind: "doubt" }))}${row("waiting", job.unseen ? named("unknown") : ended ? named(job.output === "sent" ? "unsent" : "unprinted") : t("state", { kind: "waiting" }))}${fact("leftOut", job.progress?.left_out && number(job.progress.left_out))}</dl>
    ${log && html`<${Readers} job=${job} log=${log}/>`}
    <h2>${named("details")}</h2>
    <dl class="facts">${fact("number", job.id)}${fact("key", job.of_key ?? job.key)}${fact("from", senderOf(job) && html`<${Sender} job=${job}/>`)}${fact({ label: "label", batch: "label", receipt: "receipt" }[unitOf(job)] ?? "page", pagesOf(job) > 0 && number(pagesOf(job)))}${fact("document", number(copiesOf(job)))}${fact("paper", paper)}<${Places} job=${job} lines=${log?.lines}/>${fact("output", outputInWords(job))}${fact("account", job.options?.["job-account-id"])}${fact("priority", job.priority === 50 ? named("normal") : job.priority || "")}
      ${fact("file", html`${mine && html`<button class="word" type="button" onClick=${() => download(`/v1/jobs/${job.id}/document`, jobName(job), "opened")}>${named("open")}</button>, `}${size(job.bytes)}`)}
      ${job.document_gone ? fact("content", named("deleted")) : fact("kept", html`<${KeptUntil} job=${job}/>`)}</dl>
  </aside>`;
}

const megabytes = (bytes) => (bytes / 1e6).toLocaleString(pageLanguage(), { minimumFractionDigits: 1, maximumFractionDigits: 1 });
const size = (bytes) => (bytes < 1e6 ? says("kilobytes", { size: Math.ceil(bytes / 1e3) }) : says("megabytes", { size: megabytes(bytes) }));

// In doubt: did this page come out? One question fills the page, and the others wait below.

import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { stepAside } from "./actions.js";
import { attempt, confirmed, say } from "./dialog.js";
import { useDoubts, useFetched } from "./fetched.js";
import { html } from "./html.js";
import { aboutUnits } from "./job-words.js";
import { t } from "./messages.js";
import { senderOf } from "./sender.js";
import { mayAnswer, me, post } from "./server.js";
import { Sheet, sheetLabel } from "./sheet.js";
import { thisVisit } from "./visit.js";
import { printers, titleOf } from "./watch.js";
import { WhoAnswers } from "./who-answers.js";
import { aboutUnit, accident, doubtOf, jobName, nameBesidePlace, question, total, unitName, unitOf, upper } from "./words.js";

/** How long an answer can be taken back, in seconds. */
const patience = 5;

/** Names a question. A job may be in doubt more than once. */
const keyOf = (job) => `${job.id}/${job.in_doubt.id ?? job.changed}`;

export function Doubt({ id }) {
  const { doubts, reload } = useDoubts();
  const [done, setDone] = useState([]); // what was answered here, until the servers' list says so, too
  const [said, setSaid] = useState(); // what the last answer did
  if (!doubts) return null;
  const open = doubts.filter((job) => mayAnswer(job) && !done.includes(keyOf(job)));
  const job = open.find((j) => String(j.id) === id) ?? open[0];
  if (!job) return html`<div class="head"><div role="status">${said
    ? html`<h1>${said[0]}</h1><p>${said[1]} ${t("doubt.noOther")}</p>`
    : html`<h1>${t(doubts.length ? "doubt.noneOfYours" : "doubt.none")}</h1><p>${t("doubt.purpose")}</p>`}</div></div>
    ${me.value.name && html`<${Behind} doubts=${doubts.filter((j) => !mayAnswer(j))}/>`}`;
  const others = open.filter((j) => j !== job), here = location.hash;
  const answered = (...text) => {
    setDone((before) => [...before, keyOf(job)]);
    setSaid(text);
    if (others.length > 0 || location.hash !== here) say(text.join(" "));
    reload();
  };
  return html`<${Ask} key=${keyOf(job)} job=${job} answered=${answered}/>
    ${others.length > 0 && html`<section class="section">
      <div class="bar"><h2>${t("doubt.then", { n: others.length })}</h2></div>
      <ul class="rows">${others.map((j) => html`<li key=${j.id}><b>${titleOf(j.prints_at ?? j.printer)}</b>
        <span>${question(j)}<span class="note">${accident(j)} ${jobName(j)}.</span></span>
        <a class="btn" href=${`#/doubt/${j.id}`}>${t("doubt.first")}</a></li>`)}</ul></section>`}`;
}

/** The user's jobs that wait behind somebody else's doubt: the newest at each printer. */
function Behind({ doubts }) {
  const { data } = useFetched(doubts.length ? `/v1/jobs?owner=${encodeURIComponent(me.value.name)}&state=pending&limit=100` : null);
  const waiting = Map.groupBy(data?.jobs.filter((job) => doubts.some(({ id }) => id === job.waits_for)) ?? [], (job) => job.printer);
  return waiting.size > 0 && html`<ul class="rows">${[...waiting].map(([printer, [job]]) => html`<li key=${printer}><b>${titleOf(printer)}</b>
    <span>${t("doubt.behind", { job: jobName(job), id: String(job.waits_for) })} <${WhoAnswers} job=${job.waits_for} printer=${printer}/></span></li>`)}</ul>`;
}

function Ask({ job, answered }) {
  const { from, to } = doubtOf(job), all = total(job), several = from < to, kind = unitOf(job);
  const [row, setRow] = useState(several); // all sheets in a row, to press the last one that is there
  const [last, setLast] = useState(null); // the one that was pressed: so many are there
  const p = printers.value.get(job.prints_at ?? job.printer), where = [nameBesidePlace(p) || job.printer, p?.location].filter(Boolean).join(", ");
  const send = async (body) => {
    const next = body.done ? all + 1 : body.reprint_from ?? body.printed + 1;
    // An answer that names its doubt is safe to repeat at another server. keepalive lets it outlive the page.
    const doubt = job.in_doubt.id, resolve = () => post(`/v1/jobs/${job.id}/resolve`, { ...body, doubt }, { repeatable: Boolean(doubt), keepalive: true });
    if (await attempt("answered", resolve)) answered( // in the language of the page that is shown by then
      next <= all ? t("units.printNow", aboutUnits(job, next, all)) : t("doubt.ended", { job: jobName(job) }),
      `${where}.${body.reprint_from ? ` ${t("doubt.discard", { kind })}` : ""}`);
  };
  const pending = usePending(send);
  const show = (asRow, pressed) => { pending.takeBack(); setRow(asRow); setLast(pressed); };
  const nobody = async () => {
    pending.takeBack();
    const left = from === to && from === all ? "" : t("units.dropped", aboutUnits(job, from, all));
    if (await confirmed({ title: t("doubt.end", { job: jobName(job) }), text: left, yes: t("doubt.dropRest") })) await send({ done: true });
  };
  const rest = (n) => (n < all ? t("units.printThen", aboutUnits(job, n + 1, all)) : t("doubt.wasLast", { kind }));
  const again = t("doubt.again", { ...aboutUnit(job, from), kind: from === all ? "alone" : from + 1 === all ? "andLast" : "andRest", from: from + 1, to: all });
  const whole = kind === "document", sender = senderOf(job), link = html`<a href=${`#/jobs/${job.id}`}>${jobName(job)}</a>`;
  return html`<article class="ask">
    <div class="q1">
      <h1><span>${accident(job)}</span>${t(row && !whole ? "doubt.pressLast" : "doubt.look", aboutUnit(job, from))}</h1>
      <p>${t("doubt.go", { kind: p?.location && "located", printer: nameBesidePlace(p) || job.printer, location: p?.location })} <${Lies} job=${job} unit=${from} several=${several}/>${" "}
        ${t(sender ? "doubt.jobFrom" : "doubt.job", { job: link, sender })}${job.reserved && ` ${t("doubt.blocks")}`}</p>
    </div>
    <div class=${row && !whole ? "evidence row" : "evidence"}>${row && !whole
      ? html`<${Row} job=${job} from=${from} to=${to} last=${last} press=${(n) => show(true, n)}/>`
      : html`<${Neighbours} job=${job} unit=${from}/>`}</div>
    <${Answers} key=${`${row}/${last}`} pending=${pending} answers=${row && !whole
      ? last === null ? [] : [[Full, last ? t("doubt.isLast", aboutUnit(job, last)) : t("doubt.noneThere", { kind }), rest(last), { printed: last }]]
      : [[Full, t("doubt.yes", { kind }), rest(from), { printed: from }],
        [Torn, t("doubt.no", { kind }), again, { reprint_from: from }]]}>
      ${!whole && (!row ? from > 1 && html`<button class="word" type="button" onClick=${() => show(true, null)}>${t("doubt.earlier", { kind })}</button>`
        : !several && html`<button class="word" type="button" onClick=${() => show(false, null)}>${t("doubt.back")}</button>`)}
      <button class="word" type="button" onClick=${nobody}>${t("doubt.dropRest")}</button>
      ${job.reserved && html`<button class="word" type="button" onClick=${() => stepAside(job)}>${t("doubt.stepAside")}</button>`}
    <//>
  </article>`;
}

/** Says where the sheet lies: others may have printed since. */
function Lies({ job, unit, several }) {
  const { data } = useFetched(`/v1/jobs?printer=${encodeURIComponent(job.printer)}&limit=20`);
  if (!data) return null;
  const since = !job.reserved && (job.inside || data.jobs.some((j) => j.id !== job.id && j.changed > job.changed && j.printed > 0));
  if (several) return t(since ? "doubt.lastBelow" : "doubt.lastOnTop", aboutUnit(job, unit));
  return t(since ? "doubt.below" : "doubt.onTop", aboutUnit(job, unit));
}

/** The page in doubt between the ones before and after it. */
function Neighbours({ job, unit }) {
  const figure = (n, state, says) => html`<figure>${n > 0 && n <= total(job) && html`
    <${Sheet} job=${job} unit=${n} state=${state} width=${480} label=${t("doubt.picture", aboutUnit(job, n))}/>
    <figcaption><b>${upper(unitName(job, n, ["doubt.caption", "doubt.captionOfCopy"]))}</b>${t(says, aboutUnit(job, n))}</figcaption>`}</figure>`;
  return html`${figure(unit - 1, "printed", "doubt.cameOut")}${figure(unit, "doubt", "doubt.lookFor")}${figure(unit + 1, "waiting", "doubt.notSent")}`;
}

/** The sheets that may be there, and the one before them. 0 stands for none. */
function Row({ job, from, to, last, press }) {
  const first = Math.max(1, Math.min(from, to - 30) - 5), units = Array.from({ length: to - first + 1 }, (_, i) => first + i);
  return html`<ol class="pages press">${units.map((n) => html`<li key=${n} data-state=${n < from ? "printed" : "doubt"}>
    <button type="button" class="leaf" aria-pressed=${last === n} aria-label=${sheetLabel(job, n, n < from ? "printed" : "doubt")} onClick=${() => press(n)}>
      <${Sheet} job=${job} unit=${n} state="printed"/></button><p aria-hidden="true">${n}</p></li>`)}
    ${first === 1 && html`<li><button type="button" class="word" aria-pressed=${last === 0} onClick=${() => press(0)}>${t("doubt.noneButton", { kind: unitOf(job) })}</button></li>`}</ol>`;
}

const Full = () => html`<svg viewBox="0 0 40 52" aria-hidden="true"><path d="M5 3h30v46H5z" fill="currentColor" fill-opacity=".08"/><path d="M11 11h12M11 18h18M11 23h18M11 28h18M11 33h11"/></svg>`;
const Torn = () => html`<svg viewBox="0 0 40 52" aria-hidden="true"><path d="M5 25V3h30v19l-5 4-5-3-6 5-5-3-4 3z" fill="currentColor" fill-opacity=".08"/><path d="M11 11h12M11 18h18"/><path d="M5 31v18h30V29" stroke-dasharray="2.5 3"/></svg>`;

/**
 * The answer that was pressed. It is sent when nobody has taken it back for a while, or at once when the question goes out
 * of sight: the person walks on, and believes that it is answered.
 */
function usePending(send) {
  const [pressed, setPressed] = useState(null);
  const [left, setLeft] = useState(patience);
  const unsent = useRef(null), visit = useRef(thisVisit());
  const flush = () => {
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
    pressed, left,
    press: (i, body) => { unsent.current = () => send(body); setLeft(patience); setPressed(i); },
    takeBack: () => { unsent.current = null; setPressed(null); },
  };
}

/** The answers, of which none is the main one. The second click of a double click does nothing: it may have begun on another page. */
function Answers({ answers, pending: { pressed, left, press, takeBack }, children }) {
  return html`<div class="answers">
    ${answers.map(([Drawing, title, does, body], i) => html`<button class="answer" type="button" aria-pressed=${pressed === i} onClick=${(event) => event.detail < 2 && (pressed === i ? takeBack() : press(i, body))}>
      <${Drawing}/><b>${title}</b><span>${pressed === i && left > 0 ? t("doubt.countdown", { seconds: left }) : does}</span></button>`)}
    <p class="sr" role="status">${pressed !== null && t("doubt.pressed", { answer: answers[pressed][1], n: patience })}</p>
    <div class="others">${children}</div>
  </div>`;
}

// In doubt: did this page come out? One question fills the page, and the others wait below.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { obstacle, stepAside } from "../jobs/actions.js";
import { attempt, confirmed, say } from "../lib/dialog.js";
import { Answers, usePending } from "./doubt-answers.js";
import { answerOf, answersTo, Count, isUniform, restAfter, Specimen } from "./doubt-count.js";
import { distinctName, EndsHold, GoTo, keyAndTime } from "./doubt-facts.js";
import { LabelName, nameOf } from "./doubt-names.js";
import { Settled } from "./doubt-settled.js";
import { AskTogether, groupOf, tornAdvice } from "./doubt-together.js";
import { useDoubts, useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { aboutUnits, looksAlike, outputOf } from "../jobs/job-words.js";
import { t } from "../lib/messages.js";
import { languages } from "../printers/printer-languages.js";
import { pagesOf } from "../jobs/progress.js";
import { senderOf } from "../lib/sender.js";
import { mayAnswer, me, post } from "../lib/server.js";
import { askPartial } from "../jobs/unconfirmed.js";
import { isOnRoll, large, Sheet, sheetLabel } from "../jobs/sheet.js";
import { titleOf } from "../lib/watch.js";
import { WhoAnswers } from "./who-answers.js";
import { aboutUnit, accident, doubtOf, isCounted, jobName, outOf, question, total, unitName, unitOf, upper } from "../lib/words.js";

/** Names a question. A job may be in doubt more than once. */
const keyOf = (job) => `${job.id}/${job.in_doubt.id ?? job.changed}`;

/** The page keeps to the first question that it shows. Only a press opens another, so that no answer goes to the wrong one. */
export function Doubt({ id }) {
  const { doubts, reload } = useDoubts();
  const [own, setOwn] = useState({}); // what was answered here, by question
  const [shown, setShown] = useState({}); // asked is the job as it was first shown; over says that its question has gone
  if (!doubts && !shown.asked) return null;
  const open = (doubts ?? []).filter((job) => mayAnswer(job) && !own[keyOf(job)]);
  shown.asked ??= open.find((j) => !id || String(j.id) === id);
  const { asked } = shown, job = asked && !shown.over && open.find((j) => keyOf(j) === keyOf(asked));
  shown.over = asked && !job;
  if (job) shown.group ??= groupOf(job, open); // no job joins it later: it would count as missing
  const group = job ? shown.group.filter((j) => open.some((x) => keyOf(x) === keyOf(j))) : [];
  const others = open.filter((j) => !group.some((x) => x.id === j.id)), here = location.hash;
  const answered = (answer, which = asked) => {
    setOwn((before) => ({ ...before, [keyOf(which)]: answer }));
    const next = location.hash.match(/^#\/doubt\/(\d+)/)?.[1], another = next && !group.some((j) => String(j.id) === next);
    if (location.hash !== here) say(t(another ? "doubt.another" : "doubt.saved", { job: distinctName(which) })); // in the language of the page that is shown by then
    reload();
  };
  const settled = asked || /^[1-9]\d{0,14}$/.test(id) && !doubts.some((j) => String(j.id) === id);
  return html`${job && shown.group.length > 1 ? html`<${AskTogether} key=${keyOf(job)} group=${group} answer=${(j, answer) => resolve(j, answer).then(() => answered(answer, j))}/>`
    : job ? html`<${Ask} key=${keyOf(job)} job=${job} answered=${answered} isOver=${() => shown.over}/>` : html`<div class="head"><div role="status">${settled
      ? html`<${Settled} id=${asked?.id ?? Number(id)} asked=${asked} group=${shown.group} own=${asked && own[keyOf(asked)]}/>${!others.length && html`<p>${t("doubt.noOther")}</p>`}`
      : others.length ? html`<h1>${t("doubt.whoAnswers")}</h1>`
      : html`<h1>${t(doubts.length ? "doubt.noneOfYours" : "doubt.none")}</h1><p>${t("doubt.purpose")}</p>`}</div></div>`}
    ${!open.length && me.value.name && html`<${Behind} doubts=${doubts?.filter((j) => !mayAnswer(j)) ?? []}/>`}
    ${others.length > 0 && html`<section class="section">
      <div class="bar"><h2>${t("doubt.then", { n: others.length })}</h2></div>
      <ul class="rows">${others.map((j) => html`<li key=${j.id}><b>${titleOf(j.prints_at ?? j.printer)}</b>
        <span>${question(j)}<span class="note">${accident(j)} ${distinctName(j)}.</span></span>
        <a class="btn" href=${`#/doubt/${j.id}`} onClick=${() => String(j.id) === id && setShown({ asked: j })}>${t(job ? "doubt.first" : "doubt.open")}</a></li>`)}</ul></section>`}`;
}

/** The user's jobs that wait behind somebody else's doubt: the newest at each printer. */
function Behind({ doubts }) {
  const { data } = useFetched(doubts.length ? `/v1/jobs?owner=${encodeURIComponent(me.value.name)}&state=pending&limit=100` : null);
  const waiting = Map.groupBy(data?.jobs.filter((job) => doubts.some(({ id }) => id === job.waits_for)) ?? [], (job) => job.printer);
  return waiting.size > 0 && html`<ul class="rows">${[...waiting].map(([printer, [job]]) => html`<li key=${printer}><b>${titleOf(printer)}</b>
    <span>${t("doubt.behind", { job: jobName(job), id: String(job.waits_for) })} <${WhoAnswers} job=${job.waits_for} printer=${printer}/></span></li>`)}</ul>`;
}

/** Sends an answer. It names its doubt, so it is safe to repeat at another server. keepalive lets it outlive the page. */
const resolve = (job, { came_out, partial }) =>
  post(`/v1/jobs/${job.id}/resolve`, { came_out, partial, doubt: job.in_doubt.id }, { repeatable: Boolean(job.in_doubt.id), keepalive: true });

/** Like aboutUnit, but a label is named with the text that tells it from the others. */
function aboutLabel(job, unit, texts) {
  const about = aboutUnit(job, unit), { differs } = nameOf(texts, unit);
  return differs ? { ...about, unit: `${about.unit} (${differs})` } : about;
}

/** The two answers about one unit. */
function yesOrNo(job, unit, texts) {
  const all = total(job), kind = unitOf(job);
  const again = t("doubt.again", { ...aboutLabel(job, unit, texts), kind: unit === all ? "alone" : unit + 1 === all ? "andLast" : "andRest", from: unit + 1, to: all });
  return [{ title: t("doubt.yes", { kind }), does: restAfter(job, unit), came_out: unit }, { title: t("doubt.no", { kind }), does: again, came_out: unit - 1, torn: true }];
}

/** What to check, where a glance at the top of the pile would mislead. */
function adviceOn(job) {
  const kind = unitOf(job), n = pagesOf(job), paper = languages.find((l) => l.format === job.format)?.paper;
  const size = n > 1 && paper !== "receipts" && t("doubt.size", { kind: paper === "labels" && "label", n });
  if (kind === "batch" || kind === "document") return [t("doubt.check", { kind }), size].filter(Boolean).join(" ");
  if (job.per_sheet > 1 && job.options?.sides?.startsWith("two")) return t("doubt.check", { kind: "sides" });
  return !isCounted(job) && total(job) > 1 && (kind === "label" || job.copies > 1) ? t("doubt.check", { kind: "alike" }) : "";
}

/** A move or a forced stop does not wait for a printer that has stopped, so it may still hold pages. */
const mayBeInside = (job) => Boolean(job.prints_at) || job.in_doubt.code?.endsWith("-by-force");

/** Later jobs were in the printer at the same time, and may have come out after this one. */
const mayBeSplit = (job) => Boolean(job.reserved && job.inside);

function Ask({ job, answered, isOver }) {
  const { from, to } = doubtOf(job), several = from < to, kind = unitOf(job), counted = looksAlike(job);
  const [row, setRow] = useState(several && !counted); // all sheets in a row, to press the last one that is there
  const [earlier, setEarlier] = useState(false); // the row also has sheets that should be there
  const [last, setLast] = useState(null); // the one that was pressed, or the number that was typed: so many are there
  const [texts, setTexts] = useState({}); // the fields of each label; a counted job has none, because its serial numbers are not known
  const onText = (unit, fields) => !counted && total(job) > 1 && setTexts((before) => ({ ...before, [unit]: fields }));
  const send = (answer) => attempt("answered", () => resolve(job, answer).then(() => answered(answer), (problem) => {
    if (problem.code !== "indivisible") throw problem;
    askPartial(job).then((partial) => partial && send({ ...answer, partial, next: NaN }));
  }));
  const pending = usePending(send);
  const show = (asRow, pressed) => { pending.takeBack(); setRow(asRow); setLast(pressed); };
  const dropRest = async () => {
    pending.takeBack();
    const text = [to < total(job) && t("units.dropped", aboutUnits(job, to + 1, total(job))), t("doubt.notAgain")].filter(Boolean).join(" ");
    if (!await confirmed({ title: t("job.cancelTitle", { job: jobName(job) }), text, yes: t("doubt.dropRest") })) return;
    if (isOver()) say(`${t("failure.not", { kind: "canceled" })} ${t("failure.next", { kind: "doubt-answered" })}`);
    else if (await attempt("canceled", () => post(`/v1/jobs/${job.id}/cancel`))) answered({});
  };
  const answers = counted ? answersTo(job, last) : !row ? yesOrNo(job, from, texts) : last === null ? []
    : [answerOf(job, last, last ? t("doubt.isLast", aboutLabel(job, last, texts)) : t("doubt.noneThere", { kind }))];
  const box = useRef();
  useLayoutEffect(() => { if (counted && answers.length) box.current.scrollIntoView({ block: "nearest" }); }, [answers.length]); // on a phone
  const sender = senderOf(job), link = html`<a href=${`#/jobs/${job.id}`}>${jobName(job)}</a> (${keyAndTime(job)})`;
  return html`<article class="ask">
    <div class="q1">
      <h1><span>${accident(job)}</span>${t(counted ? "doubt.count" : row ? "doubt.pressLast" : kind === "label" && total(job) === 1 ? "doubt.lookAtThis" : "doubt.look", aboutUnit(job, from))}</h1>
      <p class="go"><${GoTo} job=${job}/></p>
      <p>${!counted && html`<${Lies} job=${job} unit=${from} several=${several}/>`}${" "}
        <b>${adviceOn(job)}${row && ` ${t("doubt.gap")}`}${tornAdvice(job)}</b> ${t(sender ? "doubt.jobFrom" : "doubt.job", { job: link, sender })}${job.reserved && ` ${t("doubt.blocks")}`}</p>
      ${mayBeSplit(job) && html`<p>${t("doubt.split")}</p>`}
      ${mayBeInside(job) && html`<p><b>${t("doubt.inside")}</b></p>`}
      ${job.in_doubt.gave_up_after && html`<p>${t("doubt.gaveUp", { tries: job.in_doubt.gave_up_after })}</p>`}
      <${EndsHold} jobs=${[job]}/>
    </div>
    <div class=${row ? "evidence row" : counted ? "evidence" : "evidence one"} data-roll=${isOnRoll(job) || undefined}>${row
      ? html`<${Row} job=${job} from=${from} to=${to} earlier=${earlier} last=${last} texts=${texts} onText=${onText} press=${(n) => show(true, n)}/>`
      : counted && isUniform(job) ? html`<${Specimen} job=${job} unit=${from}/>` : html`<${Neighbours} job=${job} from=${from} to=${to} texts=${texts} onText=${onText}/>`}</div>
    <div class="answers" ref=${box}>
      ${counted && html`<${Count} job=${job} count=${last} onCount=${(n) => show(false, n)}/>`}
      <${Answers} key=${`${row}/${last}`} pending=${pending} answers=${answers}/>
      <div class="others">
        ${!counted && from > 1 && !(row && earlier) && html`<button class="word" type="button" onClick=${() => { setEarlier(true); show(true, null); }}>${t("doubt.earlier", { kind })}</button>`}
        ${!counted && row && !several && html`<button class="word" type="button" onClick=${() => show(false, null)}>${t("doubt.back")}</button>`}
        ${mayBeSplit(job) && html`<button class="word" type="button" onClick=${() => show(!counted, 0)}>${t("doubt.wholeAgain")}</button>`}
        ${!obstacle(job, "cancel") && html`<button class="word" type="button" onClick=${dropRest}>${t("doubt.dropRest")}</button>`}
        ${job.reserved && html`<button class="word" type="button" onClick=${() => stepAside(job)}>${t("doubt.stepAside")}</button>`}
      </div>
    </div>
  </article>`;
}

/** Says where the sheet lies: others may have printed since. */
function Lies({ job, unit, several }) {
  const { data } = useFetched(`/v1/jobs?printer=${encodeURIComponent(job.printer)}&limit=20`);
  if (!data) return null;
  const since = job.inside || (!job.reserved && data.jobs.some((j) => j.id !== job.id && j.changed > job.changed && outOf(j) > 0));
  if (!since && ["label", "batch"].includes(unitOf(job))) return t("doubt.strip");
  if (several) return t(since ? "doubt.lastBelow" : "doubt.lastOnTop", aboutUnit(job, unit));
  return t(since ? "doubt.below" : "doubt.onTop", aboutUnit(job, unit));
}

/** The first page in doubt, between the last that came out and the first that was not sent. */
function Neighbours({ job, from, to, texts, onText }) {
  const figure = (n, state, says) => html`<figure class=${n === from ? "sought" : undefined}>${n > 0 && n <= total(job) && html`
    <${Sheet} job=${job} unit=${n} state=${state} width=${n === from ? large : 480} noted=${n === from} label=${t("doubt.picture", aboutUnit(job, n))} onText=${(fields) => onText(n, fields)}/>
    <figcaption><b>${upper(unitName(job, n, ["doubt.caption", "doubt.captionOfCopy"]))}</b><${LabelName} ...${nameOf(texts, n)}/>${t(says, { ...aboutUnit(job, n), units })}</figcaption>`}</figure>`;
  const units = t("units.name", aboutUnits(job, from, to));
  return html`${figure(from - 1, outputOf(job), outputOf(job) === "printed" ? "doubt.cameOut" : "doubt.sent")}${figure(from, "doubt", looksAlike(job) ? "doubt.range" : "doubt.lookFor")}${figure(to + 1, "waiting", "doubt.notSent")}`;
}

/** The sheets that may be there, and the one before them. 0 stands for none. */
function Row({ job, from, to, earlier, last, texts, onText, press }) {
  const first = Math.max(1, earlier ? Math.min(from, to - 30) - 5 : from - 1), units = Array.from({ length: to - first + 1 }, (_, i) => first + i);
  return html`<ol class="pages press">${units.map((n) => html`<li key=${n} data-state=${n < from ? "printed" : "doubt"}>
    <button type="button" class="leaf" aria-pressed=${last === n} onClick=${() => press(n)}>
      <${Sheet} job=${job} unit=${n} state="printed" width=${isOnRoll(job) ? large : 480} noted label=${sheetLabel(job, n, n < from ? outputOf(job) : "doubt")} onText=${(fields) => onText(n, fields)}/></button>
    <p aria-hidden="true">${n}<${LabelName} ...${nameOf(texts, n)}/></p></li>`)}
    ${first === 1 && html`<li><button type="button" class="word" aria-pressed=${last === 0} onClick=${() => press(0)}>${t("doubt.noneButton", { kind: unitOf(job) })}</button></li>`}</ol>`;
}

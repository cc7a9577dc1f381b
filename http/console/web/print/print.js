// Print a file: drop it, choose a printer, check the preview, and it is on its way.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { failure } from "../lib/dialog.js";
import { useFetched } from "../lib/fetched.js";
import { keepPrinter, kept } from "../lib/frame.js";
import { html } from "../lib/html.js";
import { useHeld } from "../jobs/job-cures.js";
import { paperName } from "../jobs/job-words.js";
import { AskLanguage, unknownLanguage } from "../printers/language.js";
import { t } from "../lib/messages.js";
import { Caption, Paper, postFile, usePreview } from "./preview.js";
import { PrinterPicker } from "../printers/printer-picker.js";
import { destinationOf } from "../printers/redirect.js";
import { isRedirected } from "../board/triage.js";
import { Unread } from "../lib/report.js";
import { get, may, me, newKey, post } from "../lib/server.js";
import { isolate } from "../lib/text.js";
import { useRemedies } from "./warnings.js";
import { printers } from "../lib/watch.js";
import { WhoAnswers } from "../doubt/who-answers.js";
import { byName, failureOf, isAway, jobName, notice, trouble } from "../lib/words.js";

/** The printer at which the user has printed last. Most people print at the same place. */
const lastPrinter = () => ((kept("printer-user") ?? "") === me.value.name ? kept("printer") : null);

/** The field for pages also takes the word for all of them. presets count where the form has no field. */
const optionsOf = (form, presets) => new URLSearchParams([...Object.entries(presets).filter(([name]) => !form.elements[name]), ...new FormData(form)].filter(([name, value]) => value && !(name === "page-ranges" && /^\p{L}/u.test(value))));

/**
 * For a button that takes the focus only when its click is complete. Leaving the printer's field may choose a printer, whose
 * options would move the button from under the pointer.
 */
const focusLate = { onMouseDown: (event) => event.preventDefault(), onClick: (event) => event.currentTarget.focus() };

export function Print({ query }) {
  const held = useHeld(query);
  return held && (held.problem ? html`<div class="head"><h1>${t("frame.print")}</h1></div><${Unread} problem=${held.problem}/>` : html`<${Form} held=${held}/>`);
}

/** held may have a job that the new one replaces, with its file and its options. */
function Form({ held }) {
  const [file, setFile] = useState(held.file ?? null);
  const replaced = file && file === held.file ? held.job : undefined, presets = replaced ? held.options : {};
  const [over, setOver] = useState(false);
  const [last] = useState(lastPrinter);
  const [chosen, setChosen] = useState(held.job?.printer ?? null); // "" while what was typed names no printer
  const [sending, setSending] = useState(false);
  const [problem, setProblem] = useState(null);
  const [asked, setAsked] = useState("");
  const key = useRef(held.file && newKey()), picker = useRef(), form = useRef();
  const offered = byName(printers.value.values()).filter((x) => may("submit", x.name));
  const usual = offered.find((x) => x.name === last) ?? offered.find((x) => x.default || offered.length === 1);
  const p = chosen === null ? usual : offered.find((x) => x.name === chosen);
  const { data: settings } = useFetched(p ? `/v1/printers/${encodeURIComponent(p.name)}` : null);
  const shown = usePreview(file, p?.name, asked, JSON.stringify([settings?.changed, settings?.status.map((d) => d.formats)]));
  const follow = () => { if (form.current?.checkValidity()) setAsked(String(optionsOf(form.current, presets))); };
  const [warnings, moreOptions] = useRemedies(key.current, shown.preview?.warnings, shown.preview?.reason, presets);
  useLayoutEffect(() => setProblem((last) => (last?.settled ? last : null)), [p?.name, asked]); // one that may yet print must stay
  useLayoutEffect(follow); // fields also come and go with the printer and the file
  if (!offered.length) return html`<div class="head"><div><h1>${t("frame.print")}</h1><p>${t("print.noPrinter")}</p></div></div>`;

  const take = (next) => { // the same file under the same key cannot print twice, however often it is sent
    if (!next) return;
    key.current = newKey();
    setFile(next);
    setProblem(null);
  };
  const drop = (event) => {
    event.preventDefault();
    setOver(false);
    if (event.dataTransfer.files.length > 1) setProblem([t("failure.not", { kind: "sent" }), t("print.oneFile")]);
    else take(event.dataTransfer.files[0]);
  };
  const refused = !shown.stale && isRefused(shown);
  const send = async (event) => {
    event.preventDefault();
    if (sending || refused) return;
    if (!file) return picker.current.click();
    const options = optionsOf(event.target, presets);
    options.set("name", replaced ? file.name : file.name.replace(/\.[a-z0-9]{1,5}$/i, ""));
    keepPrinter(p.name);
    setSending(true);
    setProblem(null);
    try {
      if (replaced && (await get(`/v1/jobs/${replaced.id}`)).state !== "held") {
        setProblem([t("failure.not", { kind: "sent" }), t("print.notHeld")]);
        return setSending(false);
      }
      const job = await postFile(`/v1/printers/${encodeURIComponent(p.name)}/jobs?${options}`, {
        body: file, headers: { "Idempotency-Key": key.current, "Content-Type": "application/octet-stream" }, // file.type goes by the name alone
      });
      if (replaced) await post(`/v1/jobs/${replaced.id}/cancel`).catch(() => {}); // then it stays held, and the board says so
      location.hash = `#/jobs/${job.id}`;
    } catch (failed) {
      const words = Object.assign(failure(failed, "sent", t("print.print")), { settled: failed.settled });
      setProblem(words);
      failed.settled?.then((last) => setProblem((now) => (now === words ? failure(last, "sent", t("print.print")) : now)));
      setSending(false);
    }
  };
  const all = t("print.all"), own = p && settings?.name === p.name ? settings : undefined;
  const holds = Boolean(me.value.name && (p?.held_by || p?.only_holds));
  return html`<div class="head"><h1>${t("frame.print")}</h1></div>
    <form class="submit" ref=${form} onInput=${follow} onSubmit=${send} onDragOver=${(event) => { event.preventDefault(); setOver(true); }} onDragLeave=${() => setOver(false)} onDrop=${drop}>
      <div class="desk" data-over=${over ? "" : undefined}><div class="bed">${file
        ? html`<${Paper} name=${isolate(file.name)} ...${shown} unplaced=${!p}/>`
        : html`<div class="sheet" data-state="none"><b>${t("print.drop")}</b><button class="btn" type="button" onClick=${() => picker.current.click()}>${t("print.choose")}</button></div>`}</div>
        ${shown.preview && html`<${Caption} ...${shown}/>`}</div>
      <div class="options">
        <input ref=${picker} type="file" hidden onChange=${({ target }) => { take(target.files[0]); target.value = ""; }}/>
        ${file && html`<p class="file"><span><b>${isolate(file.name)}</b><span class="note block">${t("print.replace")}</span></span><button class="btn" type="button" onClick=${() => picker.current.click()}>${t("print.chooseOther")}</button></p>`}
        <div><${PrinterPicker} printers=${offered} value=${p?.name ?? ""} near=${(p ?? usual)?.name} onChange=${setChosen} label=${t("print.printer")} required/>
          ${p && html`<p class="note readiness">${readiness(p, holds)} <${WhoAnswers} job=${p.waits_for} printer=${p.name}/></p>`}</div>
        ${replaced && html`<p class="note">${t("print.replaces", { job: jobName(replaced) })}</p>`}
        <${Obstacle} ...${shown}/>
        ${warnings}
        <div class="pair">
          <label class="field"><span>${t("print.copies")}</span><input name="copies" type="number" defaultValue=${presets.copies ?? "1"} min="1" max="9999" inputmode="numeric" required/></label>
          <label class="field"><span>${t("print.pages")}</span><input name="page-ranges" defaultValue=${presets["page-ranges"] ?? all} pattern=${`${all}|${all.toLowerCase()}|([0-9 ,;–]|-)+`} title=${t("print.pagesHint")}/></label>
        </div>
        ${own && html`<${Choices} key=${p.name} choices=${own.choices} defaults=${{ ...own.defaults, ...presets }}/>`}
        ${!holds && html`<label class="check"><input name="hold" type="checkbox" value="true"/>${t("print.hold")}</label>`}
        ${moreOptions}
        <div class="send">${problem && html`<div class="problem" role="alert"><p><mark>${problem[0]}</mark> ${problem[1]}</p></div>`}
          <button class="btn ink tall full" ...${focusLate} formNoValidate=${!file} aria-disabled=${sending || refused ? "true" : undefined}>${t(sending ? "print.sending" : file ? "print.print" : "print.chooseFirst")}</button></div>
      </div>
    </form>`;
}

/** How the printer is, where it stands, and whether a job will wait. holds: until its owner releases it. */
function readiness(p, holds) {
  const stopped = p.paused || p.paused_by ? notice(p) : p.state === "stopped" && (isAway(p) ? t("print.away") : trouble(p)[0]);
  const state = (p.accepting && stopped) || notice({ ...p, paused: false }) || t("print.state", { kind: p.processing ? "printing" : p.only_holds ? "state" : p.unchecked ? "unchecked" : p.checked });
  const wait = p.accepting && (holds ? t("print.held") : stopped && t("print.waits"));
  return `${[state, wait, isRedirected(p) ? t("picker.redirected", { place: destinationOf(p) }) : p.location].filter(Boolean).join(". ")}.`;
}

/** What the printer lets people choose. What it does not offer is not asked, and its default options come first. */
function Choices({ choices: { sides = [], media = [] } = {}, defaults = {} }) {
  const usual = defaults.sides ?? sides[0], papers = [...new Set([defaults.media ?? media[0], ...media])];
  return html`${sides.length > 1 && html`<fieldset class="field"><legend>${t("print.sides")}</legend><div class="choice">
      <label><input type="radio" name="sides" value="one-sided" defaultChecked=${usual === "one-sided"}/>${t("print.oneSided")}</label>
      <label><input type="radio" name="sides" value=${usual === "one-sided" ? "two-sided-long-edge" : usual} defaultChecked=${usual !== "one-sided"}/>${t("print.twoSided")}</label></div></fieldset>`}
    ${media.length > 1 && html`<label class="field"><span>${t("print.paper")}</span><select name="media">${papers.map((m) => html`<option value=${m}>${paperName(m)}</option>`)}</select></label>`}`;
}

/** Whether the preview shows that the file cannot be printed at all. */
const isRefused = ({ preview, problem }) => (problem ? [400, 409, 415, 422].includes(problem.status) && !problem.type.endsWith("no-picture") : Boolean(preview?.failure && !preview.png));

/** Why the file would not print, or why nobody can tell. */
function Obstacle({ preview, problem }) {
  if (!problem && !preview?.failure) return null;
  const inContent = preview?.reason?.startsWith("content-"); // the server's advice for these is about a job that was already sent
  return html`<div class="problem" role="alert"><p>${t(problem && !isRefused({ problem }) ? "print.noPreview" : preview?.png ? "print.misprint" : "print.refused")}</p>
    <p>${problem ? failure(problem, "shown")[1] : inContent ? t("problem", { kind: preview.reason }) : failureOf(preview)}</p>
    ${preview?.reason === unknownLanguage && html`<p><${AskLanguage} printer=${preview.printer}/></p>`}</div>`;
}

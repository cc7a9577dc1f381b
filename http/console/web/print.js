// Print a file: drop it, choose a printer, and it is on its way.

import { useEffect, useRef, useState } from "preact/hooks";
import { useFetched } from "./fetched.js";
import { keep, kept } from "./frame.js";
import { html } from "./html.js";
import { call, may, newKey } from "./server.js";
import { printers } from "./watch.js";
import { byName, failure, isAway, notice, paperName, printerName, trouble } from "./words.js";

export function Print() {
  const [file, setFile] = useState(null);
  const [over, setOver] = useState(false);
  const [chosen, setChosen] = useState(kept("printer"));
  const [sending, setSending] = useState(false);
  const [problem, setProblem] = useState(null);
  const key = useRef(), picker = useRef();
  const offered = byName(printers.value.values()).filter((x) => may("submit", x.name));
  const p = printers.value.get(chosen) ?? offered.find((x) => x.default) ?? offered[0];
  const { data: settings } = useFetched(p ? `/v1/printers/${encodeURIComponent(p.name)}` : null);
  if (!p) return html`<div class="head"><div><h1>Print a file</h1><p>There is no printer that you may use. Ask whoever looks after the printers here.</p></div></div>`;

  const take = (next) => { // the same file under the same key cannot print twice, however often it is sent
    if (!next) return;
    key.current = newKey();
    setFile(next);
    setProblem(null);
  };
  const drop = (event) => { event.preventDefault(); setOver(false); take(event.dataTransfer.files[0]); };
  const send = async (event) => {
    event.preventDefault();
    if (!file) return picker.current.click();
    const options = new URLSearchParams([...new FormData(event.target)].filter(([, value]) => value && value !== "All"));
    options.set("name", file.name.replace(/\.[a-z0-9]{1,5}$/i, ""));
    keep("printer", p.name); // most people print at the same place
    setSending(true);
    try {
      const job = await call("POST", `/v1/printers/${encodeURIComponent(p.name)}/jobs?${options}`, {
        body: file, repeatable: true, headers: { "Idempotency-Key": key.current, "Content-Type": file.type || "application/octet-stream" },
      });
      location.hash = `#/jobs/${job.id}`;
    } catch (failed) {
      setProblem(failure(failed, "sent"));
      setSending(false);
    }
  };
  return html`<div class="head"><h1>Print a file</h1></div>
    <form class="submit" onSubmit=${send} onDragOver=${(event) => { event.preventDefault(); setOver(true); }} onDragLeave=${() => setOver(false)} onDrop=${drop}>
      <div class="desk" data-over=${over ? "" : undefined}><div class="bed">${file
        ? html`<${Preview} file=${file}/>`
        : html`<div class="sheet" data-state="none"><b>Drop a file here</b><button class="btn" type="button" onClick=${() => picker.current.click()}>Choose a file</button></div>`}</div></div>
      <div class="options">
        <input ref=${picker} type="file" hidden onChange=${(event) => take(event.target.files[0])}/>
        ${file && html`<p class="file"><span><b>${file.name}</b><span class="note block">Drop another one to replace it.</span></span><button class="btn" type="button" onClick=${() => picker.current.click()}>Choose</button></p>`}
        <label class="field"><span>Printer</span><select value=${p.name} onChange=${(event) => setChosen(event.target.value)}>
          ${offered.map((x) => html`<option value=${x.name} selected=${x === p}>${printerName(x)}</option>`)}</select><small>${readiness(p)}</small></label>
        <div class="pair">
          <label class="field"><span>Copies</span><input name="copies" type="number" defaultValue="1" min="1" max="9999" inputmode="numeric" required/></label>
          <label class="field"><span>Pages</span><input name="page-ranges" defaultValue="All" pattern="All|[0-9]+(-[0-9]+)?(, ?[0-9]+(-[0-9]+)?)*" title="All, or numbers such as 2-5"/></label>
        </div>
        ${settings?.name === p.name && html`<${Choices} key=${p.name} ...${settings.choices}/>`}
        <label class="check"><input name="hold" type="checkbox" value="true"/>Hold it until I release it</label>
        <div>${problem && html`<div class="problem" role="alert"><p><mark>${problem[0]}</mark> ${problem[1]}</p></div>`}
          <button class="btn ink tall full" aria-disabled=${sending ? "true" : undefined}>${sending ? "Sending" : file ? "Print" : "Choose a file to print"}</button></div>
      </div>
    </form>`;
}

function readiness(p) {
  const stopped = p.paused ? "Paused" : p.state === "stopped" && (isAway(p) ? "It does not answer" : trouble(p)[0]);
  const state = stopped && p.accepting ? `${stopped}. Your job will wait` : notice({ ...p, paused: false }) || (p.processing ? "Printing" : "Ready");
  return [state, p.location].filter(Boolean).join(". ") + ".";
}

/** What the printer lets people choose. What it does not offer is not asked. */
function Choices({ sides = [], media = [] }) {
  return html`${sides.length > 1 && html`<fieldset class="field"><legend>Sides</legend><div class="choice">
      <label><input type="radio" name="sides" value="one-sided" defaultChecked=${sides[0] === "one-sided"}/>One</label>
      <label><input type="radio" name="sides" value="two-sided-long-edge" defaultChecked=${sides[0] !== "one-sided"}/>Both</label></div></fieldset>`}
    ${media.length > 1 && html`<label class="field"><span>Paper</span><select name="media">${media.map((m) => html`<option value=${m}>${paperName(m)}</option>`)}</select></label>`}`;
}

/** The file as far as a browser can show it without its server: pictures, and the beginning of a text. */
function Preview({ file }) {
  const [shown, setShown] = useState({});
  useEffect(() => {
    const url = file.type.startsWith("image/") ? URL.createObjectURL(file) : undefined;
    if (url) setShown({ url });
    else if (file.type.startsWith("text/")) file.slice(0, 4000).text().then((text) => setShown({ text: text.split("\f")[0] }));
    else setShown({ kind: file.name.split(".").pop().toUpperCase() });
    return () => { if (url) URL.revokeObjectURL(url); };
  }, [file]);
  return html`<div class="sheet" data-state="printed" role="img" aria-label=${file.name}>
    ${shown.url && html`<img src=${shown.url} alt=""/>`}${shown.text && html`<pre>${shown.text}</pre>`}${shown.kind && html`<b class="kind">${shown.kind}</b>`}</div>`;
}

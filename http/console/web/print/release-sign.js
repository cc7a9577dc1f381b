// The sign that hangs at a printer: a QR code that opens its release page.

import { useEffect, useState } from "preact/hooks";
import { useFetched } from "../lib/fetched.js";
import { keep, kept } from "../lib/frame.js";
import { html } from "../lib/html.js";
import { baseOf, languages, loadCatalog, readerLanguage, t } from "../lib/messages.js";
import { isolate } from "../lib/text.js";
import { cluster, printers } from "../lib/watch.js";
import { explained, printerName, sentence } from "../lib/words.js";
import { QRCode } from "../people/qr-code.js";

/**
 * Why a sign with this address would fail, as [what is wrong, what to do]; undefined: nothing is known against it.
 * @param {URL} url
 */
function flawOf({ hostname, protocol }) {
  if (/^(localhost|.*\.localhost|127\.[\d.]+|0\.0\.0\.0|\[::1?\])$/.test(hostname)) {
    return [t("sign.local"), t("sign.localAdvice")];
  }
  /** @type {{id: number, http: string}[]} */
  const members = cluster.value?.members ?? [];
  const named = members.filter((m) => m.http.replace(/:\d+$/, "").toLowerCase() === hostname);
  if (named.length > 0 && named.length < members.length) {
    return [t("sign.oneServer", { id: String(named[0].id) }), t("sign.oneServerAdvice")];
  }
  if (protocol === "http:") return [t("sign.plain"), t("sign.plainAdvice")];
}

/**
 * The language of the sign, which is for others to read. Returns the one that is chosen, the one that is shown, and a way to choose.
 * @returns {[string, string, (language: string) => void]}
 */
function useSignLanguage() {
  const [chosen, setChosen] = useState(Object.keys(languages).find((language) => language === kept("sign-language")) ?? baseOf(readerLanguage()));
  const [loaded, setLoaded] = useState({ [baseOf(readerLanguage())]: true });
  useEffect(() => {
    loadCatalog(chosen, "-later").then((is) => setLoaded((/** @type {object} */ before) => ({ ...before, [chosen]: is })));
  }, [chosen]);
  /** @param {string} language */
  const choose = (language) => {
    keep("sign-language", language);
    setChosen(language);
  };
  return [chosen, loaded[chosen] ? chosen : "en", choose];
}

/** @param {{id?: string}} props */
export function ReleaseSign({ id = "" }) {
  const p = printers.value.get(id);
  const [server, setServer] = useState(kept("sign") ?? location.origin);
  const [chosen, language, choose] = useSignLanguage();
  const { data, problem } = useFetched(p && `/v1/printers/${encodeURIComponent(id)}/sign?server=${encodeURIComponent(server)}`);
  if (!p)
    return html`<div class="head"><div><h1>${t("printer.unknown", { name: isolate(id) })}</h1><p><a href="#/">${t("sign.allPrinters")}</a></p></div></div>`;
  const sign = !problem && data;
  const flaw = problem ? [t("sign.refused"), explained("sign.refusedAdvice", problem.status, sentence(problem.message))] : sign && flawOf(new URL(sign.url));
  /** @param {Event & {target: HTMLInputElement}} event */
  const change = ({ target }) => {
    const typed = target.value.trim() || location.origin;
    const address = typed.includes("//") ? typed : `${location.protocol}//${typed}`;
    keep("sign", address);
    setServer(address);
  };
  return html`<div class="sign-maker">
      <div class="head"><div><h1>${t("sign.title", { printer: printerName(p) })}</h1><p>${t("sign.howTo")}</p></div>
        <div class="btns"><button class="btn ink" type="button" aria-disabled=${!sign || undefined} onClick=${() => sign && print()}>${t("sign.print")}</button></div></div>
      <label class="field"><span>${t("sign.address")}</span>
        <input name="server" inputmode="url" autocapitalize="none" spellcheck="false" defaultValue=${server} onChange=${change} aria-describedby="flaw"/></label>
      <p id="flaw" class="asked" role="status">${flaw && html`<mark>${flaw[0]}</mark> ${flaw[1]}`}</p>
      <label class="field asked"><span>${t("sign.language")}</span><select onChange=${(/** @type {{target: HTMLSelectElement}} */ event) => choose(event.target.value)}>
        ${Object.entries(languages).map(([value, name]) => html`<option value=${value} lang=${value} selected=${value === chosen}>${name}</option>`)}</select></label>
    </div>
    ${sign && html`<${Paper} p=${p} url=${sign.url} modules=${sign.modules} language=${language}/>`}`;
}

/** @param {{p: {name: string, location?: string}, url: string, modules: string[], language: string}} props */
function Paper({ p, url, modules, language }) {
  const name = printerName(p);
  /** @param {string} key */
  const says = (key) => t(key, {}, language);
  return html`<section class="sign" lang=${language} aria-label=${says("sign.name")}><div>
    <h2 data-long=${name.length > 36 || undefined}>${name}</h2>
    <p class="what">${says("sign.collect")}</p>
    <${QRCode} modules=${modules} label=${says("sign.code")}/>
    <ol><li>${says("sign.scan")}</li><li>${says("sign.signIn")}</li><li>${says("sign.press")}</li></ol>
    <p class="address">${url}</p>
  </div></section>`;
}

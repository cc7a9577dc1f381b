// Signing in: at the site's OpenID provider, with the password of its directory, or with one that printq gave out.

import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { get, me, server } from "../lib/server.js";
import { ending, signIn, signInAs } from "../lib/session.js";
import { sayEnding, sayFailure, sayOutages } from "./sign-in-words.js";
import { isTimeout } from "../lib/words.js";

/** How often the page asks what works, in milliseconds: while something is down, and otherwise. */
const soon = 3000, seldom = 60_000;

/** The page stands in for any other until somebody has signed in. At its own address, the query says where to go on. */
function whereFrom() {
  const [path, query] = location.hash.split("?");
  if (path !== "#/sign-in") return { to: location.hash.startsWith("#/") ? location.hash : "#/" };
  const given = new URLSearchParams(query);
  return { to: given.get("to")?.startsWith("#/") ? given.get("to") : "#/", code: given.get("problem") };
}

/** The ways to sign in, and what is down. null: not known yet. They are read again whenever `again` changes. */
function useMethods(again) {
  const [methods, setMethods] = useState(null);
  useEffect(() => {
    let timer, ended = false;
    const look = async () => {
      const now = await get("/v1/sign-in").catch((problem) => (isTimeout(problem) ? undefined : null));
      if (ended) return;
      if (now === undefined) return look();
      setMethods((known) => now ?? known ?? {});
      timer = setTimeout(look, now && !sayOutages(now).length ? seldom : soon);
    };
    look();
    return () => { ended = true; clearTimeout(timer); };
  }, [again]);
  return methods;
}

export function SignIn() {
  if (ending.value?.why !== "signing-out") return html`<${Form}/>`;
  return html`<main class="door" id="main"><div class="press"><form><h1>printq</h1><p role="status">${sayEnding(ending.value)}</p></form></div></main>`;
}

function Form() {
  const { to, code } = whereFrom();
  const [failure, setFailure] = useState(code ? { code } : null);
  const [busy, setBusy] = useState(false), [wantsToken, setWantsToken] = useState(false), [back, setBack] = useState(false);
  const methods = useMethods(failure), { directory, provider } = methods ?? {};
  const byToken = methods !== null && (wantsToken || !(directory || provider));
  const outages = byToken ? [] : sayOutages(methods ?? {}), down = Boolean(directory?.problem || provider?.problem);

  const form = useRef(), wasDown = useRef(false);
  useLayoutEffect(() => { form.current.querySelector("a, input")?.focus(); }, [methods !== null, byToken]);
  useEffect(() => {
    setBack(wasDown.current && !down);
    if (wasDown.current && !down) setFailure(null);
    wasDown.current = down;
  }, [down]);

  const submit = async (event) => {
    event.preventDefault();
    if (busy) return;
    const fields = new FormData(event.target), password = fields.get("password");
    const isToken = byToken || password.trim().startsWith("pq1_");
    setBusy(true);
    if (failure?.code === "no-answer") setFailure(null);
    try {
      await (isToken ? signIn(password.trim()) : signInAs(fields.get("name").trim(), password));
      if (location.hash.startsWith("#/sign-in")) location.replace(to);
    } catch (problem) {
      setFailure(isTimeout(problem) ? { code: "no-answer" } : { status: problem.status, code: isToken && problem.status === 401 ? "token" : problem.code });
      const field = form.current?.elements.password;
      if (field && problem.status !== 401) field.value = ""; // its owner may walk away, and it may be right
      field?.select();
    }
    setBusy(false);
  };
  const said = [...new Set([...outages, ...(failure ? [sayFailure(failure, provider)] : [])])];

  return html`<main class="door" id="main">
    <div class="press"><form ref=${form} onSubmit=${submit}>
      <h1>printq</h1>
      ${ending.value && html`<p role="alert">${sayEnding(ending.value)}</p>`}
      <div id="wrong" role="alert" hidden=${!said.length}>${said.map((text) => html`<p><mark>${text}</mark></p>`)}</div>
      <p role="status" hidden=${!back || said.length > 0}>${t("signIn.back")}</p>
      ${provider && !byToken && html`<a class=${`btn tall ${provider.problem ? "" : "ink"}`} href=${`${server.value}/v1/sign-in/provider?to=${encodeURIComponent(to)}`}>
        ${provider.name ? t("signIn.with", { name: provider.name }) : t("signIn.withAccount")}</a>`}
      ${provider && directory && !byToken && html`<p>${t("signIn.or")}</p>`}
      ${directory && !byToken && html`<label class="field"><span>${t("signIn.name")}</span>
        <input name="name" type="text" autocomplete="username" autocapitalize="none" autocorrect="off" spellcheck=${false} required/></label>`}
      ${(directory || byToken) && html`
        <label class="field" key=${byToken}><span>${t(byToken ? "signIn.token" : "signIn.password")}</span>
          <input name="password" type="password" autocomplete="current-password" required aria-describedby="wrong"/></label>
        <button class=${`btn tall ${byToken || !provider || provider.problem ? "ink" : ""}`} aria-disabled=${busy}>${t(busy ? "signIn.busy" : "frame.signIn")}</button>`}
    </form></div>
    ${(directory || provider) && html`<p class="under"><button class="btn bare" type="button" onClick=${() => { setWantsToken(!wantsToken); setFailure(null); }}>
      ${t(wantsToken ? "signIn.useAccount" : "signIn.useToken")}</button></p>`}
    ${ending.value && me.value.roles.length > 0 && html`<p class="under"><a class="btn bare" href="#/" onClick=${() => { ending.value = null; }}>${t("signIn.skip")}</a></p>`}
    <p class="under note">${t("signIn.noPassword")}</p>
  </main>`;
}

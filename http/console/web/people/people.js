// People: who may sign in, and what they may do. Without a directory or an OpenID provider, that is a list of access tokens.

import { useEffect } from "preact/hooks";
import { count } from "../lib/english.js";
import { useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { get } from "../lib/server.js";
import { Accounts } from "./accounts.js";
import { Groups } from "./groups.js";
import { AddPassword, Passwords } from "./passwords.js";
import { SignInCheck } from "./sign-in-check.js";

/** @typedef {import("./passwords.js").Token} Token */

export function People() {
  const tokens = useFetched("/v1/tokens", get, 5000).data?.tokens;
  const groups = useFetched("/v1/groups", get, 5000);
  const methods = useFetched("/v1/sign-in", get, 5000);
  useEffect(() => {
    const timer = setInterval(methods.reload, 15000); // the stream does not tell when a directory fails
    return () => clearInterval(timer);
  }, []);
  if (!tokens || !(groups.data || groups.problem)) return null;
  const all = groups.data?.groups ?? [];
  const { directory, provider } = methods.data ?? {};
  if (directory || provider || all.length > 0) return html`<${WithAccounts} tokens=${tokens} groups=${all} methods=${methods.data}/>`;
  return (methods.data || methods.problem) && html`<${OnlyPasswords} tokens=${tokens}/>`;
}

/** @param {{tokens: Token[]}} props */
const OnlyPasswords = ({ tokens }) => html`<div class="head">
    <div><h1>${tokens.length > 0 ? `${count(tokens.length, "access token")} ${tokens.length === 1 ? "is" : "are"} in use` : "Nobody has an access token"}</h1>
      <p>An access token identifies a person or a program.</p></div>
    <div class="btns"><${AddPassword}/></div>
  </div>
  <${Passwords} tokens=${tokens}/>`;

/** @typedef {{directory?: {problem?: string}, provider?: {problem?: string}}} Methods As /v1/sign-in has them. */

/** @param {{tokens: Token[], groups: import("./groups.js").Group[], methods?: Methods}} props */
function WithAccounts({ tokens, groups, methods }) {
  const [headline, text] = headOf(groups.length, methods);
  return html`<div class="head"><div><h1>${headline}</h1><p>${text}</p></div></div>
    <${Groups} groups=${groups}/>
    <${Accounts}/>
    <${SignInCheck} byGroup=${Boolean(methods?.provider)}/>
    <section class="section" id="passwords">
      <div class="bar"><h2>Access tokens</h2></div>
      <${Passwords} tokens=${tokens}/>
      <p class="note after">For programs, and for people without an account. They also work while the directory is down.</p>
      <p class="btns asked"><${AddPassword}/></p>
    </section>`;
}

/**
 * @param {number} groups
 * @param {Methods} [methods]
 */
function headOf(groups, methods) {
  if (methods && (methods.directory?.problem || methods.provider?.problem || !(methods.directory || methods.provider))) {
    return [html`<mark>Signing in with an account fails</mark>`, "Printing continues, and nobody is signed out. The check below says what is wrong."];
  }
  if (groups === 0) return [html`<mark>No account may print yet</mark>`, "Add a group, and choose its permissions."];
  return ["People sign in with their accounts", "Their groups determine their permissions."];
}

// What an administrator does with the servers: adds, replaces and removes them, and decides what stays as it is for a while.

import { chosen } from "./chosen.js";
import { attempt, confirmed } from "./dialog.js";
import { Command } from "./first-run.js";
import { html } from "./html.js";
import { get, homeId, onLoopback, post, remove } from "./server.js";
import { Row } from "./settings.js";
import { addSite } from "./site-actions.js";
import { cluster } from "./watch.js";
import { clock, number, plural, printerName } from "./words.js";

export function Upkeep({ members, more }) {
  const { invitations = [], pinned, version_held: held, log } = more;
  const several = members.length > 1;
  const choices = [["", "Choose one"], ...members.map((m) => [m.id, `Member ${m.id}${m.connected ? "" : ", does not answer"}`])];
  return html`<section class="section">
    <div class="bar"><h2>Upkeep</h2><span class="note">Every change is written down with your name, except letting another member lead</span></div>
    <ul class="rows">
      ${invitations.map((i) => html`<${Row} key=${i.member} title=${`Member ${i.member}`} value=${`May join until ${clock(i.expires)}`} note=${i.replaces && `It takes the place of member ${i.replaces}.`}
        verb="Withdraw" change=${() => withdraw(i.member)}/>`)}
      <${Row} title="Another member" value="It gets a copy of everything, and then takes part" note=${several ? "Add two at a time: four are no safer than three." : "Add two: failover needs three members."} verb="Add one" change=${() => invite()}/>
      ${several && html`<${Row} title="A member is lost" value="A new one takes its place" verb="Replace it" change=${() => replace(choices)}/>
        <${Row} title="A member is not needed" value="It leaves for good" verb="Remove it" change=${() => dismiss(choices)}/>`}
      ${!cluster.value.sites && html`<${Row} title="Printers at another site" value="A small computer there connects them" note="For shops and branches that the members cannot reach." verb="Add a site" change=${addSite}/>`}
      ${(several || pinned) && html`<${Row} title="Who leads" value=${pinned ? `Does not change until ${clock(pinned)}` : "The members decide"} note="If the one that leads stops, another one always takes over." change=${() => pin(pinned)}/>`}
      <${Row} title="After an update" value=${held ? "New features wait" : "New features start when all members have the new program"}
        note=${held ? "So the old program can come back." : "Then the old program cannot come back."} verb=${held ? "Let them start" : "Let them wait"} change=${() => holdVersion(!held)}/>
      ${log && html`<${Row} title="The audit log" value=${`Kept for ${daysOrHours(log.keep)}, at most ${number(log.lines)} lines`}
        note=${log.job_names ? "It has the names of jobs." : "It leaves out the names of jobs."} change=${() => setLog(log)}/>`}
      <${Row} title="A machine was stolen" value="The thief could pretend to be a member" note="Remove that member first." verb="Change the certificates" change=${renewAuthority}/>
    </ul></section>`;
}

/** Lets a new server join, and shows the line that starts it. */
async function invite(replaces) {
  let made;
  if (!await attempt("prepared", async () => { made = await post("/v1/members", { replaces }); })) return;
  const folder = onLoopback ? "" : "/var/lib/"; // whoever tries printq on one machine may not write there
  await confirmed({
    title: "Run this on the machine of the new member", text: `It works once, until ${clock(made.expires)}. The program printq has to be there.${await onlyAt(replaces)}`,
    fields: html`<${Command} text=${`printq serve --join ${made.token} --data ${folder}printq-${made.member}`}/>`, yes: "Done", no: "",
  });
}

/** Names the printers that no other server may drive, if there are any. */
async function onlyAt(id) {
  const { printers } = await get("/v1/printers").catch(() => ({ printers: [] })), tied = new RegExp(`[?&]member=0*${id}(&|$)`);
  const names = printers.filter((p) => p.devices.some((uri) => tied.test(uri))).map(printerName);
  return names.length ? ` Only member ${id} can print on ${names.join(", ")}: change what that prints on.` : "";
}

const withdraw = (id) => attempt("withdrawn", () => remove(`/v1/members/${id}`), { text: `Member ${id} may no longer join.` });

async function replace(choices) {
  const lost = await chosen({ title: "Which member is lost?", text: "It is removed as soon as the new one has a copy of everything, and not before.", yes: "Replace it", choices });
  if (lost) await invite(Number(lost));
}

async function dismiss(choices) {
  const id = await chosen({ title: "Which member is not needed?", text: "It cannot come back. With one less, fewer may stop at once. If it is broken, replace it instead.", yes: "Remove it", choices });
  if (!id) return;
  const alone = await onlyAt(id), own = Number(id) === homeId.value ? " This page came from it: from now on, open it at another member." : "";
  await attempt("removed", () => remove(`/v1/members/${id}`), { text: `Member ${id} leaves. Switch it off when it is gone from this page.${own}${alone}` });
}

async function pin(pinned) {
  const lasts = await chosen({
    title: "Who leads", text: "While you work on the network, the members can keep their parts.", yes: "Change it", value: pinned ? "0s" : "30m",
    choices: [["0s", "The members decide"], ["30m", "Nothing changes for half an hour"], ["2h", "Nothing changes for two hours"], ["24h", "Nothing changes for a day"]],
  });
  if (lasts) await attempt("changed", () => post("/v1/leader/pin", { lasts }), { text: lasts === "0s" ? "The members decide who leads." : "The members keep their parts for now." });
}

const holdVersion = (held) => attempt("changed", () => post(`/v1/version/${held ? "hold" : "release"}`), {
  text: held ? "New features wait." : "New features start when all members have the new program.", back: held && ["Undo", () => holdVersion(false)],
});

/** Takes a duration as the servers write it: "720h0m0s". */
function daysOrHours(keep) {
  const hours = parseInt(keep, 10), [n, unit] = hours % 24 ? [hours, "hour"] : [hours / 24, "day"];
  return `${number(n)} ${plural(n, unit)}`;
}

function setLog({ keep, lines, job_names: names }) {
  const days = String(Math.ceil(parseInt(keep, 10) / 24));
  return confirmed({
    title: "The audit log", text: "A line is deleted when it is too old, or there are too many. It cannot be brought back.",
    fields: html`<label class="field"><span>Days</span><input name="days" type="number" min="1" max="3660" defaultValue=${days} required/></label>
      <label class="field"><span>Lines</span><input name="lines" type="number" min="10000" max="1000000000" defaultValue=${lines} required/><small>A million take up to 700 MB on each member.</small></label>
      <label class="field"><span>Names of jobs</span><select name="names"><option value="yes" selected=${names}>Write them down</option><option value="no" selected=${!names}>Leave them out</option></select><small>Earlier lines stay as they are.</small></label>`,
    yes: "Change it", done: "changed", after: "The audit log is changed.",
    work: (form) => post("/v1/log/settings", {
      keep: form.get("days") === days ? undefined : `${Number(form.get("days"))}d`, // the field rounds hours up
      lines: Number(form.get("lines")), job_names: form.get("names") === "yes",
    }),
  });
}

const renewAuthority = () => confirmed({
  title: "Change the certificates?", text: "Everybody, you too, is signed out, and whoever has no work account needs a new access token. Computers and browsers that were told to trust the old certificates have to be told again.",
  yes: "Change them", done: "changed", after: "The certificates are changed. Give out new access tokens under People.", work: () => post("/v1/authority"),
});

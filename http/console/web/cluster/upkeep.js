// What an administrator does with the servers: adds, replaces and removes them, and decides what stays as it is for a while.

import { chosen } from "../lib/chosen.js";
import { Command } from "../lib/command.js";
import { attempt, confirmed } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { get, homeId, onLoopback, post, remove } from "../lib/server.js";
import { Row } from "../printers/settings.js";
import { addSite } from "./site-actions.js";
import { cluster } from "../lib/watch.js";
import { plural } from "../lib/english.js";
import { clock, number, printerName } from "../lib/words.js";

export function Upkeep({ members, more }) {
  const { invitations = [], pinned, version_held: held, log } = more;
  const several = members.length > 1;
  const choices = [["", "Choose one"], ...members.map((m) => [m.id, `Server ${m.id}${m.connected ? "" : ", does not answer"}`])];
  return html`<section class="section">
    <div class="bar"><h2>Maintenance</h2><span class="note">Every change is recorded in the audit log, except a change of leader</span></div>
    <ul class="rows">
      ${invitations.map((i) => html`<${Row} key=${i.member} title=${`Server ${i.member}`} value=${`May join until ${clock(i.expires)}`} note=${i.replaces && `It takes the place of server ${i.replaces}.`}
        verb="Withdraw" change=${() => withdraw(i.member)}/>`)}
      <${Row} title="New server" value="It copies the cluster’s data, and then becomes a voter" note=${several ? "Add two at a time: four are no safer than three." : "Add two: failover needs three servers."} verb="Add" change=${() => invite()}/>
      ${several && html`<${Row} title="Failed server" value="A new server replaces it" verb="Replace" change=${() => replace(choices)}/>
        <${Row} title="Unused server" value="It leaves the cluster permanently" verb="Remove" change=${() => dismiss(choices)}/>`}
      ${!cluster.value.sites && html`<${Row} title="Printers at another site" value="A site agent connects them" note="For shops and branches that the servers cannot reach." verb="Add a site" change=${addSite}/>`}
      ${(several || pinned) && html`<${Row} title="Leader election" value=${pinned ? `Pinned until ${clock(pinned)}` : "Automatic"} note="If the leader fails, another server always takes over." change=${() => pin(pinned)}/>`}
      <${Row} title="Cluster version" value=${held ? "Held: new features stay off" : "New features start when all servers are upgraded"}
        note=${held ? "You can roll back an upgrade." : "After that, you cannot roll back."} verb=${held ? "Release" : "Hold"} change=${() => holdVersion(!held)}/>
      ${log && html`<${Row} title="Audit log retention" value=${`Kept for ${daysOrHours(log.keep)}, at most ${number(log.lines)} lines`}
        note=${log.job_names ? "Job names are recorded." : "Job names are omitted."} change=${() => setLog(log)}/>`}
      <${Row} title="Certificates" value="Rotate them if a server’s machine was stolen or compromised" note="Remove that server first." verb="Rotate" change=${renewAuthority}/>
    </ul></section>`;
}

/** Lets a new server join, and shows the line that starts it. */
async function invite(replaces) {
  let made;
  if (!await attempt("prepared", async () => { made = await post("/v1/members", { replaces }); })) return;
  const folder = onLoopback ? "" : "/var/lib/"; // whoever tries printq on one machine may not write there
  await confirmed({
    title: "Run this on the machine of the new server", text: `It works once, until ${clock(made.expires)}. printq must be installed there.${await onlyAt(replaces)}`,
    fields: html`<${Command} text=${`printq serve --join ${made.token} --data ${folder}printq-${made.member}`}/>`, yes: "Done", no: "",
  });
}

/** Names the printers that no other server may drive, if there are any. */
async function onlyAt(id) {
  const { printers } = await get("/v1/printers").catch(() => ({ printers: [] })), tied = new RegExp(`[?&]member=0*${id}(&|$)`);
  const names = printers.filter((p) => p.devices.some((uri) => tied.test(uri))).map(printerName);
  return names.length ? ` Only server ${id} can print on ${names.join(", ")}: change the device in the printer’s settings.` : "";
}

const withdraw = (id) => attempt("withdrawn", () => remove(`/v1/members/${id}`), { text: `Server ${id} may no longer join.` });

async function replace(choices) {
  const lost = await chosen({ title: "Which server has failed?", text: "It is removed as soon as the new one has a copy of everything, and not before.", yes: "Replace", choices });
  if (lost) await invite(Number(lost));
}

async function dismiss(choices) {
  const id = await chosen({ title: "Remove a server", text: "It cannot rejoin, and the cluster may tolerate fewer failures. If it is broken, replace it instead.", yes: "Remove", choices });
  if (!id) return;
  const alone = await onlyAt(id), own = Number(id) === homeId.value ? " This page came from it: from now on, open it at another server." : "";
  await attempt("removed", () => remove(`/v1/members/${id}`), { text: `Server ${id} is leaving. Switch it off when it is gone from this page.${own}${alone}` });
}

async function pin(pinned) {
  const lasts = await chosen({
    title: "Leader election", text: "Pin the leader and the voters during network maintenance.", yes: "Save", value: pinned ? "0s" : "30m",
    choices: [["0s", "Automatic"], ["30m", "Pin for half an hour"], ["2h", "Pin for two hours"], ["24h", "Pin for a day"]],
  });
  if (lasts) await attempt("changed", () => post("/v1/leader/pin", { lasts }), { text: lasts === "0s" ? "Leader election is automatic." : "The leader is pinned." });
}

const holdVersion = (held) => attempt("changed", () => post(`/v1/version/${held ? "hold" : "release"}`), {
  text: held ? "The cluster version is held." : "New features start when all servers are upgraded.", back: held && ["Undo", () => holdVersion(false)],
});

/** Takes a duration as the servers write it: "720h0m0s". */
function daysOrHours(keep) {
  const hours = parseInt(keep, 10), [n, unit] = hours % 24 ? [hours, "hour"] : [hours / 24, "day"];
  return `${number(n)} ${plural(n, unit)}`;
}

function setLog({ keep, lines, job_names: names }) {
  const days = String(Math.ceil(parseInt(keep, 10) / 24));
  return confirmed({
    title: "Audit log retention", text: "A line is deleted when it is too old, or there are too many. It cannot be brought back.",
    fields: html`<label class="field"><span>Days</span><input name="days" type="number" min="1" max="3660" defaultValue=${days} required/></label>
      <label class="field"><span>Lines</span><input name="lines" type="number" min="10000" max="1000000000" defaultValue=${lines} required/><small>A million take up to 700 MB on each server.</small></label>
      <label class="field"><span>Job names</span><select name="names"><option value="yes" selected=${names}>Record</option><option value="no" selected=${!names}>Omit</option></select><small>Earlier lines stay as they are.</small></label>`,
    yes: "Save", done: "changed", after: "The audit log settings are saved.",
    work: (form) => post("/v1/log/settings", {
      keep: form.get("days") === days ? undefined : `${Number(form.get("days"))}d`, // the field rounds hours up
      lines: Number(form.get("lines")), job_names: form.get("names") === "yes",
    }),
  });
}

const renewAuthority = () => confirmed({
  title: "Rotate the certificates?", text: "Everyone is signed out, including you, and all access tokens must be replaced. Computers and browsers must be set up to trust the new certificates.",
  yes: "Rotate", done: "changed", after: "The certificates are rotated. Give out new access tokens under People.", work: () => post("/v1/authority"),
});

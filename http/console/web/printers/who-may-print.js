// Whose roles would let them print on a printer with some name.

import { useFetched } from "../lib/fetched.js";
import { administers } from "../lib/server.js";

/**
 * @param {string} role
 * @param {string} name
 */
const covers = (role, name) =>
  role === "submit" || role === `submit:${name}` || (role.startsWith("submit:") && role.endsWith("*") && `submit:${name}`.startsWith(role.slice(0, -1)));

/** @param {string[]} names */
function some(names) {
  const all = [...new Set(names)].sort();
  return `${all.slice(0, 3).join(", ")}${all.length > 3 ? ` and ${all.length - 3} more` : ""}`;
}

/**
 * Returns sentences that say who may print there. If no pattern such as ward4-* covers the name, they list those that are in use.
 * @param {string} name
 */
export function useWhoMayPrint(name) {
  /** @type {{data?: {tokens: {name: string, roles: string[]}[]}}} */
  const tokens = useFetched(administers() ? "/v1/tokens" : null, undefined, 60_000);
  /** @type {{data?: {groups: {name: string, roles: string[]}[]}}} */
  const groups = useFetched(administers() ? "/v1/groups" : null, undefined, 60_000);
  if (!name || !tokens.data) return "";
  const holders = [...(groups.data?.groups ?? []), ...tokens.data.tokens];
  const allowed = holders.filter(({ roles }) => roles.some((role) => covers(role, name))).map((holder) => holder.name);
  const patterns = holders.flatMap(({ roles }) => roles.filter((role) => /^submit:.*\*$/.test(role)));
  const outside = patterns.length > 0 && !patterns.some((role) => covers(role, name));
  return [
    allowed.length > 0 ? `May print there: ${some(allowed)}.` : "No group or access token may print there yet.",
    outside && `Roles for ${some(patterns.map((role) => role.slice("submit:".length)))} do not cover this name.`,
  ]
    .filter(Boolean)
    .join(" ");
}

// The rolls that a Brother QL names when it has the wrong one.

import { t } from "../lib/messages.js";

/**
 * Returns the roll that a job needs and the roll that is loaded, or nothing.
 * @param {{reason?: string, detail?: string}} p
 * @returns {string[]}
 */
export const rollsOf = (p) => (p.reason?.startsWith("media-needed") && p.detail?.match(/^the job needs (.+), but the printer has (.+)$/)?.slice(1)) || [];

/**
 * "62x29mm labels" in the language of the page.
 * @param {string} roll
 */
export function rollName(roll) {
  const [, size, kind] = roll.match(/^(.+) (labels|(?:continuous|black-and-red|black-only) tape)$/) ?? [];
  return size ? t("roll", { kind: kind.replace(" tape", ""), size }) : roll;
}

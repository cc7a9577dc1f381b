// Who has paused a printer, and why.

/** @typedef {{by?: string, for?: string, why?: string}} Pause */

/**
 * "Paused by ana".
 * @param {Pause} pause
 */
export const pausedBy = ({ by, for: other } = {}) => ["Paused", by && `by ${by}`, other && other !== by && `for ${other}`].filter(Boolean).join(" ");

/**
 * "Paused by ana (new toner)."; "": nothing is known.
 * @param {{pause?: Pause}} p
 */
export const pauseSentence = ({ pause }) => (pause ? `${pausedBy(pause)}${pause.why ? ` (${pause.why})` : ""}.` : "");

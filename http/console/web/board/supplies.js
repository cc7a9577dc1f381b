// What polling knows of a printer: whether it is ready, and its supplies.

/** @typedef {{name: string, level?: number, device?: number}} Supply */

/**
 * What can be said of a printer that has no job and reports no problem, as a variant of the message printer.page.
 * @param {{checked?: string, only_holds?: boolean, unchecked?: boolean}} p
 */
export const idleKind = (p) => (p.checked === "state" || p.only_holds ? "ready" : p.checked === "connection" ? "on" : p.unchecked ? "unchecked" : "unknown");

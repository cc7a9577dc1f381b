// What printq can promise on a device, and what it knows of a job's paper.

/** By the keyword of a promise, or from older servers by the device's class. @type {Record<string, string>} */
const promises = {
  exact: "Keeps a record of its pages, so none is lost or printed twice.",
  counted: "Counts its pages, so printq knows which came out.",
  "whole-job": "Remembers its jobs, so printq knows which came out.",
  confirmed: "Confirms each page that comes out. After an accident, a person is asked.",
  relayed: "The computer beside it knows what it has sent, but the printer does not confirm it.",
  watched: "Says when it cannot print, but not what came out. After an accident, a person is asked.",
  sent: "Cannot say what came out. After an accident, a person is asked.",
};

/** @type {Record<string, string>} */
const byClass = { fenced: "exact", blind: "sent" };

/**
 * @param {string} keyword
 * @returns {string | undefined}
 */
export const promiseOf = (keyword) => promises[byClass[keyword] ?? keyword];

/** By a job's output. @type {Record<string, string>} */
export const outputs = { confirmed: "Confirmed by the printer", sent: "Only sent: the printer did not confirm every page" };

// Prints with npm's ipp.
// Usage: node client.cjs HOST:PORT print PRINTER FILE NAME=VALUE...

/** @type {(name: string) => any} */
// @ts-expect-error: the type check runs without Node's types.
const load = require;
const { readFileSync } = load("node:fs");
const { argv } = load("node:process");
const ipp = load("ipp");

const [server, , printer, file, ...options] = argv.slice(2);
const { "media-source": tray, copies = 1, ...job } = Object.fromEntries(options.map((/** @type {string} */ option) => option.split("=")));

const request = {
  "operation-attributes-tag": { "requesting-user-name": "ann", "job-name": "Report", "document-format": "application/pdf" },
  "job-attributes-tag": { ...job, copies: Number(copies), ...(tray && { "media-col": { "media-source": tray } }) },
  data: readFileSync(file),
};

ipp.Printer(`ipp://${server}/ipp/print/${printer}`).execute("Print-Job", request, (/** @type {Error} */ error, /** @type {any} */ response) => {
  if (error) throw error;
  if (response.statusCode !== "successful-ok") throw new Error(JSON.stringify(response));
});

// A request that reports its progress, to tell a slow transfer from one that hangs.

/**
 * @typedef {object} Progress
 * @property {(share: number) => void} [onUpload] More of a file has left: this share of it in all, from 0 to 1.
 * @property {() => void} [onDownload] More of the response has arrived.
 */

/**
 * Like fetch, and reports progress.
 * @param {string} url
 * @param {RequestInit & Progress} options
 */
export async function transfer(url, options) {
  if (options.body instanceof Blob) return (await import("./upload.js")).upload(url, options.body, options);
  const answer = await fetch(url, options);
  if (!options.onDownload || !answer.body || answer.status === 204) return answer;
  const reporter = new TransformStream({
    transform(chunk, out) {
      options.onDownload?.();
      out.enqueue(chunk);
    },
  });
  return new Response(answer.body.pipeThrough(reporter), { status: answer.status, headers: answer.headers });
}

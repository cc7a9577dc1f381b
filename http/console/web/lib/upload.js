// Sends a file. Only pages that load after the first view do that.

/** @typedef {import("./transfer.js").Progress} Progress */

/**
 * Sends a file with XMLHttpRequest, because fetch does not report an upload's progress.
 * @param {string} url
 * @param {Blob} file
 * @param {RequestInit & Progress} options
 * @returns {Promise<Response>}
 */
export function upload(url, file, { method = "POST", headers, signal, onUpload, onDownload }) {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const request = new XMLHttpRequest();
    request.open(method, url);
    for (const [name, value] of new Headers(headers)) request.setRequestHeader(name, value);
    request.upload.onprogress = (event) => onUpload?.(event.loaded / event.total);
    request.onprogress = () => onDownload?.();
    request.onloadend = () => {
      if (!request.status) return reject(new TypeError("the upload broke off"));
      const time = request.getAllResponseHeaders().match(/^printq-time: (.*)$/im)?.[1];
      resolve(new Response(request.response || null, { status: request.status, headers: time ? { "Printq-Time": time } : {} }));
    };
    signal?.addEventListener("abort", () => request.abort());
    request.send(file);
  });
}

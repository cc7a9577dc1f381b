// Continues the guide's example: the other ways in which a generated client submits, all with its defaults.

function expect(what: string, ok: boolean, got: unknown) {
  if (!ok) throw new Error(`${what}: ${JSON.stringify(got)}`);
}

const path = { printer: "labels" };
const route = "/v1/printers/{printer}/jobs";

const text = await printq.POST(route, {
  params: { path, query: { options: { media: "4x6in" }, wait: "30s", until: "ended" } },
  body: '^XA^FD"Zoë"^FS^XZ',
});
expect("a string with options", text.data?.state === "completed" && text.data.options?.media !== undefined, text);

const bytes = new TextEncoder().encode("^XA^FDbytes^FS^XZ");
for (const body of [new Blob([bytes]), bytes, bytes.buffer]) {
  for (const headers of [{}, { "Content-Type": "text/plain" }]) {
    // @ts-expect-error: the types do not allow it either
    const lost = await printq.POST(route, { params: { path }, body, headers });
    expect("bytes", lost.error?.status === 400, lost);
  }
}
const form = await printq.POST(route, { params: { path }, body: { name: "form", file: "text" } });
expect("a form", form.error?.status === 400, form);

const found = await printq.GET("/v1/jobs", { params: { query: { key: "order-2004" } } });
expect("by key", found.data?.jobs[0]?.id === job.id, found);
const again = await printq.GET("/v1/jobs/{id}", { params: { path: { id: job.id }, query: { wait: "5m", until: "settled" } } });
expect("wait", again.data?.state === "completed", again);
const late = await printq.POST("/v1/jobs/{id}/cancel", { params: { path: { id: job.id } } });
expect("cancel", late.error?.status === 409, late);

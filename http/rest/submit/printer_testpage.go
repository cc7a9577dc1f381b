package submit

import (
	nethttp "net/http"

	"printq/http/api"
	"printq/http/intake"
	"printq/http/rest/call"
	"printq/printer/document"
	"printq/queue"
)

// testPrinter submits a test page.
func (h *Handler) testPrinter(w *call.Response, r *nethttp.Request) error {
	var body api.Cause
	cause, err := h.ReadCause(w, r, &body, &body)
	if err != nil {
		return err
	}
	t := &submission{
		printer: r.PathValue("printer"), key: r.Header.Get(api.HeaderKey), name: "printq test page", user: cause.For,
		Request: intake.Request{Declared: document.Text, TestPage: true, IsUTF8: true}, priority: queue.DefaultPriority,
	}
	if err := call.CheckKey(t.key); err != nil {
		return err
	}
	if err := h.findPrinter(r.Context(), t); err != nil {
		return err
	}
	doc, err := receiveInline(intake.TestPage(t.printer), t)
	if err != nil {
		return err
	}
	return h.submitDocument(w, r, t, doc)
}

package ipp

import (
	"io"
	nethttp "net/http"
	"strconv"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
)

// A response is the answer to a request.
type response struct {
	status  goipp.Status
	message string // status-message, for people; may be empty
	// Operation attributes other than those that every response has.
	operation goipp.Attributes
	// Attributes and values of the request that are not supported.
	unsupported goipp.Attributes
	groups      goipp.Groups
	// Sent after the message, and then closed. nil: nothing is.
	document io.ReadCloser
}

// successful returns successful-ok, or successful-ok-ignored-or-substituted-attributes if there are unsupported ones.
func successful(unsupported goipp.Attributes, groups ...goipp.Group) *response {
	a := &response{status: goipp.StatusOk, unsupported: unsupported, groups: groups}
	if len(unsupported) > 0 {
		a.status = goipp.StatusOkIgnoredOrSubstituted
	}
	return a
}

func (a *response) encode(q *request) ([]byte, error) {
	operation := goipp.Group{Tag: goipp.TagOperationGroup, Attrs: goipp.Attributes{
		charsets("attributes-charset", "utf-8"), languages("attributes-natural-language", "en"),
	}}
	if a.message != "" {
		operation.Add(textValues("status-message", texts.Clip(printable(a.message), 255)))
	}
	operation.Attrs = append(operation.Attrs, a.operation...)
	groups := goipp.Groups{operation}
	if len(a.unsupported) > 0 {
		groups.Add(goipp.Group{Tag: goipp.TagUnsupportedGroup, Attrs: rewrite(a.unsupported, texts.Clip)})
	}
	groups = append(groups, a.groups...)
	return goipp.NewMessageWithGroups(responseVersion(q.version), goipp.Code(a.status), q.id, groups).EncodeBytes()
}

// responseVersion returns the version of the request, or the nearest one that is supported (RFC 8011 §4.1.8).
func responseVersion(v goipp.Version) goipp.Version {
	switch {
	case v < goipp.MakeVersion(1, 0):
		return goipp.MakeVersion(1, 1)
	case v.Major() == 1:
		return min(v, goipp.MakeVersion(1, 1))
	}
	return min(v, goipp.MakeVersion(2, 2))
}

// smallResponse is a size that fits into the buffer of net/http, 4 KiB, together with the header.
const smallResponse = 3 << 10

// write sends the response. The HTTP status is 200 whatever the IPP status is (RFC 8010 §3.4.3), unless the client has to
// identify itself. With 401, clients ask for a password and repeat the request.
func (h *Handler) write(w nethttp.ResponseWriter, q *request, a *response) {
	if a.document != nil {
		defer a.document.Close()
	}
	body, err := a.encode(q)
	if err != nil {
		h.options.Logger.Error("cannot encode an IPP response", "operation", q.op, "error", err)
		a = &response{status: goipp.StatusErrorInternal}
		if body, err = a.encode(q); err != nil {
			panic(err) // it has only constant attributes
		}
	}
	w.Header().Set("Content-Type", goipp.ContentType)
	w.Header().Set("Cache-Control", "no-store")
	if a.document == nil { // some small clients do not understand chunked encoding
		w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	}
	status := nethttp.StatusOK
	if q.signIn {
		w.Header().Set("WWW-Authenticate", `Basic realm="printq", charset="UTF-8"`)
		status = nethttp.StatusUnauthorized
	}
	w.WriteHeader(status)
	if len(body) > smallResponse {
		// Java cuts off a value whose end has not arrived yet. After a flush, net/http sends the body in one piece.
		_ = nethttp.NewResponseController(w).Flush()
	}
	if _, err := w.Write(body); err != nil || a.document == nil {
		return // after an error the client is gone
	}
	if _, err := io.Copy(w, a.document); err != nil {
		h.options.Logger.Warn("an IPP response was cut short", "operation", q.op, "error", err)
		panic(nethttp.ErrAbortHandler) // so that the client does not take the document for complete
	}
}

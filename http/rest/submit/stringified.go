package submit

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	nethttp "net/http"

	"printq/http/intake"
	"printq/http/rest/call"
	"printq/internal/texts"
	"printq/printer/document"
)

// Generated JavaScript clients pass every body through JSON.stringify unless they are told not to. A string survives that, but a
// Blob, a byte array or a form does not, and what is left of it must not be printed.

const typeJSON = "application/json"

var (
	// lostBytes matches the beginning of a stringified Blob or ArrayBuffer, typed array and Node.js Buffer.
	lostBytes = texts.LazyRegexp(`^(\{\}$|\{"0":\d+(,"1":\d|\}$)|\{"type":"Buffer","data":\[)`)
	// lostForm matches the beginning of a stringified Form of openapi.json.
	lostForm = texts.LazyRegexp(`^\{("(name|user|copies|priority|hold|ttl|wait|format)":("(\\.|[^"\\])*"|\w+),)*"file":`)
)

// mayBeStringified reports whether a body may have gone through JSON.stringify unasked. With the parameter format=application/json
// the client says that it means to print JSON.
func mayBeStringified(r *nethttp.Request) bool {
	return (isJSON(r.Header.Get("Content-Type")) || byFetch(r)) && !isJSON(r.URL.Query().Get("format"))
}

func isJSON(mediaType string) bool { return document.Canonical(mediaType) == typeJSON }

// byFetch reports whether a request was made by fetch, in a browser or in Node.js.
func byFetch(r *nethttp.Request) bool { return r.Header.Get("Sec-Fetch-Mode") != "" }

// receiveStringified is receive for such a body. It takes a JSON string as the text to print.
func (h *Handler) receiveStringified(r *nethttp.Request, body io.Reader, t *submission) (*intake.Document, error) {
	buffered := bufio.NewReader(body)
	head, err := buffered.Peek(buffered.Size())
	switch {
	case err != nil && err != io.EOF:
		return nil, call.Unread(err)
	case lostBytes().Match(head), byFetch(r) && lostForm().Match(head):
		return nil, call.Invalid("the body is what JSON.stringify leaves of a Blob, a byte array or a form, not a document: send it in base64 to " +
			"jobs:json, or unchanged (in openapi-fetch, bodySerializer: (body) => body); to print this JSON, send it as text to jobs:json, " +
			"or add format=application/json if the printer reads JSON")
	case !bytes.HasPrefix(head, []byte(`"`)) || !isJSON(r.Header.Get("Content-Type")):
		return h.receive(r.Context(), buffered, r.ContentLength, t)
	}
	held := h.holdBody(buffered)
	defer held.release()
	data, err := io.ReadAll(held)
	if err != nil {
		return nil, err
	}
	var text string
	if bytes.HasSuffix(data, []byte(`"`)) && json.Unmarshal(data, &text) == nil { // a file would end with a newline
		if isJSON(t.Declared) {
			t.Declared = ""
		}
		return h.receiveText(r.Context(), text, t)
	}
	return h.receive(r.Context(), bytes.NewReader(data), int64(len(data)), t)
}

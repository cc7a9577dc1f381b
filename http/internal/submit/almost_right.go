package submit

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	nethttp "net/http"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"printq/http/internal/call"
	"printq/http/internal/intake"
	"printq/internal/ticket"
	"printq/node"
	"printq/printer/document"
)

// A request that is almost right is told the cure. If somebody may have meant it as it is, it prints, with a warning.

var (
	// jsonEnvelope matches the beginning of a body that is meant for jobs:json.
	jsonEnvelope = regexp.MustCompile(`^\s*\{(\s*"\w+"\s*:\s*("(\\.|[^"\\])*"|\w+|\{[^{}]*\})\s*,)*\s*"(content|text)"\s*:\s*"`)
	// formEnvelope matches the beginning of a URL-encoded form with a document.
	formEnvelope = regexp.MustCompile(`^(\w+=[^&\s]*&)*(file|content|text)=\S+$`)
)

// A firstBytes keeps the beginning of what is read through it.
type firstBytes struct {
	io.Reader
	head [512]byte
	n    int
}

func (f *firstBytes) Read(p []byte) (int, error) {
	n, err := f.Reader.Read(p)
	f.n += copy(f.head[f.n:], p[:n])
	return n, err
}

// envelopeOf says what a body is if it only contains or names a document, and how to send that. Otherwise it returns "".
func envelopeOf(head []byte, contentType string) string {
	switch mediaType := document.Canonical(contentType); {
	case jsonEnvelope.Match(head):
		return "the body is JSON around a document: send it to jobs:json instead of jobs"
	case mediaType == "application/x-www-form-urlencoded" && formEnvelope.Match(head):
		return "the body is a URL-encoded form: send multipart/form-data (curl -F file=@FILE), or only the document"
	case mediaType == "text/uri-list":
		return "the body is a URL, which printq does not fetch: send the document itself"
	}
	return ""
}

// noteEnvelope adds the cure for such a body to the refusal of its format, if any, or else to the job's warnings. With the
// parameter format, the client says that it means to print the body.
func (t *submission) noteEnvelope(r *nethttp.Request, head []byte, refusal error) error {
	switch cure := envelopeOf(head, r.Header.Get("Content-Type")); {
	case cure == "" || r.URL.Query().Has("format"):
	case refusal != nil:
		return fmt.Errorf("%w: %s", node.ErrFormat, cure)
	default:
		t.warn("envelope", cure+". It prints as it is; if you mean that, add format=text/plain")
	}
	return refusal
}

// receiveText is receive for a document that came as a JSON string. It warns if that stands for bytes, which UTF-8 has changed.
func (h *Handler) receiveText(ctx context.Context, text string, t *submission) (*intake.Document, error) {
	doc, err := h.receive(ctx, strings.NewReader(text), int64(len(text)), t)
	if err != nil || !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return doc, err
	}
	if format := doc.Format; format == document.PDF || format != document.ZPL && format != document.Text && strings.ContainsAny(text, "\x00\x1b\x1d") {
		t.warn("binary-as-text", "each character beyond ASCII reaches the printer as two or more bytes of UTF-8, also inside a command: "+
			"send the bytes in base64, as content of jobs:json")
	}
	return doc, nil
}

func (t *submission) warn(code, message string) {
	t.Warnings = append(t.Warnings, ticket.Warning{Code: ticket.Flaw + code, Message: message})
}

// openBody returns the request's body, unless that is compressed. The printer must have been looked up.
func (h *Handler) openBody(w *call.Response, r *nethttp.Request, t *submission) (body io.Reader, err error) {
	body = h.OpenBody(w, r)
	encoding := strings.ToLower(r.Header.Get("Content-Encoding"))
	switch encoding {
	case "gzip", "x-gzip":
		buffered := bufio.NewReader(body)
		magic, err := buffered.Peek(2)
		if err != nil && err != io.EOF {
			return nil, call.Unread(err)
		}
		// A proxy may have decoded the body and left the header. An IPP server such as CUPS decodes a gzip file itself.
		spools := len(t.to.Devices) > 0 && !slices.ContainsFunc(t.to.Devices, func(d intake.Device) bool { return !d.Spools })
		body = buffered
		if spools || !bytes.Equal(magic, []byte("\x1f\x8b")) {
			return body, nil
		}
	case "deflate", "br", "zstd", "compress":
	default: // clients also put a character set here
		return body, nil
	}
	return body, t.Refuse(fmt.Errorf("%w: Content-Encoding %s is not decoded: send the body uncompressed", call.ErrMediaType, encoding))
}

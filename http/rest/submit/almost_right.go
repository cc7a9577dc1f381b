package submit

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	nethttp "net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"printq/http/intake"
	"printq/http/rest/call"
	"printq/internal/texts"
	"printq/node"
	"printq/printer/codec/escpos"
	"printq/printer/document"
	"printq/printer/ticket"
)

// A request that is almost right is told the cure.

var (
	// jsonEnvelope matches the beginning of a body that is meant for jobs:json.
	jsonEnvelope = texts.LazyRegexp(`^\s*\{(\s*"\w+"\s*:\s*("(\\.|[^"\\])*"|\w+|\{[^{}]*\})\s*,)*\s*"(content|text)"\s*:\s*"`)
	// formEnvelope matches the beginning of a URL-encoded form with a document.
	formEnvelope = texts.LazyRegexp(`^(\w+=[^&\s]*&)*(file|content|text)=\S+$`)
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
	case jsonEnvelope().Match(head):
		return "the body is JSON around a document: send it to jobs:json instead of jobs"
	case mediaType == "application/x-www-form-urlencoded" && formEnvelope().Match(head):
		return "the body is a URL-encoded form: send multipart/form-data (curl -F file=@FILE), or only the document"
	case mediaType == "text/uri-list":
		return "the body is a URL, which printq does not fetch: send the document itself"
	}
	return ""
}

// refuseEnvelope refuses such a body, or replaces the refusal of its format. With the parameter format, the client says that it means to
// print the body.
func (t *submission) refuseEnvelope(r *nethttp.Request, head []byte, refusal error) error {
	cure := envelopeOf(head, r.Header.Get("Content-Type"))
	switch {
	case cure == "" || r.URL.Query().Has("format"):
		return refusal
	case refusal != nil:
		return fmt.Errorf("%w: %s", node.ErrFormat, cure)
	}
	return t.Refuse(fmt.Errorf("%w: %s; to print it as text, add format=text/plain", node.ErrFormat, cure))
}

// writtenPulse matches a pulse for a cash drawer whose times were written as characters.
var writtenPulse = texts.LazyRegexp(`\x1bp[\x00\x0101][\x00-\x{ff}]{2}`)

// receiveText is receive for a document that came as a JSON string, and so is UTF-8. If a character stands for a byte of a command, UTF-8
// has changed it. That is undone in a pulse, and refuses a receipt whose text it has spoiled.
func (h *Handler) receiveText(ctx context.Context, written string, t *submission) (*intake.Document, error) {
	t.IsUTF8 = true
	text := writtenPulse().ReplaceAllStringFunc(written, func(pulse string) string {
		pulse, _ = charmap.ISO8859_1.NewEncoder().String(pulse) // it has no other characters
		return pulse
	})
	doc, err := h.receive(ctx, strings.NewReader(text), int64(len(text)), t)
	if err != nil || !strings.ContainsFunc(writtenPulse().ReplaceAllString(written, ""), func(r rune) bool { return r >= utf8.RuneSelf }) {
		return doc, err
	}
	const cure = "each character beyond ASCII reaches the printer as two or more bytes of UTF-8, also inside a command: " +
		"send the bytes in base64, as content of jobs:json"
	format := doc.Format
	mayBeBinary := format == document.PDF || format != document.ZPL && format != document.Text && strings.ContainsAny(text, "\x00\x1b\x1d")
	switch converted, broken := escpos.IsUTF8([]byte(text), escpos.Next); {
	case format == document.ESCPOS && broken:
		err = t.Refuse(fmt.Errorf("%w: %s", node.ErrFormat, cure))
	case format == document.ESCPOS && converted && !t.Options.Asks(ticket.Raw):
	case mayBeBinary:
		t.Warnings = append(t.Warnings, ticket.Warning{Code: ticket.Flaw + "binary-as-text", Message: cure})
	}
	return doc, err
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

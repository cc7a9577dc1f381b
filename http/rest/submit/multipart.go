package submit

import (
	"context"
	"fmt"
	"io"
	"math"
	"mime"
	"mime/multipart"
	"path"
	"strings"

	"printq/http/api"
	"printq/http/intake"
	"printq/http/rest/call"
	"printq/node"
	"printq/printer/ticket"
	"printq/queue"
)

// maxPartHeader is the size of the largest header of a part, in bytes. Package multipart allows 10 MiB, and a batch keeps
// pieces of each header.
const maxPartHeader = 16 << 10

var errLongHeader = call.Invalid("a part has a header of more than %d bytes, or its boundary is missing", maxPartHeader)

// A multipartReader limits the number of parts, and what is read in search of the next one.
type multipartReader struct {
	parts *multipart.Reader
	body  io.Reader
	count int
	left  int64 // bytes that may be read
}

func (m *multipartReader) Read(p []byte) (int, error) {
	if m.left <= 0 {
		return 0, errLongHeader
	}
	n, err := m.body.Read(p)
	m.left -= int64(n)
	return n, err
}

// NextPart returns the next part, or io.EOF. The part before it must have been read.
func (m *multipartReader) NextPart() (*multipart.Part, error) {
	m.left = maxPartHeader
	p, err := m.parts.NextPart()
	switch m.count++; {
	case err != nil && m.left <= 0:
		return nil, errLongHeader
	case err == nil && m.count > call.MaxElements:
		return nil, call.Invalid("the body may have at most %d parts", call.MaxElements)
	}
	m.left = math.MaxInt64
	return p, err
}

// newMultipartReader returns a reader for the parts of a multipart body.
func newMultipartReader(body io.Reader, contentType string) (*multipartReader, error) {
	mediaType, params, err := mime.ParseMediaType(contentType)
	if err != nil || !strings.HasPrefix(mediaType, "multipart/") || params["boundary"] == "" {
		return nil, fmt.Errorf("%w: %q: send multipart/form-data or multipart/mixed with a boundary (curl -F file=@FILE)",
			call.ErrMediaType, contentType)
	}
	m := &multipartReader{body: body}
	m.parts = multipart.NewReader(m, params["boundary"])
	return m, nil
}

// skipRest reads what follows the last part, so that the body reaches its end.
func skipRest(body io.Reader) { _, _ = io.CopyN(io.Discard, body, 64<<10) }

// isFile reports whether a part is a document and not a parameter.
func isFile(p *multipart.Part) bool {
	return p.FormName() == "" || p.FormName() == "file" || p.FileName() != ""
}

// receiveForm receives the only document of a form. Parameters may come before or after it, except for format and
// raw, which are needed to count the pages as they arrive.
func (h *Handler) receiveForm(ctx context.Context, body io.Reader, contentType string, t *submission) (*intake.Document, error) {
	mr, err := newMultipartReader(body, contentType)
	if err != nil {
		return nil, err
	}
	var doc *intake.Document
	for {
		p, err := mr.NextPart()
		if err == io.EOF {
			skipRest(body)
			break
		}
		if err != nil {
			return nil, call.Unread(err)
		}
		switch file := isFile(p); {
		case file && doc != nil:
			return nil, call.Invalid("the form has more than one file: submit them to jobs:batch, or one by one")
		case file:
			t.setFromHeader(headerOf(p))
			doc, err = h.receive(ctx, p, -1, t)
		case doc != nil && (p.FormName() == "format" || ticket.PrecedesDocument(p.FormName())):
			err = call.Invalid("the field %s must come before the file", p.FormName())
		default:
			err = t.setField(p)
		}
		if err != nil {
			return nil, err
		}
	}
	if doc == nil {
		return nil, call.Invalid("the form has no file: add a part named file (curl -F file=@FILE)")
	}
	return doc, nil
}

// A partHeader is what the header of a part says about its document.
type partHeader struct{ fileName, contentType, key string }

func headerOf(p *multipart.Part) partHeader {
	return partHeader{p.FileName(), p.Header.Get("Content-Type"), p.Header.Get(api.HeaderKey)}
}

// setFromHeader takes the document's name and format from the header of its part, unless the request has set them.
func (t *submission) setFromHeader(p partHeader) {
	if name := path.Base(strings.ReplaceAll(p.fileName, `\`, "/")); t.name == "" && name != "." && call.CheckText("name", name) == nil {
		t.name = name
	}
	t.declare(p.contentType)
}

// setField sets the parameter that a part holds.
func (t *submission) setField(p *multipart.Part) error {
	value, err := readPart(p, queue.MaxText)
	if err != nil {
		return err
	}
	return t.set(p.FormName(), string(value))
}

// readPart reads a part of at most limit bytes.
func readPart(p *multipart.Part, limit int) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(p, int64(limit)+1))
	if err != nil {
		return nil, call.Unread(err)
	}
	if len(data) > limit {
		return nil, fmt.Errorf("part %q: %w: at most %d bytes are allowed", p.FormName(), node.ErrTooLarge, limit)
	}
	return data, nil
}

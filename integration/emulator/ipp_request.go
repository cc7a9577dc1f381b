package emulator

import (
	"strings"
	"time"

	"github.com/OpenPrinting/goipp"
)

// An ippRequest is a request with its document.
type ippRequest struct {
	goipp.Message
	op   goipp.Op
	boot int
	// octets and pages are the size and the pages of the document.
	octets int
	pages  []Page
	broken error // why the document is incomplete
}

func (q *ippRequest) find(attrs goipp.Attributes, name string) goipp.Values {
	for _, a := range attrs {
		if a.Name == name {
			return a.Values
		}
	}
	return nil
}

// text returns the first value of an operation attribute, or an empty string.
func (q *ippRequest) text(name string) string {
	v := q.find(q.Operation, name)
	if len(v) == 0 {
		return ""
	}
	if t, ok := v[0].V.(goipp.TextWithLang); ok {
		return t.Text
	}
	return v[0].V.String()
}

func (q *ippRequest) number(attrs goipp.Attributes, name string, otherwise int) int {
	if v := q.find(attrs, name); len(v) > 0 {
		if n, ok := v[0].V.(goipp.Integer); ok {
			return int(n)
		}
	}
	return otherwise
}

func (q *ippRequest) isTrue(name string) bool {
	v := q.find(q.Operation, name)
	if len(v) == 0 {
		return false
	}
	b, ok := v[0].V.(goipp.Boolean)
	return ok && bool(b)
}

// answer returns a response with a status.
func (q *ippRequest) answer(status goipp.Status, groups ...goipp.Group) *goipp.Message {
	operation := goipp.Group{Tag: goipp.TagOperationGroup}
	operation.Add(goipp.MakeAttr("attributes-charset", goipp.TagCharset, goipp.String("utf-8")))
	operation.Add(goipp.MakeAttr("attributes-natural-language", goipp.TagLanguage, goipp.String("en")))
	all := append(goipp.Groups{operation}, groups...)
	return goipp.NewMessageWithGroups(min(q.Version, goipp.MakeVersion(2, 0)), goipp.Code(status), q.RequestID, all)
}

// valid checks what all requests have in common (RFC 8011 §4.1). It is strict, to find mistakes of clients.
func (q *ippRequest) valid() goipp.Status {
	o := q.Operation
	switch {
	case q.Version.Major() != 1 && q.Version.Major() != 2:
		return goipp.StatusErrorVersionNotSupported
	case q.RequestID == 0:
		return goipp.StatusErrorBadRequest
	case len(o) < 3 || o[0].Name != "attributes-charset" || o[1].Name != "attributes-natural-language":
		return goipp.StatusErrorBadRequest
	case strings.ToLower(o[0].Values[0].V.String()) != "utf-8":
		return goipp.StatusErrorCharset
	case q.text("printer-uri") == "" && q.text("job-uri") == "":
		return goipp.StatusErrorBadRequest
	}
	return goipp.StatusOk
}

// handle carries out a request. It returns false where the connection is to be reset instead of answered.
func (p *IPP) handle(q *ippRequest) (*goipp.Message, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.boot != q.boot {
		return nil, false
	}
	if _, ok := p.nextFault(q.op, losesRequest); ok {
		return nil, false
	}
	if f, ok := p.nextFault(q.op, refuses); ok {
		return q.answer(f.status), true
	}
	answer := p.operate(q)
	for p.hung && p.boot == q.boot {
		p.cond.Wait()
	}
	_, lost := p.nextFault(q.op, losesReply)
	return answer, !lost && p.boot == q.boot
}

// operate carries out an operation. mu must be held.
func (p *IPP) operate(q *ippRequest) *goipp.Message {
	if status := q.valid(); status != goipp.StatusOk {
		return q.answer(status)
	}
	p.expire()
	if !p.lists("operations-supported", goipp.Integer(q.op)) {
		return q.answer(goipp.StatusErrorOperationNotSupported)
	}
	switch q.op {
	case goipp.OpGetPrinterAttributes:
		return p.getPrinter(q)
	case goipp.OpValidateJob:
		return p.validate(q)
	case goipp.OpPrintJob:
		return p.printDocument(q)
	case goipp.OpCreateJob:
		return p.create(q)
	case goipp.OpSendDocument:
		return p.send(q)
	case goipp.OpGetJobs:
		return p.getJobs(q)
	case goipp.OpGetJobAttributes:
		return p.getJob(q)
	case goipp.OpCancelJob:
		return p.cancel(q)
	}
	return q.answer(goipp.StatusErrorOperationNotSupported)
}

// upTime returns printer-up-time in seconds, which starts at 1 (RFC 8011 §5.4.29).
func (p *IPP) upTime(at time.Time) int { return int(at.Sub(p.started)/time.Second) + 1 }

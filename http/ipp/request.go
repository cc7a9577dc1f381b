package ipp

import (
	"bufio"
	"encoding/binary"
	"io"
	"math"
	"strings"
	"sync"

	"github.com/OpenPrinting/goipp"

	"printq/http/access"
	"printq/http/intake"
	"printq/internal/memlimit"
	"printq/internal/texts"
	"printq/queue/queuepb"
)

// A request is an IPP request, read up to its document.
type request struct {
	sender *sender

	version goipp.Version
	op      goipp.Op
	id      uint32
	// The attribute groups. Groups of the same kind count as one.
	operation, job, printer, document goipp.Attributes
	// One group for each subscription that is asked for.
	subscriptions []goipp.Attributes
	// The document, if the operation has one.
	body *bufio.Reader
	// receipt is recorded once the client has seen the response; zero: nothing is.
	receipt intake.Receipt
	// What is remembered between the requests of one connection, such as lastDocument. nil if nothing is.
	connection *sync.Map
	// How the client reached this server.
	base base
	// The host that the client asked a proxy for; empty: none is known.
	forwardedHost string
	// Who the client is.
	caller *access.Caller
	// The response asks the client to identify itself.
	signIn bool
	// resubmits says that the document and some attributes are those of an ended job.
	resubmits bool
	// listing is the memory for a list of jobs, which is needed until the response is written.
	listing memlimit.Reservation
}

// readRequest reads a request and makes the checks common to all operations, in the order of RFC 8011 §4.1. With an error it
// returns as much of the request's header as arrived.
func readRequest(body io.Reader) (*request, error) {
	q := &request{version: goipp.MakeVersion(1, 1), body: bufio.NewReaderSize(body, 4096)}
	raw, err := scan(q.body)
	if len(raw) >= headerLen {
		q.version = goipp.Version(binary.BigEndian.Uint16(raw))
		q.op = goipp.Op(binary.BigEndian.Uint16(raw[2:]))
		q.id = binary.BigEndian.Uint32(raw[4:])
	}
	if err != nil {
		return q, err
	}
	if m := q.version.Major(); m != 1 && m != 2 {
		return q, fail(goipp.StatusErrorVersionNotSupported, "IPP version %s is not supported: use 1.1 or 2.0", q.version)
	}
	if q.id == 0 || q.id > 1<<31-1 {
		return q, badRequest("request-id must be 1 to 2147483647, got %d", q.id)
	}
	var m goipp.Message
	if err := m.DecodeBytes(raw); err != nil {
		return q, badRequest("the request is malformed: %v", err)
	}
	if err := q.setGroups(m.Groups); err != nil {
		return q, err
	}
	q.regroup()
	return q, q.checkCharset()
}

// setGroups checks that the groups with attributes come in the order of their tags (RFC 8011 §4.1.3), and repairs them.
func (q *request) setGroups(groups goipp.Groups) error {
	previous := goipp.TagOperationGroup
	for _, g := range groups {
		if len(g.Attrs) > 0 {
			if g.Tag < previous {
				return badRequest("group %s must not follow group %s", g.Tag, previous)
			}
			previous = g.Tag
		}
		switch g.Tag {
		case goipp.TagOperationGroup:
			q.operation = append(q.operation, g.Attrs...)
		case goipp.TagJobGroup:
			q.job = append(q.job, g.Attrs...)
		case goipp.TagPrinterGroup:
			q.printer = append(q.printer, g.Attrs...)
		case goipp.TagDocumentGroup:
			q.document = append(q.document, g.Attrs...)
		case goipp.TagSubscriptionGroup:
			q.subscriptions = append(q.subscriptions, repaired(g.Attrs))
		}
	}
	if q.operation == nil {
		return badRequest("the first attribute group must be the operation attributes")
	}
	q.operation = repaired(q.operation)
	q.job = repaired(q.job)
	q.printer = repaired(q.printer)
	q.document = repaired(q.document)
	return nil
}

// checkCharset checks the two attributes that every request begins with (RFC 8011 §4.1.4).
func (q *request) checkCharset() error {
	a := q.operation
	if len(a) < 2 || a[0].Name != "attributes-charset" || a[1].Name != "attributes-natural-language" {
		return badRequest("attributes-charset and attributes-natural-language must be the first two attributes")
	}
	charset, _, err := valueOf[goipp.String](a, a[0].Name, goipp.TagCharset)
	if err != nil {
		return err
	}
	if name := strings.ToLower(string(charset)); name != "utf-8" && name != "us-ascii" {
		return fail(goipp.StatusErrorCharset, "charset %.64q is not supported: use utf-8", name)
	}
	_, _, err = valueOf[goipp.String](a, a[1].Name, goipp.TagLanguage)
	return err
}

// describesNewJob reports whether the request has the attributes of a job that does not exist yet.
func (q *request) describesNewJob() bool {
	return q.op == goipp.OpPrintJob || q.op == goipp.OpPrintURI || q.op == goipp.OpValidateJob || q.op == goipp.OpCreateJob
}

// user returns requesting-user-name, which nothing verifies, or "anonymous".
func (q *request) user() (string, error) {
	user, err := textOf(q.operation, "requesting-user-name")
	if user == "" {
		user = "anonymous"
	}
	return user, err
}

// self returns whose jobs the client means by its own: those of its access token's user, or else of requesting-user-name.
func (q *request) self() (string, error) {
	if q.caller.Name != "" {
		return q.caller.Name, nil
	}
	user, err := q.user()
	return texts.RedactTokens(user), err // as its jobs have it
}

// cause returns who asks and why, for the audit trail. CUPS's "cupsdisable -r" and "cupsreject -r" send the reason as
// printer-state-message.
func (q *request) cause() (*queuepb.Cause, error) {
	user, err := q.user()
	if err != nil {
		return nil, err
	}
	why, err := textOf(q.operation, "message")
	if why == "" && err == nil {
		why, err = textOf(q.operation, "printer-state-message")
	}
	return &queuepb.Cause{For: user, Why: why}, err
}

// limit returns how many objects the client wants at most. As in CUPS, 0 is no limit.
func (q *request) limit() (int, error) {
	n, _, err := valueOf[goipp.Integer](q.operation, "limit", goipp.TagInteger)
	if n < 1 {
		return math.MaxInt32, err
	}
	return int(n), nil
}

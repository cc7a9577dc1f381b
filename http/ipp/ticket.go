package ipp

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/internal/texts"
	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// A submission holds what a request says about the job that it makes.
type submission struct {
	intake.Request
	printer, name, user string
	priority            uint32
	hold                hold
	fidelity            bool
	// Job attributes and values that the printer does not support.
	unsupported goipp.Attributes
}

// submission reads the job attributes. With ipp-attribute-fidelity, an unsupported one refuses the job.
func (q *request) submission(printer string, c *capabilities) (*submission, error) {
	fidelity, _, errFidelity := valueOf[goipp.Boolean](q.operation, "ipp-attribute-fidelity", goipp.TagBoolean)
	t, err := c.readTemplate(preferCollate(q.job))
	if err = cmp.Or(errFidelity, err); err != nil {
		return nil, err
	}
	if t.printer, t.fidelity = printer, bool(fidelity); t.fidelity && len(t.unsupported) > 0 {
		return nil, unsupported(t.unsupported...)
	}
	t.Resubmitted, t.Fidelity = q.resubmits, t.fidelity
	t.name = q.jobName()
	t.user, err = q.user()
	return t, err
}

// leadToPrinting are the operations on an existing job after which it may print.
var leadToPrinting = []goipp.Op{
	goipp.OpSendDocument, goipp.OpSendURI, goipp.OpCloseJob, goipp.OpSetJobAttributes, goipp.OpHoldJob, goipp.OpReleaseJob, goipp.OpResumeJob,
	goipp.OpRestartJob, goipp.OpReprocessJob, goipp.OpResubmitJob,
}

// checkPIN refuses a request that makes or changes a job if it asks for a PIN, in whatever group. The response does not repeat
// the PIN.
func (q *request) checkPIN() error {
	if !q.describesNewJob() && !slices.Contains(leadToPrinting, q.op) {
		return nil
	}
	for _, a := range slices.Concat(q.operation, q.job, q.document) {
		if intake.AsksForPIN(a.Name, ticket.Typed(a.Values)) {
			return &failure{goipp.StatusErrorAttributesOrValues, intake.ErrPIN.Error(), goipp.Attributes{outOfBand(a.Name, goipp.TagUnsupportedValue)}}
		}
	}
	return nil
}

// readTemplate reads the Job Template attributes.
func (c *capabilities) readTemplate(job goipp.Attributes) (*submission, error) {
	t := &submission{Request: intake.Request{Options: ticket.Options{}, Usual: c.usual()}}
	var queueing goipp.Attributes
	for _, a := range slices.DeleteFunc(slices.Clone(job), isHold) {
		if a.Name == "media-col" || ticket.Find(a.Name) != nil {
			if err := t.readOption(a, c); err != nil {
				return nil, err
			}
		} else if wrong := c.unsupportedIn(goipp.Attributes{a}); wrong != nil {
			if a.Name == "copies" && wrong[0].Values[0].T == goipp.TagInteger { // as cupsd does: one copy would pass for success
				return nil, &failure{goipp.StatusErrorAttributesOrValues, fmt.Sprintf("copies must be 1 to %d", c.maxCopies()), wrong}
			}
			t.ignore(a, wrong[0])
		} else {
			queueing.Add(a)
		}
	}
	copies, _, errCopies := valueOf[goipp.Integer](queueing, "copies", goipp.TagInteger)
	priority, _, errPriority := valueOf[goipp.Integer](queueing, "job-priority", goipp.TagInteger)
	hold, errHold := readHold(job, time.Now())
	t.Copies = max(uint32(copies), 1)
	t.priority = cmp.Or(uint32(priority), queue.DefaultPriority)
	t.hold = hold
	return t, cmp.Or(errCopies, errPriority, errHold)
}

// remarks are attributes that clients add by themselves, and that ask for nothing on paper.
var remarks = texts.LazyRegexp(`^(job-(name|uuid|originating-|cancel-after|account|billing|retain|password-encryption|k-limit|page-limit|quota-period)|auth-info|cups-browsed|(date-)?time-at-|document-|notify-|printer-|marker-|device-uri|com\.apple\.|AP_)`)

// ignore reports an attribute that is no option as unsupported.
func (t *submission) ignore(a, reported goipp.Attribute) {
	t.unsupported.Add(reported)
	switch typed := ticket.Typed(a.Values); {
	case remarks().MatchString(a.Name):
	case reported.Values[0].T == goipp.TagUnsupportedValue && intake.IsOff(typed): // dialogs send all their switches
	case reported.Values[0].T == goipp.TagUnsupportedValue:
		t.Ignore(texts.Clip(a.Name, 64), ticket.ErrUnknown)
	default:
		t.Ignore(a.Name, fmt.Errorf("the printer does not support %.64q", typed))
	}
}

// jobName returns the job's title. One that is no text, such as an order's number, is written out.
func (q *request) jobName() string {
	for _, attr := range []string{"job-name", "document-name"} {
		name, err := textOf(q.operation, attr)
		if err != nil {
			name = texts.Clip(printable(ticket.Typed(find(q.operation, attr).Values)), maxValue(goipp.TagName))
		}
		if name != "" {
			return name
		}
	}
	return "Untitled"
}

// format returns document-format as it was sent.
func (q *request) format(c *capabilities) (string, error) {
	given, _, err := valueOf[goipp.String](q.operation, "document-format", goipp.TagMimeType)
	if err != nil {
		return "", err
	}
	if given == "application/vnd.cups-postscript" { // PostScript that a filter of CUPS has seen
		given = document.PostScript
	}
	format := document.Canonical(string(given))
	if format == "" || c.takes(format) {
		return string(given), nil
	}
	return "", &failure{
		goipp.StatusErrorDocumentFormatNotSupported, "the printer cannot print " + format + ": convert the document, for example to PDF",
		goipp.Attributes{*find(q.operation, "document-format")},
	}
}

var compressions = []string{"none", "gzip", "deflate"}

// compression returns how the document is compressed.
func (q *request) compression() (string, error) {
	given, ok, err := valueOf[goipp.String](q.operation, "compression", goipp.TagKeyword)
	switch {
	case err != nil:
		return "", err
	case !ok:
		return "none", nil
	case slices.Contains(compressions, string(given)):
		return string(given), nil
	}
	return "", &failure{
		goipp.StatusErrorCompressionNotSupported, "compression " + string(given) + " is not supported: use none, gzip or deflate",
		goipp.Attributes{*find(q.operation, "compression")},
	}
}

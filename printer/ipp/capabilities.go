package ipp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// capabilities are a printer's Printer Description and Job Template attributes.
type capabilities struct {
	group
	encoded []byte // those that printq's own clients may see
}

// spoolerOperations are those that a printer must support to be driven as a device.Spooler.
var spoolerOperations = []goipp.Op{
	goipp.OpCreateJob, goipp.OpSendDocument, goipp.OpGetJobAttributes, goipp.OpGetJobs, goipp.OpCancelJob,
}

// Open asks the printer for its capabilities. An IPP printer keeps no fence, so it is not told the token.
func (p *Printer) Open(ctx context.Context, o device.Opening) (device.State, error) {
	if o.Token.Term != p.term { // another leader may have sent the document since
		p.term, p.capacity.takes = o.Token.Term, 0
		for _, d := range p.deliveries {
			d.created = false
		}
	}
	p.capabilities, p.hasCounted = nil, false
	defer p.closeConnections()
	c, err := p.getCapabilities(ctx)
	if err != nil {
		return device.State{}, err
	}
	s := c.state()
	s.Drawing.Plain = p.address.Plain
	p.address.encoding.Apply(&s.Drawing.Setup)
	s.Class = p.class(c)
	s.Mark = device.Mark{Closed: true}
	s.Identity = c.text("printer-uuid")
	s.Copies = c.maxCopies()
	s.About, s.Capabilities = texts.Clip(p.describe(c), 1023), c.encoded
	if o.Recall != nil && s.Class == queue.WholeJob {
		s.Traces, err = p.recall(ctx, o.Recall)
	} else if o.Printable {
		err = p.checkReady(ctx)
	}
	return s, err
}

// Describe returns the Formats, Drawing and Options of a printer, given the State.Capabilities of its last Open. It returns
// the zero State if there are none.
func Describe(encoded []byte) device.State {
	var m goipp.Message
	if m.DecodeBytes(encoded) != nil {
		return device.State{}
	}
	return (&capabilities{group: group(m.Printer)}).state()
}

func (c *capabilities) state() device.State {
	perSet, _ := c.boolean(pagesPerSet + "-supported")
	return device.State{
		Formats: c.formats(), Drawing: c.drawing(),
		Options: device.Choices{Resolutions: c.resolutions(), Carries: c.carries, Finishes: c.finishes, PagesPerSet: perSet, NeedsCRLF: c.needsCRLF()},
	}
}

// getCapabilities returns what the printer reported before, or asks for it.
func (p *Printer) getCapabilities(ctx context.Context) (*capabilities, error) {
	if p.capabilities != nil {
		return p.capabilities, nil
	}
	m, err := p.negotiate(ctx)
	if err != nil {
		return nil, err
	}
	c := &capabilities{group: group(m.Printer), encoded: encodePublic(m.Printer)}
	if len(c.values("operations-supported")) == 0 {
		return nil, fmt.Errorf("%w: the printer does not report operations-supported", device.ErrUnreachable)
	}
	p.capabilities = c
	return c, nil
}

// negotiate asks for the capabilities in one version of IPP after another, and keeps the first that the printer accepts.
// Old firmware calls a version that it does not know a bad request.
func (p *Printer) negotiate(ctx context.Context) (m *goipp.Message, err error) {
	for _, p.version = range []goipp.Version{goipp.MakeVersion(2, 0), goipp.MakeVersion(1, 1), goipp.MakeVersion(1, 0)} {
		m, err = p.getPrinterAttributes(ctx, "printer-description", "job-template")
		if s := statusOf(err); s != goipp.StatusErrorVersionNotSupported && s != goipp.StatusErrorBadRequest && !errors.Is(err, errBadRequest) {
			break
		}
	}
	return m, err
}

func (p *Printer) getPrinterAttributes(ctx context.Context, requested ...string) (*goipp.Message, error) {
	c, err := p.connect()
	if err != nil {
		return nil, err
	}
	m, err := c.query(ctx, request{op: goipp.OpGetPrinterAttributes, operation: goipp.Attributes{
		requestingUser(), keywords("requested-attributes", requested...),
	}})
	if err != nil && !errors.Is(err, device.ErrUnreachable) && ctx.Err() == nil {
		// Whatever is wrong is wrong at the printer, and a request for attributes prints nothing: try again later.
		err = fmt.Errorf("%w: %w", device.ErrUnreachable, err)
	}
	return m, err
}

func (p *Printer) class(c *capabilities) queue.Class {
	if p.address.Blind || len(c.missingOperations()) > 0 {
		return queue.Blind
	}
	return queue.WholeJob
}

// missingOperations returns the names of the spoolerOperations that the printer does not support.
func (c *capabilities) missingOperations() (missing []string) {
	for _, op := range spoolerOperations {
		if !c.supports(op) {
			missing = append(missing, op.String())
		}
	}
	return missing
}

func (c *capabilities) supports(op goipp.Op) bool {
	return slices.ContainsFunc(only[goipp.Integer](c.values("operations-supported")), func(n goipp.Integer) bool { return goipp.Op(n) == op })
}

// describe returns a sentence for people about the printer and the way it is driven.
func (p *Printer) describe(c *capabilities) string {
	model := cmp.Or(c.text("printer-make-and-model"), "an IPP printer")
	const blind = "each job is one Print-Job request, and its progress is not known afterwards"
	switch missing := c.missingOperations(); {
	case len(missing) > 0:
		return fmt.Sprintf("%s: does not support %s, so %s", model, strings.Join(missing, ", "), blind)
	case p.address.Blind:
		return fmt.Sprintf("%s: driven with class=blind, so %s", model, blind)
	case c.forwardsBlindly():
		return model + ": keeps a list of jobs, " + device.ServerOnlySends
	}
	return model + ": keeps a list of jobs, in which each job is found again (Create-Job, Get-Jobs)"
}

// zebraFormat is what a Zebra calls ZPL. It is no alias in package document, because stored jobs of that format were not counted as ZPL.
const zebraFormat = "application/vnd.zebra"

// formats returns the MIME types that the printer supports; none if it does not say.
func (c *capabilities) formats() []string {
	formats := c.listedFormats()
	if c.spell(document.ZPL) == zebraFormat {
		return append(formats, document.ZPL)
	}
	return formats
}

// spell returns the printer's name for a format.
func (c *capabilities) spell(format string) string {
	spelled := document.Listed(c.listedFormats(), format)
	if spelled == "" && document.Canonical(format) == document.ZPL && c.has("document-format-supported", zebraFormat) {
		return zebraFormat
	}
	return cmp.Or(spelled, format)
}

func (c *capabilities) listedFormats() (formats []string) {
	for _, f := range c.texts("document-format-supported") {
		if len(formats) < 100 {
			formats = append(formats, texts.Clip(f, 255))
		}
	}
	return formats
}

func (c *capabilities) maxCopies() int {
	n, _ := c.upperBound("copies-supported")
	return max(n, 1)
}

// check returns device.ErrFormat if the printer does not support the job's format or its number of copies, and
// device.Unsupported if its sheets would not be those that the log has planned.
func (c *capabilities) check(j device.Job) error {
	formats := c.formats()
	if j.Format != "" && len(formats) > 0 && document.Listed(formats, j.Format) == "" {
		return fmt.Errorf("%w: it is %s, the printer supports %s", device.ErrFormat, j.Format, texts.Clip(strings.Join(formats, ", "), 700))
	}
	if copies, _ := remaining(j); copies > c.maxCopies() {
		return fmt.Errorf("%w in %d copies: the printer makes at most %d", device.ErrFormat, copies, c.maxCopies())
	}
	sides := j.Options[ticket.Sides]
	byCommand, _ := c.commandCarries(ticket.Sides, sides)
	if j.Sides == 2 && sides != "" && !c.has("sides-supported", sides) && (j.Frame == nil || !byCommand) {
		return device.Unsupported(ticket.Sides)
	}
	if n, _ := strconv.Atoi(j.Options[ticket.NumberUp]); j.Sides > 0 && n > 1 && !c.allows(ticket.NumberUp+"-supported", n) {
		return device.Unsupported(ticket.NumberUp)
	}
	return nil
}

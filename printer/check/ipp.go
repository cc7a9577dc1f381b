package check

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"printq/printer/codec/dialect"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

// overIPP stands in for the dialect of an IPP printer, which the check reaches only through the driver.
var overIPP = &dialect.Dialect{Name: "ipp", Paper: dialect.PJL.Paper, Confirming: map[string]string{}}

// openIPP asks the printer what it supports, and starts the driver.
func (c *checker) openIPP() error {
	state, err := c.printer.IPP.Open(c.ctx, device.Opening{})
	if err != nil {
		return err
	}
	c.drawing, c.record.Blind = state.Drawing, state.Class != queue.WholeJob
	c.driver = startDriver(c.ctx, c.printer, state)
	return nil
}

// model returns the make and model, with which the driver's description begins.
func (d *driver) model() string {
	model, _, _ := strings.Cut(d.state.About, ":")
	return strings.TrimPrefix(model, "an IPP printer")
}

func (d *driver) reads(format string) bool { return document.Listed(d.state.Formats, format) != "" }

// makesCopies reports whether printq leaves the copies of a PDF to the printer.
func (d *driver) makesCopies() bool { return d.state.Copies > 1 && d.reads(document.PDF) }

// document returns a sheet in the format in which the printer would get a PDF, unless the job is rendered already.
func (d *driver) document(j dialect.Job, number int) (format, data string, err error) {
	switch {
	case j.Rendered != nil:
		return j.Format, j.Rendered[number], nil
	case d.reads(document.PDF):
		return document.PDF, pdfSheet(d.state.Drawing, number), nil
	case d.state.Drawing.Format != "":
		data, err = renderedSheet(d.state.Drawing, number, false)
		return d.state.Drawing.Format, data, err
	case d.reads(document.Text):
		return document.Text, fmt.Sprintf("printq check: number %d\r\n\f", number), nil
	}
	return "", "", errors.New("it accepts neither PDF nor text, nor any format that printq can render")
}

// options returns the job options for a sheet. A raster must match its job's resolution.
func (d *driver) options(format string) map[string]string {
	options := map[string]string{ticket.Sides: "one-sided"}
	if format == document.PWG || format == document.URF {
		options[ticket.Resolution] = fmt.Sprint(d.state.Drawing.DPI, "dpi")
	}
	return options
}

// pollState reports the state of a printer that has no job.
func (d *driver) pollState(ctx context.Context) {
	switch c, err := d.printer.IPP.Poll(ctx); {
	case err != nil:
		d.say(ctx, news{state: silent})
	case len(c.Reasons) > 0 && queue.Blocking(c.Reasons[0]):
		d.say(ctx, news{state: stateFor(c.Reasons[0])})
	default:
		d.say(ctx, news{state: ready})
	}
}

// stateFor returns the state of a printer whose job waits for this reason. An empty reason means that the job is printing.
func stateFor(reason string) string {
	switch strings.TrimSuffix(strings.TrimSuffix(reason, "-error"), "-warning") {
	case "":
		return busy
	case "connecting-to-device", "timed-out":
		return silent
	case mediaEmpty, "media-needed":
		return mediaEmpty
	case coverOpen, "door-open":
		return coverOpen
	}
	return stopped
}

// decideIPP recommends class=blind for a printer whose list of jobs cannot be trusted.
func (j *judge) decideIPP() Verdict {
	options := map[string]string{}
	if j.is(topicOrder, bad) {
		options["jobs"] = "1"
	}
	switch support := j.support(); {
	case j.Blind:
		return j.advise(device.PromiseSent, options)
	case j.passesOn():
		return j.advise(device.PromiseForwarded, options)
	case j.is(topicReceipt, bad) && j.has(func(e Event) bool { return e.State == silent }):
		return j.noAdvice("The printer could not be reached for a part of the check, so its reports may have been missed. Run the check again.")
	case support == bad:
		options["class"] = "blind"
		return j.advise(device.PromiseSent, options)
	case support == unknown:
		return j.noAdvice(notYet)
	}
	return j.advise(device.PromiseWholeJob, options)
}

// passesOn reports whether the driver took no completed job for proof of paper.
func (j *judge) passesOn() bool {
	return !j.has(hasConfirmed) && j.has(func(e Event) bool { return e.OnlySent })
}

package ipp

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"printq/internal/texts"
	"printq/printer/device"
)

// connecting is the printer-state-reasons keyword for a printer that does not answer.
const connecting = "connecting-to-device"

// reportWaiting tells the caller what the printer waits for, if that has changed. It repeats that the printer does not answer,
// because the caller may have put the earlier report down to a site that has reconnected since.
func (m *monitor) reportWaiting(reason, detail string) {
	if reason == m.waiting && reason != connecting {
		return
	}
	m.waiting = reason
	if m.remote.Waits != nil {
		m.remote.Waits(reason, texts.Clip(detail, 500))
	}
}

// Values of printer-state (RFC 8011 §5.4.11).
const (
	printerIdle       = 3
	printerProcessing = 4
	printerStopped    = 5
)

func (p *Printer) getState(ctx context.Context) (group, error) {
	m, err := p.getPrinterAttributes(ctx, "printer-state", "printer-state-reasons", "printer-state-message", "printer-is-accepting-jobs")
	if err != nil {
		return nil, err
	}
	g := group(m.Printer)
	p.reasons.note(g.reasons("printer-state-reasons"))
	return g, nil
}

// errorPatience is how long a job may make no progress before an error counts as a stop, at a printer that says that it works.
// A printer that counts no pages gets more time for a long job, until the error is overdue in its reasonHistory.
const errorPatience = time.Minute

// works reports whether a printer's state says that it prints despite any errors. Some list an empty tray as an error, and print
// from another tray. PAPPL's state describes the server, not its printer.
func (c *capabilities) works(g group) bool {
	state, _ := g.integer("printer-state")
	return (state == printerIdle || state == printerProcessing) && !c.isPAPPL()
}

// halted reports whether the job or one ahead of it is stopped, or whether none has made progress for too long.
func (m *monitor) halted(ctx context.Context) bool {
	isStopped := func(x *monitor) bool {
		return x.last != nil && (x.last.state == stopped || x.last.hasReason("printer-stopped"))
	}
	switch {
	case isStopped(m), slices.ContainsFunc(m.others, isStopped):
		return true
	case time.Since(m.changed) < errorPatience:
		return false
	}
	return time.Since(m.moved) >= errorPatience || m.hasError && !m.capabilities.forwardsBlindly() && m.countsImpressions(ctx)
}

// checkPrinter asks the printer why the job makes no progress.
func (m *monitor) checkPrinter(ctx context.Context) error {
	if m.watched {
		return nil
	}
	g, err := m.printer.getState(ctx)
	if err != nil {
		return ctx.Err() // the printer has just answered for the job: ask again at the next poll
	}
	t := troubleOf(g)
	m.hasError = t.Reason != ""
	if m.capabilities.works(g) && !m.halted(ctx) {
		t = device.Trouble{}
	}
	if fault := m.printer.reasons.overdue(m.changed); t.Reason == "" && fault != "" {
		t = device.Trouble{Reason: fault, Detail: "the printer reports " + fault + ", and the job has shown no progress for several minutes"}
	}
	m.reportWaiting(t.Reason, t.Detail)
	return nil
}

// checkReady returns why the printer would not print a new job. A stopped printer gets none: somebody may switch it off, which
// would put the job in doubt.
func (p *Printer) checkReady(ctx context.Context) error {
	g, err := p.getState(ctx)
	if err != nil {
		return err
	}
	state, _ := g.integer("printer-state")
	accepting, found := g.boolean("printer-is-accepting-jobs")
	switch t := troubleOf(g); {
	case state != printerStopped && (accepting || !found):
		return nil
	case state == printerProcessing:
		return &device.Trouble{Reason: connecting, Detail: "the printer is busy with another job"}
	case t.Reason != "":
		return &t
	default:
		return fmt.Errorf("%w: the printer is not accepting jobs: %s", device.ErrUnreachable, cmp.Or(t.Detail, "look at its control panel"))
	}
}

// troubleOf returns what may keep a printer from printing. The reason is empty if it reports nothing.
func troubleOf(g group) device.Trouble {
	const reasons = "printer-state-reasons"
	t := device.Trouble{Reason: stoppingReason(g.reasons(reasons)), Detail: texts.Clip(g.text("printer-state-message"), 255)}
	switch state, _ := g.integer("printer-state"); {
	case t.Reason != "":
	case state != printerStopped:
		return t
	case g.has(reasons, "other-error"), g.has(reasons, "other"):
		t.Reason = "other"
		t.Detail = cmp.Or(t.Detail, "the printer has stopped with an error that it does not name") + ": look at its control panel"
	default:
		t.Reason = "paused"
	}
	t.Detail = cmp.Or(t.Detail, "the printer reports "+t.Reason)
	return t
}

// harmless are reasons that do not stop a printer.
var harmless = []string{connecting, "moving-to-paused", "spool-area-full", "other"}

// stoppingReason returns the first of the printer-state-reasons that stops a printer, without its severity suffix. A
// reason without a suffix counts as an error (RFC 8011 §5.4.12).
func stoppingReason(reasons []string) string {
	for _, r := range reasons {
		if strings.HasSuffix(r, "-warning") || strings.HasSuffix(r, "-report") {
			continue
		}
		if r = strings.TrimSuffix(r, "-error"); !slices.Contains(harmless, r) && !strings.HasPrefix(r, "cups-") {
			return texts.Clip(r, 255)
		}
	}
	return ""
}

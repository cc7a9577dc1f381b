package stream

import (
	"context"
	"io"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/setting"
	"printq/printer/stream/internal/labels"
	"printq/printer/stream/internal/transport"
	"printq/queue"
)

// This file reads a label printer's own speed and darkness before a job changes them (see setting.Save).
//
// The printer answers only after it has printed all earlier labels. Without the option status, a job completes as soon as it is sent,
// so the printer may still hold minutes of work. If the answer is late, the driver asks the printer for its state, and keeps waiting
// unless the printer is idle. If the printer reports no state, the driver estimates how long the earlier labels take.

// maxSettingsAnswer limits how many bytes are kept of the response to a query. A label printer's whole configuration fits.
const maxSettingsAnswer = 16 << 10

// ownSettings is the state of reading and restoring a label printer's own settings.
type ownSettings struct {
	query     *settingsQuery // nil unless a job is waiting for the answer
	busyUntil time.Time      // when the printer will have printed all labels that it was sent
	restored  queue.Traits   // the settings that the current job's first unit restores
}

// A settingsQuery runs in the background. It outlasts a call of Ready, because the caller cannot cancel a job during that call.
type settingsQuery struct {
	*setting.Query
	attempt  uint64
	patient  bool        // the query also waits for earlier labels to print
	limit    *time.Timer // calls stop
	extended bool        // the printer's state has extended the limit
	stop     context.CancelFunc
	answer   chan []byte // gets one value; nil means that the printer has not answered
}

// errPrinting makes the caller show a notice, and call Ready again.
var errPrinting = device.Underway{Err: &device.Trouble{Reason: queue.Delivering, Detail: "the printer has not finished earlier labels"}}

// expectLabels adds the printing time of n labels to busyUntil. The total is limited to transport.LingerLimit.
func (o *ownSettings) expectLabels(n int64) {
	n = min(n, int64(transport.LingerLimit/labels.LabelTime)) // a huge quantity would overflow the duration
	left := max(time.Until(o.busyUntil), 0) + time.Duration(n)*labels.LabelTime
	o.busyUntil = time.Now().Add(min(left, transport.LingerLimit))
}

// stopQuery ends the running query, if there is one, and waits until its connection is closed.
func (o *ownSettings) stopQuery() {
	if o.query != nil {
		o.query.stop()
		<-o.query.answer
		o.query = nil
	}
}

// startQuery asks for the printer's settings if the job needs them, and reports whether it has. The query replaces the job's connection,
// which may be write-only.
func (d *Device) startQuery(ctx context.Context, j device.Job) bool {
	q, c := setting.QueryBefore(d.p.Traits, j), d.p.Conn()
	// On a serial line, some queries of EPL turn off flow control.
	if q == nil || c == nil || !d.p.Socket && !c.AtPort || c.HidesRestarts() && document.Canonical(j.Format) == document.EPL {
		return false
	}
	text := append(d.p.EndTorn(j), q.Text...)
	d.p.Disconnect()
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	query := &settingsQuery{Query: q, attempt: j.Attempt, stop: stop, answer: make(chan []byte, 1)}
	limit := d.p.Probe
	if query.patient = d.p.Dialect == nil && !d.p.Has(queue.NeverAnswered); query.patient {
		limit += max(time.Until(d.own.busyUntil), d.p.Probe)
	}
	query.limit, d.own.query = time.AfterFunc(limit, stop), query
	go func() {
		defer stop()
		defer query.limit.Stop()
		answer := d.ask(ctx, text, query)
		for answer == nil && d.p.Socket && wait.Sleep(ctx, d.p.Probe) == nil { // a busy printer may refuse or close the connection
			answer = d.ask(ctx, text, query)
		}
		query.answer <- answer
	}()
	return true
}

// awaitQuery waits for the job's query, if there is one, and saves the answer. It returns errPrinting if earlier labels delay the answer.
func (d *Device) awaitQuery(ctx context.Context, j device.Job) error {
	query := d.own.query
	if query == nil || query.attempt != j.Attempt {
		return nil
	}
	var delayed <-chan time.Time
	if query.patient {
		delayed = time.After(d.p.Probe)
	}
	device.NotePreparation(ctx)
	select {
	case answer := <-query.answer:
		d.own.query, d.p.Traits = nil, setting.Save(d.p.Traits, j, answer)
		d.noteAnswered(answer != nil)
		return nil
	case <-delayed:
		return errPrinting
	case <-ctx.Done():
		d.own.stopQuery()
		return d.p.Unreachable(ctx.Err())
	}
}

// noteAnswered records whether the printer has answered the query. With the option status, the trait belongs to the protocol's driver.
func (d *Device) noteAnswered(answered bool) {
	switch {
	case d.p.Dialect != nil:
	case answered:
		d.p.Traits &^= queue.NeverAnswered
	default:
		d.p.Traits |= queue.NeverAnswered
	}
}

// ask sends text on a new connection, and returns the printer's answer to q. It returns nil if the context or the connection ends first.
// It returns no error, because the job can print without an answer.
func (d *Device) ask(ctx context.Context, text []byte, q *settingsQuery) (said []byte) {
	conn, err := d.p.Direct(ctx)
	if err != nil {
		return nil
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	_, err = conn.Write(text)

	asking, stopAsking := context.WithCancel(ctx)
	defer stopAsking()
	if q.patient {
		go wait.Every(asking, d.p.Probe, func() { _, _ = io.WriteString(conn, q.AskState) }) // Read reports a broken connection
	}
	var state []byte // what has arrived since the last answer to AskState
	for chunk := make([]byte, 1024); err == nil; {
		var n int
		n, err = conn.Read(chunk)
		said, state = appendRecent(said, chunk[:n]), appendRecent(state, chunk[:n])
		if q.Answer().Match(said) {
			return said
		}
		if !q.patient || asking.Err() != nil {
			continue
		}
		switch reported := q.State(state); reported {
		case setting.Busy, setting.MaybeBusy:
			if reported == setting.Busy || !q.extended { // an idle printer would repeat MaybeBusy forever
				q.limit.Reset(transport.LingerLimit)
			}
			state, q.extended = nil, true
		case setting.Idle: // the printer answers now or never
			q.limit.Reset(d.p.Probe)
			stopAsking()
		}
	}
	return nil
}

// appendRecent is like append, but drops all except the last maxSettingsAnswer bytes.
func appendRecent(data, more []byte) []byte {
	data = append(data, more...)
	return data[max(0, len(data)-maxSettingsAnswer):]
}

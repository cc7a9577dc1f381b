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

// This file reads a label printer's own speed and darkness before a job changes them (see setting.Save). The printer answers only after
// it has printed all earlier labels. At a printer without status, a job completes before its labels print, so the answer can take minutes.

// maxSettingsAnswer limits how many bytes are read in response to a query. A label printer's whole configuration fits.
const maxSettingsAnswer = 16 << 10

// ownSettings is the state of reading and restoring a label printer's own settings.
type ownSettings struct {
	query      *settingsQuery // nil unless a job is waiting for the answer
	unanswered bool           // the last query got no answer, so the next one does not wait for earlier labels
	busyUntil  time.Time      // when the printer will have printed all labels that it was sent
	restored   queue.Traits   // the settings that the current job's first unit restores
}

// A settingsQuery runs in the background. It outlasts a call of Ready, because the caller cannot cancel a job during that call.
type settingsQuery struct {
	attempt uint64
	stop    context.CancelFunc
	answer  chan []byte // gets one value; nil means that the printer has not answered
}

// errPrinting makes the caller show a notice, and call Ready again.
var errPrinting = device.Underway{Err: &device.Trouble{Reason: queue.Delivering, Detail: "the printer is printing earlier labels"}}

// expectLabels adds the printing time of n labels to busyUntil. The total is limited to transport.LingerLimit.
func (o *ownSettings) expectLabels(n int64) {
	n = min(n, int64(transport.LingerLimit/labels.LabelTime)) // a huge quantity would overflow the duration
	left := max(time.Until(o.busyUntil), 0) + time.Duration(n)*labels.LabelTime
	o.busyUntil = time.Now().Add(min(left, transport.LingerLimit))
}

// extraTime returns how much longer a query waits because the printer may be printing earlier labels.
func (o *ownSettings) extraTime() time.Duration {
	if o.unanswered {
		return 0
	}
	return max(time.Until(o.busyUntil), 0)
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
	ctx, stop := context.WithTimeout(context.WithoutCancel(ctx), d.p.Probe+d.own.extraTime())
	query := &settingsQuery{attempt: j.Attempt, stop: stop, answer: make(chan []byte, 1)}
	d.own.query = query
	go func() {
		defer stop()
		answer := d.ask(ctx, text, q)
		for answer == nil && d.p.Socket && wait.Sleep(ctx, d.p.Probe) == nil { // a busy printer may refuse or close the connection
			answer = d.ask(ctx, text, q)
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
	if d.own.extraTime() > 0 {
		delayed = time.After(d.p.Probe)
	}
	device.NotePreparation(ctx)
	select {
	case answer := <-query.answer:
		d.own.query, d.own.unanswered = nil, answer == nil
		d.p.Traits = setting.Save(d.p.Traits, j, answer)
		return nil
	case <-delayed:
		return errPrinting
	case <-ctx.Done():
		d.own.stopQuery()
		return d.p.Unreachable(ctx.Err())
	}
}

// ask sends text on a new connection, and returns the printer's answer to q. It returns nil if the context or the connection ends first.
// It returns no error, because the job can print without an answer.
func (d *Device) ask(ctx context.Context, text []byte, q *setting.Query) (said []byte) {
	conn, err := d.p.Direct(ctx)
	if err != nil {
		return nil
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	_, err = conn.Write(text)
	for r, chunk := io.LimitReader(conn, maxSettingsAnswer), make([]byte, 1024); err == nil; {
		var n int
		n, err = r.Read(chunk)
		if said = append(said, chunk[:n]...); q.Answer().Match(said) {
			return said
		}
	}
	return nil
}

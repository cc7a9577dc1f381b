package stream

import (
	"context"
	"io"
	"slices"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/setting"
	"printq/printer/stream/internal/labels"
	"printq/queue"
)

// Before a job changes a label printer's speed or darkness, the printer is asked for its own values (see setting.Save). It answers only
// after it has printed the earlier labels. If it reports no status, their jobs are already complete, so the answer can take minutes.

const (
	// maxSettingsAnswer limits how many bytes are read in response to a query. A label printer's whole configuration fits.
	maxSettingsAnswer = 16 << 10
	// maxBacklog limits the time that a printer gets for its earlier labels.
	maxBacklog = 15 * time.Minute
	// answerPatience is how long one call of Ready waits for the answer. It is shorter than agent.Patience, so that a print agent passes
	// on the reason for the wait.
	answerPatience = 4 * time.Second
)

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

// expectLabels records that a printer without status was sent labels.
func (o *ownSettings) expectLabels(n int64) {
	backlog := max(time.Until(o.busyUntil), 0) + time.Duration(min(n, int64(maxBacklog/labels.LabelTime)))*labels.LabelTime
	o.busyUntil = time.Now().Add(min(backlog, maxBacklog))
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
	text := slices.Concat(d.p.EndTorn(j), []byte(q.Text))
	d.p.Disconnect()
	timeout := d.p.Probe
	if !d.own.unanswered {
		timeout += max(time.Until(d.own.busyUntil), 0)
	}
	ctx, stop := context.WithTimeout(context.WithoutCancel(ctx), timeout)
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

// awaitQuery saves the answer to the query that was started for the job, if there is one.
func (d *Device) awaitQuery(ctx context.Context, j device.Job) error {
	query := d.own.query
	if query == nil || query.attempt != j.Attempt {
		return nil
	}
	device.NotePreparation(ctx)
	select {
	case answer := <-query.answer:
		d.own.query, d.own.unanswered = nil, answer == nil
		d.p.Traits = setting.Save(d.p.Traits, j, answer)
		return nil
	case <-time.After(answerPatience):
		return errPrinting
	case <-ctx.Done():
		d.own.stopQuery()
		return d.p.Unreachable(ctx.Err())
	}
}

// ask sends text on a new connection, and returns the printer's answer to q. It returns nil if the context or the connection ends first.
// The cause does not matter, because the job can print without an answer.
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

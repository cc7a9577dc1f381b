package check

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"printq/printer/codec/dialect"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
)

// The speed is measured with the driver that prints jobs. The person asks for it in the first answer: a further question would
// upset answers that come from a file.

const (
	// After one sheet that wakes the printer, singleSheets are timed one at a time, and then windowSheets with the window.
	singleSheets, windowSheets = 2, 10
	speedSheets                = 1 + singleSheets + windowSheets
	// labelWindow is the window of a Zebra with window=auto or count=on.
	labelWindow = 5
	speedTime   = 5 * time.Minute
)

// offerSpeed adds the measurement to a question, where a window can slide.
func (c *checker) offerSpeed(q Question) Question {
	if !c.record.AtSite && (c.dialect == dialect.PJL || c.dialect == dialect.ZPL) {
		q.Text += fmt.Sprintf("\nTo have its speed measured at the end, which takes %d more {sheet}s, type speed.", speedSheets)
		q.Hint, q.Choices = q.Hint+", or type speed", slices.Insert(q.Choices, 1, speed)
	}
	return q
}

func (c *checker) wantsSpeed() bool { return c.record.step(stepFirst).answer(askStart).Answer == speed }

// measureSpeed needs a printer whose reports have proved true. If it fails, the rest of the check stands.
func (c *checker) measureSpeed() {
	sofar := c.record
	sofar.Finished = true
	p := device.Promise(Judge(sofar).Promise)
	o := stream.Options{PJL: stream.On}
	if c.dialect == dialect.ZPL {
		o = stream.Options{PJL: stream.Off, Speaks: []string{"zpl"}, HostStatus: true, CountLabels: p == device.PromiseCounted}
	}
	c.begin(stepSpeed)
	if p != device.PromiseCounted && (p != device.PromiseWatched || !o.HostStatus) {
		return
	}
	c.tell(fmt.Sprintf("Now %d {sheet}s are timed: first one at a time, then several at once. Leave the printer alone.", speedSheets))
	if err := c.timeSheets(o); err != nil {
		c.person.Tell(c.words(fmt.Sprintf("The speed was not measured: %v. Throw away any test {sheet}s that still come out.", err)))
		c.fail(context.Cause(c.ctx))
	}
}

func (c *checker) timeSheets(o stream.Options) error {
	ctx, cancel := context.WithTimeout(c.ctx, speedTime)
	defer cancel()
	d := stream.New("the printer", func(dialing context.Context) (stream.Conn, error) {
		conn, err := c.printer.Dial(dialing)
		if err != nil {
			return nil, err
		}
		return driverConn{conn, context.AfterFunc(ctx, func() { conn.Close() })}, nil
	}, o)
	defer d.Release()
	state, err := d.Open(ctx, device.Opening{})
	if err != nil {
		return err
	}
	if o.HostStatus {
		state.Window = labelWindow
	}
	r := c.newSpeedRun(d)
	r.countsLabels = o.CountLabels
	if _, err := d.Ready(ctx, r.job); err != nil {
		return err
	}
	for _, part := range []struct{ sheets, window int }{{1, 1}, {singleSheets, 1}, {windowSheets, state.Window}} {
		if err := r.print(ctx, r.out+part.sheets, part.window); err != nil {
			return err
		}
		c.note(Event{Timed: r.out})
	}
	return nil
}

// A driverConn lends a connection of the check to the driver. It has no deadlines: a write that blocks ends with the measurement.
type driverConn struct {
	io.ReadWriteCloser
	unwatch func() bool
}

func (driverConn) SetWriteDeadline(time.Time) error { return nil }

// Unacknowledged keeps the driver from waiting for data to settle. Only the printer's reports are timed.
func (driverConn) Unacknowledged() (int, error) { return 0, nil }

func (c driverConn) Close() error {
	c.unwatch()
	return c.ReadWriteCloser.Close()
}

// A speedRun is the job that is timed. It stands in for the log, and announces units at once.
type speedRun struct {
	device *stream.Device
	job    device.Job
	sheet  string
	out    int

	countsLabels bool
}

func (c *checker) newSpeedRun(d *stream.Device) *speedRun {
	const title = "printq speed test"
	r := &speedRun{device: d, job: device.Job{Cluster: "check", ID: 1, Attempt: 1, Units: speedSheets, Pages: speedSheets, Copies: 1}}
	switch {
	case c.dialect == dialect.ZPL:
		r.job.Format, r.sheet = document.ZPL, "^XA^FO24,24^A0N,32,32^FD"+title+"^FS^XZ\r\n"
	case c.postScript:
		r.job.Format, r.job.Frame = document.PostScript, &device.Frame{Begin: []byte("%!PS\n")}
		r.sheet = "/Helvetica findfont 24 scalefont setfont 72 700 moveto (" + title + ") show showpage\n"
	default:
		r.job.Format, r.sheet = document.Text, title+"\r\n\f"
	}
	return r
}

// print prints up to the unit last, with at most size units in the printer.
func (r *speedRun) print(ctx context.Context, last, size int) error {
	for r.out < last {
		to, extended := min(r.out+size, last), make(chan int, speedSheets)
		w := device.Window{Job: r.job, From: r.out, To: to, Next: func(context.Context) (device.Piece, error) {
			return device.Piece{Size: int64(len(r.sheet)), Body: strings.NewReader(r.sheet)}, nil
		}}
		if size > 1 || r.out == 0 && r.countsLabels { // that label shows how the printer counts
			w.Extended, w.Progress = extended, func(s device.Sent) {
				if next := min(s.Out+size, last); s.Slides && next > to {
					to = next
					extended <- to
				}
			}
		}
		sent, err := r.device.Send(ctx, w)
		if err != nil {
			return err
		} else if sent.Out <= r.out {
			return io.ErrNoProgress
		}
		r.out = sent.Out
	}
	return nil
}

// speed takes the time of a single sheet off that of the window, since both begin with the engine at rest.
func (j *judge) speed() (result, text string) {
	s := j.step(stepSpeed)
	if s.Skipped {
		return "", ""
	}
	var marks []Event
	for _, e := range s.Events {
		if e.Timed > 0 {
			marks = append(marks, e)
		}
	}
	if len(marks) != 3 || marks[1].Timed <= marks[0].Timed || marks[2].Timed-marks[1].Timed < 2 {
		return unknown, "The speed was not measured. The steps before, none of them skipped, must show that the printer reliably reports each {sheet}."
	}
	single := float64(marks[1].Ms-marks[0].Ms) / 1000 / float64(marks[1].Timed-marks[0].Timed)
	all, n := float64(marks[2].Ms-marks[1].Ms)/1000, marks[2].Timed-marks[1].Timed
	return good, fmt.Sprintf("One at a time (window=1), each {sheet} takes %.2f s. With the window, %d take %.2f s: %.2f s for each after the first.",
		single, n, all, max(all-single, 0)/float64(n-1))
}

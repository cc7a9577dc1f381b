package check

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"printq/internal/wait"
	"printq/printer/codec/dialect"
	"printq/printer/device"
	"printq/queue"
)

// A driver prints the check's jobs with the code that prints real jobs over IPP, and passes on what that code concludes.
// Its goroutine owns the device until close returns.
type driver struct {
	printer Printer
	state   device.State
	name    string // makes the names of the jobs unique in the printer's list
	jobs    chan dialect.Job
	news    chan news
	stop    context.CancelFunc
	running sync.WaitGroup

	open []device.RemoteJob // created at the printer and not ended, the oldest first
}

// news is one thing that the driver has learned.
type news struct {
	state     string
	confirmed int // the number of a sheet
	onlySent  bool
	err       error // for which a job cannot be printed
}

func startDriver(ctx context.Context, p Printer, state device.State) *driver {
	d := &driver{printer: p, state: state, name: "check-" + rand.Text()[:8], jobs: make(chan dialect.Job, len(stepNames)), news: make(chan news)}
	ctx, d.stop = context.WithCancel(ctx)
	d.running.Go(func() {
		for ctx.Err() == nil {
			d.pollState(ctx)
			select {
			case j := <-d.jobs:
				if err := d.print(ctx, j); err != nil && ctx.Err() == nil {
					d.say(ctx, news{err: err})
					d.cancelOpen(ctx)
				}
			case <-time.After(redialInterval):
			case <-ctx.Done():
			}
		}
	})
	return d
}

func (d *driver) close(ctx context.Context) {
	d.stop()
	d.running.Wait()
	d.cancelOpen(ctx)
}

// cancelOpen removes the jobs that have not ended, if the check still holds the device.
func (d *driver) cancelOpen(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), drainTime)
	defer cancel()
	for _, job := range slices.Backward(d.open) {
		if d.printer.Holds() == nil {
			_, _ = d.printer.IPP.Cancel(ctx, job) // at worst, a test sheet comes out later
		}
	}
	d.open = nil
}

func (d *driver) say(ctx context.Context, n news) {
	select {
	case d.news <- n:
	case <-ctx.Done():
	}
}

// print makes a job of each sheet, and returns when all have ended.
func (d *driver) print(ctx context.Context, j dialect.Job) error {
	sheets, copies := j.Sheets, 1
	if j.Copies {
		sheets, copies = sheets[:1], len(sheets)
	}
	submit := d.spool
	if d.state.Class != queue.WholeJob {
		submit = d.send
	}
	for _, n := range sheets {
		format, data, err := d.document(j, n)
		if err != nil {
			return err
		}
		job := device.Job{Cluster: d.name, ID: uint64(n), Attempt: uint64(n), Format: format, Options: d.options(format), Units: 1, Pages: 1, Copies: copies}
		if err := submit(ctx, job, device.Piece{Size: int64(len(data)), Body: strings.NewReader(data)}); err != nil {
			return err
		}
	}
	return d.finish(ctx)
}

// retry repeats a request that prints nothing while the printer is stopped, busy or unreachable.
func (d *driver) retry(ctx context.Context, request func() error) error {
	for {
		if err := d.printer.Holds(); err != nil {
			return err
		}
		err := request()
		if t, ok := errors.AsType[*device.Trouble](err); ok {
			d.say(ctx, news{state: stateFor(t.Reason)})
		} else if errors.Is(err, device.ErrUnreachable) {
			d.say(ctx, news{state: silent})
		} else if !errors.Is(err, device.ErrUsed) {
			return err
		}
		if err := wait.Sleep(ctx, redialInterval); err != nil {
			return err
		}
	}
}

// send prints on a printer whose jobs cannot be followed.
func (d *driver) send(ctx context.Context, job device.Job, document device.Piece) error {
	err := d.retry(ctx, func() error {
		_, err := d.printer.IPP.Ready(ctx, job)
		return err
	})
	if err == nil {
		_, err = d.printer.IPP.Send(ctx, device.Window{Job: job, To: job.Total(), Next: func(context.Context) (device.Piece, error) { return document, nil }})
	}
	return err
}

// spool creates a job and sends its document. It returns as soon as the printer has room for another job.
func (d *driver) spool(ctx context.Context, job device.Job, document device.Piece) error {
	remote := device.RemoteJob{Job: job, Document: func(context.Context) (device.Piece, int, error) { return document, job.Copies, nil }}
	create := func() (err error) {
		job.Follows = len(d.open) > 0
		remote.ID, err = d.printer.IPP.Create(ctx, job)
		return err
	}
	if len(d.open) == 0 || create() != nil {
		if err := d.finish(ctx); err != nil {
			return err
		}
		if err := d.retry(ctx, create); err != nil {
			return err
		}
	}
	d.open = append(d.open, remote)
	room := make(chan struct{})
	remote.Stop, remote.Progress = room, func(s device.Sent) {
		if s.Room > len(d.open) && !wait.Closed(room) {
			close(room)
		}
	}
	return d.follow(ctx, remote)
}

// finish waits until all jobs have ended.
func (d *driver) finish(ctx context.Context) (err error) {
	for len(d.open) > 0 && err == nil {
		err = d.follow(ctx, d.open[len(d.open)-1])
	}
	return err
}

// follow follows the newest job, and watches the earlier ones.
func (d *driver) follow(ctx context.Context, job device.RemoteJob) error {
	job.Others = slices.Clone(d.open[:len(d.open)-1])
	job.Waits = func(reason, _ string) { d.say(ctx, news{state: stateFor(reason)}) }
	job.OtherEnded = func(attempt uint64, o device.Outcome) { d.ended(ctx, attempt, o) }
	d.say(ctx, news{state: busy})
	if err := d.printer.Holds(); err != nil {
		return err
	}
	o, err := d.printer.IPP.Follow(ctx, job)
	if err == nil && o.End != device.Open {
		d.ended(ctx, job.Job.Attempt, o)
	}
	return err
}

func (d *driver) ended(ctx context.Context, attempt uint64, o device.Outcome) {
	d.open = slices.DeleteFunc(d.open, func(j device.RemoteJob) bool { return j.Job.Attempt == attempt })
	switch {
	case o.End != device.Completed || !o.Known:
	case o.PassedOn:
		d.say(ctx, news{onlySent: true})
	default:
		d.say(ctx, news{confirmed: int(attempt)})
	}
}

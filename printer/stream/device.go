package stream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"time"

	"printq/internal/device/promise"
	"printq/internal/device/snmp"
	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/printer/internal/setting"
	"printq/printer/internal/unsent"
	"printq/printer/pjl"
	"printq/printer/reach"
	"printq/queue"
)

// A Mode says what is known about a printer's PJL.
type Mode int

// The values of the option pjl.
const (
	Auto Mode = iota
	On
	OneWay
	Off
	Listed
)

// MaxWindow is the largest value of the option window.
const MaxWindow = 64

// Options are the options of a device URI, as the package comment describes them.
type Options struct {
	PJL         Mode
	WholeJob    bool // unit=job
	Window      int  // 0: 8 if the printer counts pages, else 1
	AutoWindow  bool // window=auto
	Start       bool
	RawLines    bool
	HostStatus  bool     // status=zpl
	CountLabels bool     // count=on, with status=zpl
	Speaks      []string // names of languages; none: ask the printer
	DPI         int      // of drawn pages; 0: as usual for the language
	Color       bool     // of drawn pages
	Plain       bool     // as in encode.Setup
	columns     bool     // as in encode.Setup
	encoding    setting.Encoding
	Media       string        // that drawn pages are for unless their job names another; empty: A4, or any label
	Connect     time.Duration // timeout; 0: 5 s
	Probe       time.Duration // 0: 3 s

	status    string // any other value of status
	noConfirm bool   // confirm=off, for a receipt printer or a Brother QL
	waitEOF   bool   // waiteof=true: wait for the printer to close a socket, which is the default only on Windows
	noWaitEOF bool   // waiteof=false: the printer never closes its side of a socket
	spooled   bool   // each job is collected in a file before it is sent
	model     string // of a Brother QL; empty: as it reports
	red       *bool  // its roll is black and red; nil: as it reports
}

// A Conn is a connection to a printer. Write returns os.ErrDeadlineExceeded if not everything could be written before
// the deadline.
type Conn interface {
	io.ReadWriteCloser
	SetWriteDeadline(time.Time) error
}

// A Dial opens a Conn. The Device wraps its error in device.ErrUnreachable.
type Dial func(context.Context) (Conn, error)

// A Device is a printer that takes a stream of bytes. It makes no connection before the first call.
type Device struct {
	name string
	dial Dial
	o    Options
	conn *connection // made by Ready, used by Send; nil: none

	socket   bool          // dial returns a *net.TCPConn
	port     *port         // of a file: URI; else nil
	policy   *reach.Policy // of a socket; else nil
	agent    *snmp.Agent   // of a socket's host; nil: none
	resolved string        // where the last connection led

	lingering chan struct{} // has an element for each connection that is closing in the background
	watching  chan struct{} // likewise, for those that endLingered keeps open
	exiting   chan struct{} // closed by EndLingering
	draining  atomic.Bool   // one of them is to a port, which two connections cannot share

	earlier       *connection   // see awaitEarlier
	undelivered   atomic.Uint64 // see Undelivered
	crashResets   bool          // the system resets the sockets of a process that dies
	alwaysResets  bool          // the printer has responded with a reset to the close of a connection without a job
	closes        atomic.Bool   // the printer has closed a connection in order
	resetsAtClose atomic.Bool   // like alwaysResets, but for connections whose close printq does not wait for
	padding       padding

	term    uint64   // of the last Open
	speaks  []string // names of languages; none: not known
	traits  queue.Traits
	watch   device.Watch
	hearing hearing
	losses  losses
	warned  bool // the reason that the caller was given last is a warning

	// A monitor ends with its connection. Each kind of printer keeps here what the next connection needs.
	pjl      pjlState     // pjlPrinter
	counting counting     // countedLaser
	inside   pagesInside  // uncountedLaser
	labels   labelState   // labelPrinter and stateWatcher
	odometer odometer     // labelCounter
	receipts receiptState // receiptPrinter
	roll     rollState    // stateWatcher
}

var _ device.Stream = (*Device)(nil)

// New returns the device that dial connects to. Errors contain its name.
func New(name string, dial Dial, o Options) *Device {
	o.Connect = cmp.Or(o.Connect, 5*time.Second)
	if o.PJL == Listed {
		o.Probe = cmp.Or(o.Probe, wakeTime)
	}
	o.Probe = cmp.Or(o.Probe, 3*time.Second)
	return &Device{
		name: name, dial: dial, o: o, crashResets: unsent.CrashResets,
		lingering: make(chan struct{}, maxLingering), watching: make(chan struct{}, maxLingering), exiting: make(chan struct{}),
	}
}

// The values of device.State.Learned: how the printer reacted to a PJL question. A printer that does not know PJL prints the
// question, so it is asked only once. One that has answered before but is silent now must be busy.
const (
	answersPJL = "answers PJL"
	silent     = "does not answer PJL"
)

// Open implements device.Device.
func (d *Device) Open(ctx context.Context, o device.Opening) (device.State, error) {
	d.cancelFirst(ctx, o)
	return withPadding(ctx, d, tornBytes(o), func() (device.State, error) { return d.open(ctx, o) })
}

func (d *Device) open(ctx context.Context, o device.Opening) (device.State, error) {
	if d.keepTurn(o.Midway); o.Midway {
		d.reservePort(true)
	}
	if err := d.releaseAfterReports(ctx, o.AwaitsPages()); err != nil {
		return device.State{}, err
	}
	if o.Learned == "" { // it may be another printer
		d.pjl.echoed.Store(false)
	} else if o.Learned == silent && d.pjl.echoed.Load() {
		o.Learned = answersPJL
	}
	d.pjl.answers, d.traits = o.Learned == answersPJL, o.Traits
	d.odometer.ignored = d.has(queue.CountDistrusted)
	if d.term != o.Token.Term || o.InFlight { // the printer may have pages from after that rest
		d.counting.left = rest{}
	}
	if d.inside.open(o, d.term != o.Token.Term); d.term != o.Token.Term {
		d.term, d.receipts.cut, d.labels.drain = o.Token.Term, false, drain{}
	}
	if o.WasStopped && d.labels.drain.heard.IsZero() {
		d.labels.drain.missedStop = true
	}
	d.hearing.since(o.Since)
	c, err := d.connectAfterPages(ctx, o)
	if err != nil {
		return device.State{}, err
	}
	state, err := d.identify(ctx, c, o)
	d.keepTurn(o.Midway)
	if err == nil && o.Printable {
		err = c.monitor.checkPrintable(ctx)
	}
	if err == nil && c.answers() {
		_, err = c.writeAll(ctx, time.Second, []byte(pjl.UEL))
		err = d.unreachable(err)
	}
	if err != nil {
		c.abort()
		return device.State{}, err
	}
	d.inside.blocking = false
	if d.close(c); d.answersLate(ctx, c) {
		o.Learned = answersPJL
		return d.open(ctx, o)
	}
	state.Address, state.Risk = d.resolved, c.monitor.earlierRisk()
	if d.Undelivered(o.Delivered) {
		state.Risk.Raise(o.Delivered, risk.After(risk.Facts{Event: risk.WasReset}))
	}
	d.ignoreOthersPaper(o, &state)
	state.Unwatched = o.InFlight && state.Counts && (state.Unwatched || d.hearing.gapEnd.After(o.Since) || d.traits.MayCountOthers())
	if o.InFlight && d.pjl.counts && state.Counts && (!d.watch.OnSince(o.Since) || d.hearing.broke.After(o.Since)) {
		// After the counter, so that the uptime covers the time until it was read.
		state.MayHaveRestarted, state.Uptime = true, d.agent.Uptime(ctx)
	}
	return state, nil
}

// Traits serves device.TraitsOf.
func (d *Device) Traits() queue.Traits { return d.traits }

func (d *Device) has(trait queue.Traits) bool { return d.traits&trait != 0 }

// identify finds out what the printer can tell, and reads its counter if it has one.
func (d *Device) identify(ctx context.Context, c *connection, o device.Opening) (device.State, error) {
	state := device.State{Class: queue.Blind, Mark: device.Mark{Closed: true}, Reports: c.asked}
	d.pjl.counts, d.speaks = false, d.o.Speaks
	d.labels.drain.singles = o.Batch != nil && o.Batch.Due > 0 && !o.Force
	d.labels.drain.cleared, d.labels.drain.batch = o.Cleared, o.Batch
	if err := d.awaitBatch(ctx, c, o.Discard); err != nil {
		return state, err
	}
	if err := c.monitor.open(ctx, o, &state); err != nil {
		return state, err
	}
	if err := d.openModel(ctx, c, o, &state); err != nil {
		return state, err
	}
	if err := d.o.checkDrawing(d.speaks); err != nil {
		return state, &device.Trouble{Reason: "other", Detail: fmt.Sprintf("%s: %v: change its device", d.name, err)}
	}
	state.Window = d.window()
	d.describe(&state)
	if d.o.speaksQL() && !d.o.asksQL() {
		state.About += "; without status=ql, a wrong or empty roll goes unnoticed"
	}
	if d.odometer.ignored {
		state.About += "; " + promise.CountDistrusted
	}
	return state, nil
}

func (d *Device) window() int {
	switch {
	case d.o.WholeJob:
		return 0
	case d.o.Window > 0 && !d.o.CountLabels:
		return d.o.Window
	case d.pjl.counts:
		return 8
	}
	return 1
}

// Ready implements device.Stream.
func (d *Device) Ready(ctx context.Context, j device.Job) (device.Readiness, error) {
	return withPadding(ctx, d, j.TornBytes, func() (device.Readiness, error) { return d.ready(ctx, j) })
}

func (d *Device) ready(ctx context.Context, j device.Job) (device.Readiness, error) {
	if j.Follows {
		return d.readyToFollow(j), nil
	}
	if err := d.releaseAfterReports(ctx, d.Watches(j.Attempt)); err != nil {
		return device.Readiness{}, err
	}
	if err := d.checkFormat(j.Format); err != nil && !setting.Raw(j.Options) {
		return device.Readiness{}, err
	}
	if err := d.awaitEarlier(ctx, j.Attempt); err != nil {
		return device.Readiness{}, err
	}
	d.inside.doubtStranded()
	again := d.o.PJL == Listed && !d.pjl.answers && d.pjl.reprobe.due()
	c, err := d.connect(ctx, d.pjl.answers || again)
	if err != nil {
		return device.Readiness{}, err
	}
	c.job = pjlJob{attempt: j.Attempt, framed: d.printer().PJL}
	d.conn, d.losses.hideCounter, d.labels.drain, d.inside.blocking = c, false, drain{}, false
	if !j.Limited { // an older cluster could forget that an early job was only sent
		d.counting.left = rest{}
	}
	if again && c.answers() || !d.pjl.answers && d.pjl.echoed.Load() {
		d.finishJob(ctx, nil)
		return device.Readiness{}, fmt.Errorf("%w: %s now answers PJL, and has to be opened again", device.ErrRefused, d.name)
	} else if again {
		d.pjl.reprobe.postpone()
	}
	for {
		ready := device.Readiness{Counts: d.pjl.counts, Single: !d.pjl.counts && c.job.single(j), SingleLabels: d.o.singleLabels()}
		err := c.monitor.ready(ctx, &ready)
		if err == nil {
			err = d.readyModel(ctx, c)
		}
		if err == nil {
			err = cmp.Or(d.checkReset(c, j), d.readyForRawLabels(ctx, c, j), d.awaitSentLabels(ctx, c, j))
		}
		switch stop, stopped := errors.AsType[*device.Trouble](err); {
		case err == nil:
			d.inside.followed, d.inside.stranded = j.Attempt, 0
			c.exposure = d.newExposure(c, j)
			c.tracker, d.labels.presented = d.newTracker(j.Format), time.Time{} // last: a restart changes the traits
			return ready, nil
		case stopped && d.isRealTime(j):
			c.monitor = bypass{basics{d, c}, c.monitor}
			return device.Readiness{}, nil
		case !stopped || !d.peeling(stop.Reason) || wait.Sleep(ctx, settleInterval) != nil:
			d.abort()
			return device.Readiness{}, err
		}
	}
}

// Release implements device.Device.
func (d *Device) Release() error {
	d.reservePort(false)
	d.disconnect()
	return nil
}

// disconnect ends the connection, if there is one.
func (d *Device) disconnect() {
	if d.conn == nil {
		return
	}
	d.inside.checkReports()
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	d.finishJob(ctx, nil)
}

// HungUp reports whether the printer has closed its side of the socket that Ready made.
func (d *Device) HungUp() bool {
	if d.conn == nil {
		return false
	}
	_, socket := d.conn.conn.(net.Conn)
	return socket && d.conn.readError() != nil
}

// finishJob ends the PJL job and closes the connection so that the printer keeps what it has received. See closeAfter for delivered.
func (d *Device) finishJob(ctx context.Context, delivered func() bool) {
	c := d.conn
	d.conn = nil
	d.inside.leave(true)
	_, _ = c.writeAll(ctx, time.Second, append(d.endLabels(c), c.job.finish(c.answers())...)) // a printer that takes nothing now may still have pages to read
	d.closeAfter(c, delivered)
}

// abort resets the connection, if there is one: data that the printer has not received yet is dropped.
func (d *Device) abort() {
	if d.conn != nil {
		d.inside.leave(false)
		d.conn.abort()
		d.conn = nil
	}
}

// answerTimeout is how long a printer that has answered before may take to answer again. It may have to finish a page
// first.
func (d *Device) answerTimeout() time.Duration { return max(d.o.Probe, 10*time.Second) }

// unreachable wraps an error in device.ErrUnreachable, unless it is nil or an error of package device.
func (d *Device) unreachable(err error) error {
	if err == nil || errors.Is(err, device.ErrUsed) || errors.Is(err, device.ErrUnreachable) || errors.Is(err, device.ErrFormat) {
		return err
	}
	return fmt.Errorf("%w: %s: %w", device.ErrUnreachable, d.name, err)
}

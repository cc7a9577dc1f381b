package printer

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// A fakeLog is the log of a cluster with one member. It applies entries with the real state machine. Decisions
// commit after a millisecond, in order.
type fakeLog struct {
	t      *testing.T
	driver *Driver
	warned bytes.Buffer // the driver's log output; read it after synctest.Wait

	mu        sync.Mutex // guards what follows
	state     *queue.State
	records   records
	index     uint64
	term      uint64
	leads     bool
	cancel    context.CancelFunc
	ledUntil  map[uint64]time.Time // by term, if a test lets the next leader know it
	documents map[uint64]string    // by job
	damaged   bool
	opened    int // documents that were not closed
	decided   []*queuepb.Command
	latest    chan struct{} // closed when the last of them has had its turn
}

func newFakeLog(t *testing.T) *fakeLog {
	return &fakeLog{t: t, state: queue.NewAt("c", queue.Version), records: records{}, index: 1, documents: map[uint64]string{}, cancel: func() {}}
}

// commit applies an entry; l.mu is held.
func (l *fakeLog) commit(data []byte) {
	l.index++
	r, err := l.state.Apply(queue.Entry{Index: l.index, Term: l.term, Data: data}, l.records)
	if err != nil {
		l.t.Error(err)
	}
	l.records.drain(l.state)
	var drives []queue.Drive
	for _, id := range append(r.Devices, r.Wanted...) {
		drives = append(drives, l.state.Drive(id))
	}
	if l.leads && len(drives) > 0 {
		l.driver.Changed(drives)
	}
}

func (l *fakeLog) fact(c *queuepb.Command) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.commit(queue.Pack(time.Now().UnixNano(), []queue.Packed{{Head: queue.Encode(c), Payload: make([]byte, c.Payload)}}))
}

func (l *fakeLog) printer(name, uri string) {
	l.fact(&queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{
		Name: name, Settings: &queuepb.PrinterSettings{Devices: []string{uri}},
	}}})
}

func (l *fakeLog) submit(printer, document string) {
	l.submitUnits(printer, document, strings.Count(document, "\f"))
}

func (l *fakeLog) submitUnits(printer, document string, units int) {
	l.submitDocument(&queuepb.Submit{Printer: printer, Format: "text/plain", Units: uint32(units), Copies: 2}, document)
}

func (l *fakeLog) submitDocument(m *queuepb.Submit, document string) {
	sum := sha256.Sum256([]byte{0})
	m.Bytes, m.Sha256 = 1, sum[:]
	l.mu.Lock()
	l.documents[l.state.LastJob()+1] = document
	l.mu.Unlock()
	l.fact(&queuepb.Command{Payload: 1, Body: &queuepb.Command_Submit{Submit: m}})
}

func (l *fakeLog) lead() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cancel()
	l.term++
	l.leads = false
	l.commit(nil)
	var ctx context.Context
	ctx, l.cancel = context.WithCancel(context.Background())
	l.leads = true
	drives := l.state.Drives()
	for _, d := range drives {
		if w := d.Oldest(); w != nil && !l.ledUntil[w.Watcher].IsZero() {
			w.Unwatched = time.Since(l.ledUntil[w.Watcher])
		}
	}
	l.driver.Lead(ctx, l.term, drives)
}

func (l *fakeLog) lose() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.leads = false
	l.cancel()
}

func (l *fakeLog) Decide(term uint64, c *queuepb.Command) bool {
	head, committed := queue.Encode(c), make(chan struct{})
	l.mu.Lock()
	if !l.leads || l.term != term {
		l.mu.Unlock()
		return false
	}
	before := l.latest
	l.latest = committed
	l.decided = append(l.decided, c)
	l.mu.Unlock()
	time.AfterFunc(time.Millisecond, func() {
		defer close(committed)
		if before != nil {
			<-before
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.term == term {
			l.commit(queue.Pack(time.Now().UnixNano(), []queue.Packed{{Head: head}}))
		}
	})
	return true
}

func (l *fakeLog) Leads(term uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.leads && l.term == term
}

func (l *fakeLog) Document(_ context.Context, w *queue.Work) (Document, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.damaged {
		return nil, fmt.Errorf("member 1: %w", ErrDocumentDamaged)
	}
	l.opened++
	return &fakeDocument{Reader: strings.NewReader(l.documents[w.Job]), log: l}, nil
}

type fakeDocument struct {
	*strings.Reader
	log *fakeLog
}

func (d *fakeDocument) Close() error {
	d.log.mu.Lock()
	defer d.log.mu.Unlock()
	d.log.opened--
	return nil
}

func (l *fakeLog) job(id uint64) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	j, err := l.state.Job(id, l.records)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%v %s %d", queue.JobState(j.State), j.Reason, j.Printed)
}

func (l *fakeLog) reason(id uint64) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state.Drive(id).Reason
}

// records are what a state has written to its store.
type records map[string][]byte

func (r records) Get(b queue.Bucket, key []byte) ([]byte, error) {
	return r[string(b)+string(key)], nil
}

func (r records) drain(s *queue.State) {
	for _, c := range s.Drain() {
		r[string(c.Bucket)+string(c.Key)] = c.Value
	}
}

// A fakeDevice is a fence in memory that can fail and hang on request.
type fakeDevice struct {
	fence         device.Fence
	mu            sync.Mutex
	fail          error           // of all requests until it is nil; guarded by mu
	hang          chan struct{}   // if not nil, Print waits until it is closed or the context ends
	ignoreContext bool            // Print waits for hang only
	off           bool            // Open waits until the context ends
	paper         strings.Builder // what came out
}

func (f *fakeDevice) failure() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.fail
}

func (f *fakeDevice) failWith(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.fail = err
}

func (f *fakeDevice) Open(ctx context.Context, o device.Opening) (device.State, error) {
	if f.off {
		<-ctx.Done()
		return device.State{}, ctx.Err()
	}
	if err := f.failure(); err != nil {
		return device.State{}, err
	}
	err := f.fence.Open(o.Token)
	return device.State{Mark: f.fence.Mark, Epoch: f.fence.Epoch, Cluster: f.fence.Cluster, Identity: f.fence.Epoch}, err
}

func (f *fakeDevice) Print(ctx context.Context, u device.Unit) error {
	if f.hang != nil && f.ignoreContext {
		<-f.hang
	} else if f.hang != nil {
		select {
		case <-f.hang:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if err := f.failure(); err != nil {
		return err
	}
	var b bytes.Buffer
	if _, err := b.ReadFrom(u.Body); err != nil {
		return err
	}
	if err := f.fence.Check(u.Token, u.Epoch); err != nil {
		return err
	}
	v, err := f.fence.Print(device.Page{Token: u.Token, Attempt: u.Attempt, Copy: u.Copy, Page: u.Page, First: u.First, Last: u.Last, PerCopy: u.PerCopy})
	if v == device.Prints {
		f.paper.Write(b.Bytes())
	}
	return err
}

func (f *fakeDevice) Close(_ context.Context, c device.Closing) (device.Mark, error) {
	err := f.fence.Close(c.Token, c.Attempt)
	return f.fence.Mark, err
}

func (f *fakeDevice) Release() error { return nil }

// drive runs test with a driver, printers and a fake device for each of them, in a synctest bubble.
func drive(t *testing.T, printers int, test func(*fakeLog, []*fakeDevice)) {
	driveWith(t, printers, func(*fakeLog, *Options) {}, test)
}

// driveWith is drive with options that adjust has changed.
func driveWith(t *testing.T, printers int, adjust func(*fakeLog, *Options), test func(*fakeLog, []*fakeDevice)) {
	synctest.Test(t, func(t *testing.T) {
		l := newFakeLog(t)
		devices := make([]*fakeDevice, printers)
		l.driver = New(l, Options{Member: 1, Logger: slog.New(slog.NewTextHandler(&l.warned, nil)), Open: func(uri string) (device.Device, error) {
			var n int
			_, err := fmt.Sscanf(uri, "tray:/%d", &n)
			return devices[n], err
		}})
		adjust(l, &l.driver.options)
		for i := range devices {
			devices[i] = &fakeDevice{fence: device.NewFence(fmt.Sprint("e", i), "c")}
			l.printer(fmt.Sprint("p", i), fmt.Sprintf("tray:/%d", i))
		}
		ctx, cancel := context.WithCancel(t.Context())
		var wg sync.WaitGroup
		wg.Go(func() { _ = l.driver.Run(ctx) })
		defer func() {
			cancel()
			wg.Wait()
			if l.opened != 0 {
				t.Errorf("%d documents were not closed", l.opened)
			}
		}()
		l.lead()
		test(l, devices)
	})
}

func (*fakeDevice) Poll(context.Context) (*queue.Condition, error) { return nil, errors.ErrUnsupported }

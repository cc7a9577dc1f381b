package agent

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
	"printq/queue"
)

// Options configure a Server.
type Options struct {
	// Dir holds the head's mark and key, and the units that print. It must be durable, and no other head may use it.
	Dir string
	// Printer is the printer behind the head. Nobody else may use it.
	Printer device.Stream
	// URI is the printer's URI, for Status and for its option jobs.
	URI string
	// Secret must be in every request.
	Secret string
	// Open is set at a site instead of Secret, because only members can send requests there. It returns the printer for a URI that
	// differs from URI in its options.
	Open func(uri string) (device.Stream, error)
	// Version of the program, for Status.
	Version string

	// After is like time.After, but returns a function that stops the timer. Nil means the real clock. For tests.
	After func(time.Duration) (<-chan time.Time, func())
}

// A Server is a print head. One attempt prints at a time.
type Server struct {
	maxJobs   int // in the printer at once
	options   Options
	printer   Printer
	identity  string
	boot      string // hostBoot
	stopwatch stopwatch
	after     func(time.Duration) (<-chan time.Time, func())
	ctx       context.Context // of the tasks; ends when the server is closed or cannot go on
	stop      context.CancelCauseFunc
	running   sync.WaitGroup

	shelf shelf
	pulse atomic.Pointer[pulse]

	newModel atomic.Bool // the printer has named another model since the last claim

	printing sync.Mutex // guards the printer, opened and ready; locked before mu
	opened   bool       // the printer has answered Open since the head started, and the last time
	ready    readiness

	mu             sync.Mutex // guards what follows
	store          *store
	sleep          sleepWatch
	about          device.State // the printer's last answer to Open
	uri            string       // of printer; who changes the two also holds printing
	unused         *time.Timer  // calls release; nil: the printer was never used
	poll           *poll        // the last one, or nil
	task           *task        // under way, or nil
	last           *task        // the last unit that has ended, or nil
	forced         bool         // it was cut off by force, and the printer has not been opened since
	awaitsPages    bool         // a hold or move waits for the pages of a closed mark (Open.InFlight)
	loan           *loan        // of the task if that is a check
	reason, detail string       // what the printer waits for
	labels         labelReport  // of the latest unit
	resets         []uint64     // see resetsHeader
	claimed        bool         // a token was opened since the head started
	draining       bool         // Drain was called
	failed         error        // the store's error: nothing prints any more
}

// NewServer returns a Server and opens its store. If the head was killed while a unit printed, the next Open finds
// out what became of it.
func NewServer(identity string, o Options) (*Server, error) {
	if o.Secret == "" && o.Open == nil {
		return nil, errors.New("a print agent needs a secret: without one, anybody could print on it")
	}
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("create the print agent's directory: %w", err)
	}
	st, err := openStore(o.Dir)
	if err != nil {
		return nil, err
	}
	if err := st.noteReturn(); err != nil {
		return nil, errors.Join(err, st.close())
	}
	EraseUnits(o.Dir)
	s := &Server{options: o, printer: printerOf(o.Printer), uri: o.URI, maxJobs: maxJobsOf(o.URI), identity: identity, store: st, after: o.After}
	s.boot = cmp.Or(hostBoot(), rand.Text()) // if boots cannot be told apart, each start counts as one
	s.stopwatch = stopwatch{rand.Text(), time.Now()}
	if s.after == nil {
		s.after = func(d time.Duration) (<-chan time.Time, func()) {
			t := time.NewTimer(d)
			return t.C, func() { t.Stop() }
		}
	}
	s.ctx, s.stop = context.WithCancelCause(context.Background())
	s.sleep.paused = wait.DetectFreezes(s.ctx, sleepTime).Paused
	return s, nil
}

// EraseUnits removes the documents that a killed head has left in its directory. The store says what became of them.
func EraseUnits(dir string) {
	entries, _ := os.ReadDir(dir) // the next start tries again
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), "unit-") {
			_ = os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}

// Drain is Finish, but lets no further unit begin. So requests can be served meanwhile, and a cancel gets through.
func (s *Server) Drain(ctx context.Context) {
	s.mu.Lock()
	t := s.task
	s.draining = true
	s.mu.Unlock()
	s.Finish(ctx)
	if t != nil {
		_ = wait.Sleep(ctx, time.Second) // lets the task's result reach the leader
	}
}

// Finish waits until the units that the printer has are out, or ctx has ended. It does not wait long for a printer that has stopped.
func (s *Server) Finish(ctx context.Context) {
	defer s.awaitPages(ctx)
	s.mu.Lock()
	t := s.task
	if t != nil && t.unit.inRun() {
		s.shed(t)
	}
	s.mu.Unlock()
	for waits := t != nil; waits; waits = s.mayBePrinting(t) {
		select {
		case <-t.done:
			return
		case <-ctx.Done():
			return
		case <-time.After(Patience):
		}
	}
}

// mayBePrinting reports whether the task's printer has not stopped. A laser may be silent while it warms up for its first page.
func (s *Server) mayBePrinting(t *task) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.reason == "" || s.reason == "timed-out" && s.watchesPages(t)
}

// Close ends the unit under way and releases the printer and the store. A unit that is cut off is unclear in the mark.
func (s *Server) Close() error {
	s.noteWatched()
	s.stop(errors.New("the print agent is closed"))
	s.endPoll()
	s.running.Wait()
	s.shelf.clear(math.MaxUint64)
	s.printing.Lock()
	defer s.printing.Unlock()
	err := s.printer.Release()
	if device.CrashResets {
		s.printer.EndLingering()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.noteReleased()
	return errors.Join(err, s.store.close())
}

// Failed returns a channel that is closed when the server cannot go on. Err says why.
func (s *Server) Failed() <-chan struct{} { return s.ctx.Done() }

// Err returns why Failed is closed.
func (s *Server) Err() error { return context.Cause(s.ctx) }

// Ping blocks while the server is stalled, as when a write to its store hangs. A server that waits for its printer is not stalled.
func (s *Server) Ping() { s.status() }

// state returns the record as a response. The caller holds mu.
func (s *Server) state() *State {
	f := s.store.record.fence()
	return &State{
		Mark: markOf(f.Mark), Epoch: f.Epoch, Cluster: f.Cluster, Token: s.store.record.High, About: s.about.About,
		Formats: s.about.Formats, Drawing: s.about.Drawing, Options: true, PJL: s.about.Options.PJL, SlidesLabels: s.about.SlidesLabels,
		TakesAhead: true, SharesWindow: true, Confirms: confirms(s.about), Learned: s.about.Learned, Drain: s.about.Drain, NoPaper: s.store.record.NoPaper,
		Unwatched: s.store.record.Unwatched, Risk: s.store.record.Risk, Recent: s.store.record.Recent.list(), Address: s.about.Address,
		Pulses: s.about.Options.Pulses, Protocol: protocol,
	}
}

// confirms reports whether a printer itself says when a unit is out.
func confirms(printer device.State) bool { return printer.Class == queue.Counted || printer.Confirms }

func (s *Server) status() *Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	return &Status{
		Version: s.options.Version, Identity: s.identity, Device: s.uri, State: *s.state(),
		Reason: s.reason, Detail: s.detail,
	}
}

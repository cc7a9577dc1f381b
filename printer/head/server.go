package head

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"printq/internal/text/typed"
	"printq/printer/device"
	"printq/printer/internal/motion"
	"printq/queue"
)

// Options configure a Server.
type Options struct {
	// Dir holds the head's mark and key, and the units that print. It must be durable, and no other head may use it.
	Dir string
	// Printer is the printer behind the head. Nobody else may use it.
	Printer device.Stream
	// URI is the printer's URI, for Status.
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
	options   Options
	printer   device.Stream
	identity  string
	boot      string // hostBoot
	stopwatch stopwatch
	after     func(time.Duration) (<-chan time.Time, func())
	ctx       context.Context // of the tasks; ends when the server is closed or cannot go on
	stop      context.CancelCauseFunc
	running   sync.WaitGroup

	shelf shelf

	newModel atomic.Bool // the printer has named another model since the last claim

	printing sync.Mutex // guards the printer, opened and ready; locked before mu
	opened   bool       // the printer has answered Open since the head started, and the last time
	ready    readiness

	mu             sync.Mutex // guards what follows
	store          *store
	about          device.State // the printer's last answer to Open
	uri            string       // of printer; who changes the two also holds printing
	unused         *time.Timer  // calls release; nil: the printer was never used
	poll           *poll        // the last one, or nil
	task           *task        // under way, or nil
	last           *task        // the last unit that has ended, or nil
	forced         bool         // it was cut off by force, and the printer has not been opened since
	loan           *loan        // of the task if that is a check
	reason, detail string       // what the printer waits for
	labels         labelReport  // of the latest unit
	claimed        bool         // a token was opened since the head started
	failed         error        // the store's error: nothing prints any more
}

// NewServer returns a Server and opens its store. If the head was killed while a unit printed, the next Open finds
// out what became of it.
func NewServer(identity string, o Options) (*Server, error) {
	if o.Secret == "" && o.Open == nil {
		return nil, errors.New("a print head needs a secret: without one, anybody could print on it")
	}
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("create the head's directory: %w", err)
	}
	st, err := openStore(o.Dir)
	if err != nil {
		return nil, err
	}
	EraseUnits(o.Dir)
	s := &Server{options: o, printer: o.Printer, uri: o.URI, identity: identity, boot: hostBoot(), store: st, after: o.After}
	s.stopwatch = stopwatch{rand.Text(), time.Now()}
	if s.after == nil {
		s.after = func(d time.Duration) (<-chan time.Time, func()) {
			t := time.NewTimer(d)
			return t.C, func() { t.Stop() }
		}
	}
	s.ctx, s.stop = context.WithCancelCause(context.Background())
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

// Finish waits until the units that the printer has are out, or ctx has ended. It does not wait long for a printer that has stopped.
func (s *Server) Finish(ctx context.Context) {
	s.mu.Lock()
	t := s.task
	if t != nil && t.unit.inRun() {
		s.shed(t)
	}
	s.mu.Unlock()
	for waits := t != nil; waits; waits = s.status().Reason == "" {
		select {
		case <-t.done:
			return
		case <-ctx.Done():
			return
		case <-time.After(Patience):
		}
	}
}

// Close ends the unit under way and releases the printer and the store. A unit that is cut off is unclear in the mark.
func (s *Server) Close() error {
	s.stop(errors.New("the print head is closed"))
	s.endPoll()
	s.running.Wait()
	s.shelf.clear(math.MaxUint64)
	s.printing.Lock()
	defer s.printing.Unlock()
	return errors.Join(s.printer.Release(), s.store.close())
}

// Failed returns a channel that is closed when the server cannot go on. Err says why.
func (s *Server) Failed() <-chan struct{} { return s.ctx.Done() }

// Err returns why Failed is closed.
func (s *Server) Err() error { return context.Cause(s.ctx) }

// ServeHTTP implements the protocol in the package documentation.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if s.isCheck(r) && s.allowed(r) {
		s.serveCheck(w, r)
		return
	}
	answer, err := s.serve(r)
	if !errors.Is(err, errForbidden) {
		s.reportIntake(w.Header()) // first, so that the labels cover its units
		s.reportLabels(w.Header())
		s.stopwatch.read().put(w.Header(), stopwatchHeader)
	}
	respond(w, answer, err)
}

// Fail answers a request that no Server can take.
func Fail(w http.ResponseWriter, err error) { respond(w, nil, err) }

func respond(w http.ResponseWriter, answer any, err error) {
	w.Header().Set("Content-Type", "application/json")
	switch {
	case errors.Is(err, errForbidden):
		// net/http reads the rest of the request before it answers. A stranger must not keep the connection that way.
		_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(Patience))
		w.WriteHeader(http.StatusUnauthorized)
		_ = json.NewEncoder(w).Encode(Problem{Kind: "failed", Detail: err.Error()})
	case err != nil:
		status, p := problemOf(err)
		p.State, _ = answer.(*State)
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(p)
	case answer == nil:
		w.WriteHeader(http.StatusNoContent)
	default:
		_ = json.NewEncoder(w).Encode(answer)
	}
}

var errForbidden = errors.New("the secret is missing or wrong")

func (s *Server) serve(r *http.Request) (any, error) {
	if !s.allowed(r) {
		return nil, errForbidden
	}
	switch r.Method + " " + r.URL.Path {
	case "POST /v1/open":
		var o Open
		if err := read(r.Body, &o); err != nil {
			return nil, err
		}
		defer s.noteUse()
		return s.open(r.Context(), o, s.uriOf(r))
	case "POST /v1/print":
		defer s.noteUse()
		return nil, s.receive(r)
	case "POST /v1/await":
		return nil, s.awaitHeld(r)
	case "POST /v1/ahead":
		return nil, s.awaitAhead(r)
	case "POST /v1/close":
		var c Close
		if err := read(r.Body, &c); err != nil {
			return nil, err
		}
		return s.close(r.Context(), c)
	case "POST /v1/poll":
		return s.askPrinter(r.Context(), s.uriOf(r)), nil
	case "POST /v1/ping":
		return nil, s.ping(r.Context(), s.uriOf(r))
	case "GET /v1/status":
		return s.status(), nil
	}
	return nil, fmt.Errorf("a print head does not know %s %s", r.Method, r.URL.Path)
}

func (s *Server) allowed(r *http.Request) bool {
	if s.options.Secret == "" {
		return true
	}
	given := sha256.Sum256([]byte(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")))
	return slices.ContainsFunc(typed.Encodings(s.options.Secret), func(secret string) bool {
		want := sha256.Sum256([]byte(secret))
		return subtle.ConstantTimeCompare(given[:], want[:]) == 1
	})
}

func read(body io.Reader, v any) error {
	if err := json.NewDecoder(io.LimitReader(body, maxJSON)).Decode(v); err != nil {
		return fmt.Errorf("read the request: %w", err)
	}
	return nil
}

// receive stores a unit's bytes in a file and prints it.
func (s *Server) receive(r *http.Request) error {
	var u Unit
	if err := read(strings.NewReader(r.Header.Get("Printq-Unit")), &u); err != nil {
		return err
	}
	if u.Size < 0 || u.Size > MaxUnit || u.PerCopy < 1 || u.Copy < 1 || u.Page < 1 || u.Page > u.PerCopy {
		return fmt.Errorf("bad unit: %d bytes, copy %d, page %d of %d", u.Size, u.Copy, u.Page, u.PerCopy)
	}
	if err := u.checkRun(); err != nil {
		return err
	}
	s.hear(u)
	switch t, done, err := s.decided(u, s.uriOf(r)); { // without reading its bytes
	case t != nil:
		return s.await(r.Context(), t, u)
	case done, err != nil:
		return err
	}
	deadline := readingIn(r.Header, deadlineHeader)
	if s.stopwatch.until(deadline) <= 0 {
		return device.ErrExpired
	}
	r = r.WithContext(r.Context()) // a copy: net/http looks at the body of its own
	r.Body = heardBody{r.Body, func() { s.hear(u) }}
	f, err := s.spool(r, u)
	if err != nil {
		return err
	}
	return s.print(r.Context(), u, deadline, f)
}

// decided returns the task that prints a unit already, or reports whether it is out, or returns why it is refused.
func (s *Server) decided(u Unit, uri string) (t *task, done bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.task.takes(u) || s.task.precedes(u) {
		return nil, false, nil
	} else if s.task.concerns(u) {
		return s.task, false, nil
	}
	f := s.store.record.fence()
	if err := s.checkClaim(&f, u.Token, u.Epoch); err != nil {
		return nil, false, err
	}
	if uri != s.uri {
		return nil, false, fmt.Errorf("%w: the printer was opened with other options", device.ErrRefused)
	}
	if t := s.last; t != nil && t.unit == u && t.saidToWork && t.dropped == nil || s.followsDropped(u) { // it has ended between two requests
		return t, false, nil
	}
	verdict, err := f.Print(u.page())
	return nil, verdict == device.Repeats, err
}

// open opens a token when no unit of an older token prints any more.
func (s *Server) open(ctx context.Context, o Open, uri string) (*State, error) {
	if state, err := s.refuseStale(o); err != nil {
		return state, err
	}
	o.Discard = o.Discard && o.Cluster == s.status().Cluster
	if err := s.idle(ctx, Close{Token: o.Token, Attempt: cmp.Or(o.Unwanted, anyAttempt), Discard: o.Discard, Force: o.Force, Hold: o.Hold}); err != nil {
		return nil, err
	}
	if o.Discard {
		s.shelf.clear(math.MaxUint64)
	}
	if !s.recordSuffices(o, uri) {
		if err := s.settle(ctx, o, uri); err != nil {
			return nil, err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.task != nil {
		return nil, s.waitsFor("a unit of an older claim is printing")
	}
	r := s.store.record
	if r.Cluster != "" && r.Cluster != o.Cluster && !o.Adopt {
		return s.state(), nil
	}
	f := r.fence()
	if f.Adopts(device.Opening{Cluster: o.Cluster, Adopt: o.Adopt, Renew: o.Renew}) {
		f = device.NewFence(rand.Text(), o.Cluster)
		r = record{Mark: markOf(f.Mark), URI: r.URI, Learned: r.Learned, Traits: r.Traits, Answer: r.Answer}
		s.labels = labelReport{}
	}
	if err := f.Open(o.Token.queue()); err != nil {
		return s.state(), err
	}
	f.Mark = r.Mark.device() // without Begun, which the printer's counter may still disprove
	f.Cluster = o.Cluster
	if r.setFence(f); r != s.store.record {
		if err := s.save(r); err != nil {
			return nil, err
		}
	}
	s.claimed = true
	s.newModel.Store(false)
	return s.state(), nil
}

// checkClaim checks the token and the epoch of a request. At a site, no claim outlasts a restart: the disk may be an older copy, and only
// the answer to a new claim shows its mark to the log (rule R24). The caller holds mu.
func (s *Server) checkClaim(f *device.Fence, t Token, epoch string) error {
	err := f.Check(t.queue(), epoch)
	if err == nil && s.options.Open != nil && !s.claimed {
		return fmt.Errorf("%w: the agent has restarted since the printer was opened", device.ErrRefused)
	}
	return err
}

// refuseStale refuses an old leader before it can disturb the printer's connection.
func (s *Server) refuseStale(o Open) (*State, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.store.record.fence()
	if f.Cluster != o.Cluster || f.Adopts(device.Opening{Cluster: o.Cluster, Adopt: o.Adopt, Renew: o.Renew}) {
		return nil, nil
	}
	return s.state(), f.Open(o.Token.queue())
}

// idle waits for the task under way, for at most Patience. It calls it off first, unless it is of a later token or attempt.
func (s *Server) idle(ctx context.Context, c Close) error {
	s.mu.Lock()
	t := s.task
	if t != nil && !c.Token.queue().Less(t.unit.Token.queue()) && (c.Attempt >= t.unit.Attempt || t.unit.wholeJob() && (t.hasAhead(c.Attempt) || c.Token != t.unit.Token)) {
		s.callOff(t, c)
	}
	s.mu.Unlock()
	if t == nil {
		return nil
	}
	timer, stop := s.after(Patience)
	defer stop()
	select {
	case <-t.done:
		return nil
	case <-timer:
	case <-ctx.Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.busyWith(t, "a unit is printing")
}

// settle opens the printer. If a window was begun and did not end, the printer's counter may show how far it came.
func (s *Server) settle(ctx context.Context, o Open, uri string) error {
	s.endPoll()
	if !s.printing.TryLock() {
		return &device.Trouble{Reason: "connecting-to-device", Detail: "the printer is busy with another request"}
	}
	defer s.printing.Unlock()
	var motions atomic.Int64
	ctx, cancel := context.WithTimeout(motion.Count(ctx, &motions), 30*time.Second)
	defer cancel()
	defer time.AfterFunc(readyTime, func() {
		if motions.Load() > 0 { // say so before the driver takes the head for silent
			cancel()
		}
	}).Stop()
	s.ready = readiness{}
	if err := s.use(uri); err != nil {
		return err
	}
	opening := device.Opening{Printable: o.Printable}
	s.mu.Lock()
	b := s.store.record.Begun
	o.Discard = o.Discard || s.forced
	s.mu.Unlock()
	opening.InFlight = b != nil // a receipt may still come out when the printer is refilled
	opening.MayResend = b != nil && b.Flight.Whole < b.Unit.number()
	if b != nil && b.Counts {
		opening.Since = b.since(s.boot)
		if b.Labels {
			opening.Batch = &queue.Batch{Counter: b.Counter, BootID: b.BootID}
			if f := b.Flight; f.Several() || b.Follows {
				opening.Batch.Due = b.Counter + uint64(f.Sent-f.From)
			}
		}
	}
	if b != nil {
		unwanted := make(chan struct{})
		if opening.Discard = unwanted; o.Discard {
			close(unwanted)
		}
	}
	opening.Adopt = o.Adopt
	if err := s.openPrinter(ctx, opening); err != nil {
		if ctx.Err() != nil && motions.Load() > 0 { // the unit's labels are still coming out
			return motion.Underway{Err: err}
		}
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.forced = false
	r := s.store.record
	if b != nil {
		s.completeDrain(b)
	}
	if s.task != nil || b == nil || r.Begun != b {
		return nil
	}
	out, certain := r.counted(s.about, time.Now())
	if !certain {
		return nil
	}
	if out > r.out() {
		if r.Mark = b.Unit.markAt(out); b.Spoiled || s.about.Unwatched {
			r.NoPaper = b.Unit.Attempt
		}
	}
	r.Begun = nil
	return s.save(r)
}

// close closes an attempt after its unit under way has ended.
func (s *Server) close(ctx context.Context, c Close) (*State, error) {
	c.Discard = c.Discard && c.Epoch == s.status().Epoch
	if err := s.idle(ctx, c); err != nil {
		return nil, err
	}
	if err := s.discardRest(ctx, c); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.task != nil {
		return nil, s.waitsFor("a unit is printing")
	}
	r := s.store.record
	f := r.fence()
	if err := s.checkClaim(&f, c.Token, c.Epoch); err != nil {
		return nil, err
	}
	if err := f.Close(c.Token.queue(), c.Attempt); err != nil {
		return nil, err
	}
	s.shelf.clear(c.Attempt)
	if f.Mark.Closed {
		r.setFence(f)
		r.Begun = nil // the mark is unclear instead
	}
	if err := s.save(r); err != nil {
		return nil, err
	}
	if f.Mark.Closed && s.printing.TryLock() { // else somebody uses the printer anew
		defer s.printing.Unlock()
		s.ready, _ = readiness{}, s.printer.Release() // what it has taken is recorded
	}
	return s.state(), nil
}

// state returns the record as a response. The caller holds mu.
func (s *Server) state() *State {
	f := s.store.record.fence()
	state := &State{
		Mark: markOf(f.Mark), Epoch: f.Epoch, Cluster: f.Cluster, Token: s.store.record.High, About: s.about.About,
		Formats: s.about.Formats, Drawing: s.about.Drawing, Options: true, TakesAhead: true, PJL: s.about.Options.PJL,
		Confirms: new(confirms(s.about)), Learned: s.about.Learned, Drain: s.about.Drain, NoPaper: s.store.record.NoPaper,
		Recent: s.store.record.Recent.list(),
	}
	if state.Drawing.Columns {
		state.Drawing, state.ColumnDrawing = device.Drawing{}, state.Drawing
	}
	return state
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

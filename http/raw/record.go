package raw

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"printq/http/tcpserver"
	"printq/internal/disk"
	"printq/node"
)

// A Record keeps a file with the senders of raw jobs that are not stored: those under way, and those that were refused. Raw senders
// often ignore a reset. So if the member stops, its next run raises an alarm that names them. The same goes for IPP and LPD
// clients that do not wait for the result.
type Record struct {
	path    string
	logger  *slog.Logger
	changed chan struct{}

	mu      sync.Mutex
	senders map[string]*sender   // by senderName; guarded by mu
	atRisk  map[string]time.Time // when senders that read no result were last active; guarded by mu
}

type sender struct {
	since   time.Time // when the first job in question began
	open    int       // jobs under way
	lost    losses
	earlier bool      // an earlier run has recorded some of the losses
	ends    time.Time // of the alarm; zero: it has not been shown yet
}

const (
	// The file is overwritten in place and never grows, so that it needs no free space.
	recordSize = 64 << 10
	// maxSenders lines fit into it. Further senders share the name otherSenders.
	maxSenders   = 250
	otherSenders = "from unknown senders"
	// The system accepts connections for a member that hangs. So the file has this name, too, after recent raw jobs.
	anySender = "from any sender"
	// The file has this name from the opening of a raw port until an orderly stop. It is logged, but raises no alarm.
	idlePort = anySender + " (idle)"
	// Only a power failure loses a write before its sync, so a job does not wait for one.
	syncInterval = time.Second
	timeLayout   = "2006-01-02 15:04:05 UTC"
)

func senderName(host, printer string) string { return "from " + host + " for " + printer }

func senderLine(name string, since time.Time) string {
	if since.IsZero() {
		return name
	}
	return name + " since " + since.UTC().Format(timeLayout)
}

// isIPPOrLPD reports whether a line is about a sender that did not use a raw port.
func isIPPOrLPD(line string) bool {
	return strings.Contains(line, " over IPP") || strings.Contains(line, " over LPD")
}

// kindOfJobs names the jobs of the senders in lines. If any is raw, the name ends with "raw jobs", which programs may search for.
func kindOfJobs(lines []string) string {
	switch len(slices.DeleteFunc(slices.Clone(lines), isIPPOrLPD)) {
	case len(lines):
		return "raw jobs"
	case 0:
		return "IPP or LPD jobs"
	}
	return "IPP, LPD or raw jobs"
}

// OpenRecord reads what an earlier run has left at path.
func OpenRecord(path string, logger *slog.Logger) *Record {
	r := &Record{path: path, logger: logger, changed: make(chan struct{}, 1), senders: map[string]*sender{}, atRisk: map[string]time.Time{}}
	b, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.senders[otherSenders] = &sender{lost: losses{interrupted: true}, earlier: true}
	}
	for line := range strings.Lines(strings.Trim(string(b), "\n\x00")) {
		name, when, _ := strings.Cut(strings.TrimSpace(line), " since ")
		since, err := time.Parse(timeLayout, when)
		name, lost := cutLosses(name)
		if err != nil || len(r.senders) >= maxSenders {
			name = otherSenders
		}
		r.senders[name] = cmp.Or(r.senders[name], &sender{since: since, earlier: true})
		r.senders[name].lost.add(lost)
	}
	if idle := r.senders[idlePort]; idle != nil { // the log names it like a port with traffic
		delete(r.senders, idlePort)
		if r.senders[anySender] == nil {
			r.senders[anySender] = idle
			defer delete(r.senders, anySender)
		}
	}
	if len(r.senders) > 0 {
		lines := r.lines(func(name string, s *sender) string { return senderLine(name, s.since) })
		logger.Warn(kindOfJobs(lines)+" may not have been stored before this member stopped", "jobs", lines)
		r.wake()
	}
	return r
}

// Track implements Tracker.
func (r *Record) Track(host, printer string) (done func(error)) {
	return r.begin(senderName(host, printer), time.Now())
}

// Waiting records a slow IPP or LPD job until done is called.
func (r *Record) Waiting(host, printer string, sent time.Time) (done func()) {
	end := r.begin(senderName(host, printer), sent)
	return func() { end(nil) }
}

func (r *Record) begin(name string, sent time.Time) (done func(error)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.senderNamed(name)
	if sent.Before(s.since) {
		s.since = sent
	}
	if s.open++; s.open == 1 {
		r.wake()
	}
	return func(err error) {
		r.mu.Lock()
		defer r.mu.Unlock()
		s.open--
		if _, rawPort := r.atRisk[idlePort]; rawPort && !isIPPOrLPD(name) {
			r.atRisk[anySender] = time.Now()
		}
		if errors.Is(err, node.ErrWaitCanceled) { // the sender has to know, but not to send it again
			s = r.senderNamed(name + " (canceled)")
		}
		if err != nil {
			loss := lossOf(err)
			if loss.latest.Before(s.since) {
				s.since = loss.latest
			}
			s.lost.add(loss)
			s.ends = time.Now().Add(tcpserver.AlarmTime)
		}
		r.wake()
	}
}

// senderNamed finds or adds a sender. The caller holds r.mu.
func (r *Record) senderNamed(name string) *sender {
	if r.senders[name] == nil && len(r.senders) >= maxSenders {
		name = otherSenders
	}
	if r.senders[name] == nil {
		r.senders[name] = &sender{since: time.Now()}
		r.wake()
	}
	return r.senders[name]
}

func (r *Record) wake() {
	select {
	case r.changed <- struct{}{}:
	default:
	}
}

// lines forgets the senders that are no longer in question, and describes the others. It omits empty descriptions.
func (r *Record) lines(describe func(name string, s *sender) string) (lines []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(r.senders)) {
		s := r.senders[name]
		if !s.ends.IsZero() && !time.Now().Before(s.ends) {
			s.lost, s.earlier = losses{}, false
		}
		if !s.lost.any() && s.open == 0 {
			delete(r.senders, name)
		} else if line := describe(name, s); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// fileLine describes a sender to the next run of this member.
func fileLine(name string, s *sender) string {
	lost := s.lost
	lost.add(losses{interrupted: s.open > 0})
	return senderLine(name+lost.encode(), s.since)
}

// Alarms names the senders of lost jobs, except those whose only lost job RefusalAlarms describes.
func (r *Record) Alarms(refusals map[string]Refusals) []string {
	const maxNamed = 10
	named := map[string]bool{}
	for printer, last := range refusals {
		named[senderName(last.Host, printer)] = time.Since(last.Time) < tcpserver.AlarmTime
	}
	var all losses
	lines := r.lines(func(name string, s *sender) string {
		if !s.lost.any() || named[name] && !s.earlier && s.lost.count() == 1 {
			return ""
		}
		if s.ends.IsZero() {
			s.ends = time.Now().Add(tcpserver.AlarmTime)
		}
		all.add(s.lost)
		return senderLine(name, s.since) + s.lost.describe()
	})
	if len(lines) == 0 {
		return nil
	}
	kind := kindOfJobs(lines)
	if len(lines) > maxNamed {
		lines = append(lines[:maxNamed], "and more in this member's log; in total"+all.describe())
	}
	alarm := kind + " may not have been stored, and their senders may not know: check the jobs " + strings.Join(lines, ", ")
	if all.mayPrint() {
		alarm += ". If a job may still print, " + checkFirst
	}
	return []string{alarm}
}

// Run creates the file at the first call of wake, and keeps it current until ctx ends.
func (r *Record) Run(ctx context.Context) {
	select {
	case <-r.changed:
	case <-ctx.Done():
		if len(r.changed) == 0 {
			return
		}
	}
	tick := time.NewTicker(syncInterval)
	defer tick.Stop()
	const unknown = "?"
	written := unknown
	synced := unknown
	failing := false
	save := func(sync bool) {
		lines := r.lines(fileLine)
		if ctx.Err() == nil {
			lines = append(lines, r.linesAtRisk()...)
		}
		text := strings.Join(lines, "\n")
		if sync = sync && text != synced; text == written && !sync {
			return
		}
		size := max(len(text), len(written))
		if written == unknown {
			size = recordSize
		}
		err := r.write(text, size, sync)
		if err != nil && !failing {
			r.logger.Error("cannot record the senders of raw jobs; trying again", "error", err)
		}
		if failing = err != nil; failing {
			written, synced = unknown, unknown
		} else {
			written = text
			if sync {
				synced = text
			}
		}
	}
	for save(true); ; {
		select {
		case <-r.changed:
			save(false)
		case <-tick.C:
			save(true)
		case <-ctx.Done():
			save(true)
			return
		}
	}
}

// write overwrites the first size bytes of the file with text and empty lines.
func (r *Record) write(text string, size int, sync bool) error {
	content := bytes.Repeat([]byte{'\n'}, size)
	copy(content, text)
	f, err := os.OpenFile(r.path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	if _, err = f.Write(content); err == nil && sync {
		err = errors.Join(f.Sync(), disk.SyncDir(filepath.Dir(r.path)))
	}
	return errors.Join(err, f.Close())
}

package ration

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"printq/internal/disk/durable"
)

// Waits records in a file whose raw jobs wait for space. The jobs are not stored, and their senders may ignore a reset. So if the
// member stops, its next run raises an alarm that names them.
type Waits struct {
	path   string
	logger *slog.Logger

	mu      sync.Mutex     // guards the file and the following
	waiting map[string]int // the number of jobs, by sender and printer
	lost    []string       // the keys of waiting that earlier runs left behind
	shown   time.Time      // when their alarm was first read
}

const (
	alarmTime = time.Hour
	maxLost   = 1000
	maxNamed  = 10 // in the alarm; the log names all
)

// OpenWaits reads what an earlier run has left at path.
func OpenWaits(path string, logger *slog.Logger) *Waits {
	w := &Waits{path: path, logger: logger, waiting: map[string]int{}}
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return w
	}
	for line := range strings.Lines(string(b)) {
		if strings.HasPrefix(line, "from ") && len(w.lost) < maxLost {
			w.lost = append(w.lost, strings.TrimSpace(line))
		}
	}
	if len(w.lost) == 0 { // the file is unreadable or damaged
		w.lost = []string{"from unknown senders"}
	}
	logger.Warn("raw jobs were waiting for disk space when this member stopped", "jobs", w.lost)
	return w
}

type waitsKey struct{}

// Context returns a context in which [Await] records its waits in w.
func (w *Waits) Context(ctx context.Context) context.Context {
	return context.WithValue(ctx, waitsKey{}, w)
}

// Alarms names the jobs that an earlier run did not store, for an hour from the first call.
func (w *Waits) Alarms() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case len(w.lost) == 0:
		return nil
	case w.shown.IsZero():
		w.shown = time.Now()
	case time.Since(w.shown) >= alarmTime:
		w.lost = nil
		w.save()
		return nil
	}
	names := strings.Join(w.lost[:min(maxNamed, len(w.lost))], ", ")
	if len(w.lost) > maxNamed {
		names += ", and more in this member's log"
	}
	return []string{"raw jobs were waiting for disk space when this member stopped, and their senders may not know: check the jobs " + names}
}

// add counts the beginning (1) or end (-1) of a wait. w may be nil.
func (w *Waits) add(c Claim, n int) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	key, before := fmt.Sprintf("from %s for %s", c.Host, c.Printer), len(w.waiting)
	if w.waiting[key] += n; w.waiting[key] == 0 {
		delete(w.waiting, key)
	}
	if len(w.waiting) != before {
		w.save()
	}
}

func (w *Waits) save() {
	lines := slices.AppendSeq(slices.Clone(w.lost), maps.Keys(w.waiting))
	slices.Sort(lines)
	var err error
	if len(lines) == 0 {
		err = os.Remove(w.path)
	} else {
		err = durable.WritePrivate(w.path, "raw-waits-*.tmp", []byte(strings.Join(slices.Compact(lines), "\n")+"\n"), os.Rename)
	}
	if err = errors.Join(err, durable.SyncDir(filepath.Dir(w.path))); err != nil {
		w.logger.Error("cannot record the raw jobs that wait for disk space", "jobs", lines, "error", err)
	}
}

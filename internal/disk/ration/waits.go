package ration

import (
	"bytes"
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

// Waits keeps a file with the senders of raw jobs that wait for space. The jobs are not stored, and their senders may ignore a reset. So if the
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
	fileSize  = 32 << 10
	maxNamed  = 10 // in the alarm; the log names all
)

// OpenWaits reads what an earlier run has left at path.
func OpenWaits(path string, logger *slog.Logger) *Waits {
	w := &Waits{path: path, logger: logger, waiting: map[string]int{}}
	b, err := os.ReadFile(path)
	for line := range strings.Lines(string(b)) {
		if strings.HasPrefix(line, "from ") {
			w.lost = append(w.lost, strings.TrimSpace(line))
		}
	}
	if len(w.lost) == 0 && (err != nil && !errors.Is(err, fs.ErrNotExist) || len(bytes.Trim(b, "\n\x00")) > 0) {
		w.lost = []string{"from unknown senders"} // the file is unreadable or damaged
	}
	if len(w.lost) > 0 {
		logger.Warn("raw jobs were waiting for disk space when this member stopped", "jobs", w.lost)
	}
	return w
}

// Reserve takes the file's space now, because the disk may be full by the time that a job waits.
func (w *Waits) Reserve() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.save()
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

// save overwrites the file in place, which needs no free space. Text beyond fileSize is cut off.
func (w *Waits) save() {
	lines := slices.AppendSeq(slices.Clone(w.lost), maps.Keys(w.waiting))
	slices.Sort(lines)
	content := bytes.Repeat([]byte{'\n'}, fileSize)
	copy(content, strings.Join(slices.Compact(lines), "\n"))
	f, err := os.OpenFile(w.path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err == nil {
		_, err = f.Write(content)
		err = errors.Join(err, f.Sync(), f.Close(), durable.SyncDir(filepath.Dir(w.path)))
	}
	if err != nil {
		w.logger.Error("cannot record the raw jobs that wait for disk space", "jobs", lines, "error", err)
	}
}

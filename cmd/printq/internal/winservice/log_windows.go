package winservice

import (
	"context"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"time"
)

const maxLogBytes = 2 << 20

// LogPath returns the service's log file.
func (s *Service) LogPath() string { return filepath.Join(s.Dir, "agent.log") }

// Journal returns the last lines of the log, or nothing if the log has not changed since a time.
func (s *Service) Journal(_ context.Context, since time.Time) string {
	if info, err := os.Stat(s.LogPath()); err != nil || info.ModTime().Before(since) {
		return ""
	}
	text, _ := os.ReadFile(s.LogPath())
	lines := slices.Collect(strings.Lines(string(text)))
	return strings.Join(lines[max(0, len(lines)-12):], "")
}

// A logFile is the path of a log of bounded size. Each write opens the file, so logging resumes after a program has locked it.
type logFile string

func (l logFile) Write(p []byte) (int, error) {
	f, err := l.open()
	if err != nil {
		return 0, err
	}
	defer f.Close()
	return f.Write(p)
}

// open first empties a full log. It copies the content to a second file, because a rename would fail while a viewer is open.
func (l logFile) open() (*os.File, error) {
	path := string(l)
	if info, err := os.Stat(path); err == nil && info.Size() >= maxLogBytes {
		if text, err := os.ReadFile(path); err == nil {
			_ = os.WriteFile(path+".old", text, 0o600) // new messages matter more
		}
		if err := os.Truncate(path, 0); err != nil {
			return nil, err
		}
	}
	return os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
}

// catchCrashes sends panics to the log, because a service has no standard error.
func (l logFile) catchCrashes() {
	if f, err := l.open(); err == nil {
		defer f.Close()
		_ = debug.SetCrashOutput(f, debug.CrashOptions{})
	}
}

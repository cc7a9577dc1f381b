package winservice

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"time"

	"printq/internal/wait"
)

const (
	starting = "starting"
	// refresh is how often an unchanged status gets a new time.
	refresh = 20 * time.Second
	// watchdogSeconds is how long the server may hang. The systemd unit has the same limit.
	watchdogSeconds = 60
)

// StatusPath returns the file whose first line is the service's status.
func (s *Service) StatusPath() string { return filepath.Join(s.Dir, "status.txt") }

// Status returns what the running service has last reported.
func (s *Service) Status(context.Context) string {
	if !s.Running() {
		return "not running"
	}
	return s.readStatus()
}

func (s *Service) readStatus() string {
	text, _ := os.ReadFile(s.StatusPath())
	line, _, _ := strings.Cut(string(text), "\r\n")
	return line
}

// writeStatus writes in place, because a rename would fail while somebody reads the file. A failure must not stop the service.
func (s *Service) writeStatus(line string) {
	const format = "%s\r\nWritten at %s. If that is more than a minute ago, the service is not running.\r\n"
	_ = os.WriteFile(s.StatusPath(), fmt.Appendf(nil, format, strings.Join(strings.Fields(line), " "), time.Now().Format(time.DateTime)), 0o600)
}

// Report keeps the status file up to date until ctx ends. The function status must block while the server hangs:
// Report then crashes the process, and Windows restarts it.
func (s *Service) Report(ctx context.Context, status func() string) {
	var last string
	var written time.Time
	for ; ctx.Err() == nil; _ = wait.Sleep(ctx, time.Second) {
		if line := watch(status); line != last || time.Since(written) >= refresh {
			s.writeStatus(line)
			last, written = line, time.Now()
		}
	}
	s.writeStatus("stopping")
}

// watch calls status, and panics if it hangs. It counts seconds one by one, so that the computer's sleep does not count.
func watch(status func() string) string {
	answer := make(chan string, 1)
	go func() { answer <- status() }()
	for range watchdogSeconds {
		select {
		case line := <-answer:
			return line
		case <-time.After(time.Second):
		}
	}
	debug.SetTraceback("all")
	panic("watchdog: the service does not respond")
}

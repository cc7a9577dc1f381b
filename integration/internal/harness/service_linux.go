package harness

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// A Service is a process under a mock service manager, which has a watchdog and a stalled log collector.
type Service struct {
	*Process
	// Log is the reading end of the pipe for the process's output. The pipe is full from the start.
	Log *os.File

	t       *testing.T
	feeds   atomic.Int64 // of the watchdog
	running sync.WaitGroup
}

// Supervise kills a process, and runs its command again as a Service.
func (n Launcher) Supervise(t *testing.T, p *Process) *Service {
	t.Helper()
	p.Kill()
	s, address := &Service{t: t}, "@printq-"+rand.Text()
	t.Cleanup(s.running.Wait)
	var manager net.PacketConn
	s.must(n.Do(func() (err error) { manager, err = net.ListenPacket("unixgram", address); return err }))
	t.Cleanup(func() { manager.Close() })
	s.running.Go(func() { s.countFeeds(manager) })

	output := s.fullPipe()
	defer output.Close()
	cmd := exec.Command(p.Cmd.Path, p.Cmd.Args[1:]...)
	cmd.Stdout, cmd.Stderr, cmd.Env = output, output, append(os.Environ(), "NOTIFY_SOCKET="+address)
	KillWithParent(cmd)
	var err error
	s.Process, err = n.Begin(cmd)
	s.must(err)
	return s
}

func (s *Service) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// fullPipe sets Log, and returns the other end.
func (s *Service) fullPipe() *os.File {
	r, w, err := os.Pipe()
	s.must(err)
	s.Log = r
	s.t.Cleanup(func() { r.Close() })
	size, errSize := unix.FcntlInt(w.Fd(), unix.F_SETPIPE_SZ, 1)
	_, err = w.Write(bytes.Repeat([]byte("\n"), max(size, 0)))
	s.must(errors.Join(errSize, err))
	return w
}

func (s *Service) countFeeds(manager net.PacketConn) {
	for message := make([]byte, 4096); ; {
		n, _, err := manager.ReadFrom(message)
		if err != nil {
			return
		}
		if bytes.Contains(message[:n], []byte("WATCHDOG=1")) {
			s.feeds.Add(1)
		}
	}
}

// Collect appends the output to a file from now on.
func (s *Service) Collect(path string) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	s.must(err)
	s.running.Go(func() {
		defer file.Close()
		_, _ = io.Copy(file, s.Log) // until the test closes Log
	})
}

// AwaitFed waits until the process feeds the watchdog.
func (s *Service) AwaitFed(ctx context.Context) {
	s.t.Helper()
	before := s.feeds.Load()
	Until(ctx, s.t, "the watchdog is fed", func() bool { return s.feeds.Load() > before })
}

// AwaitStarved waits until the process has skipped several feeds, which are due every second.
func (s *Service) AwaitStarved(ctx context.Context) {
	s.t.Helper()
	Until(ctx, s.t, "the watchdog is no longer fed", func() bool {
		before := s.feeds.Load()
		Sleep(ctx, 4*time.Second)
		return ctx.Err() == nil && s.feeds.Load() == before
	})
}

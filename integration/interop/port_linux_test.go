package interop

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

// newTerminal returns the printer's end of a raw pseudo-terminal, which does not block, and the path of the other end.
func newTerminal(t *testing.T) (*os.File, string) {
	t.Helper()
	fd, err := unix.Open("/dev/ptmx", unix.O_RDWR|unix.O_NOCTTY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	end := os.NewFile(uintptr(fd), "/dev/ptmx")
	t.Cleanup(func() { end.Close() })
	number, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	if err := errors.Join(err, unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0)); err != nil {
		t.Fatal(err)
	}
	path := fmt.Sprintf("/dev/pts/%d", number)
	held, err := os.OpenFile(path, os.O_RDWR|unix.O_NOCTTY, 0) // keeps the terminal up between jobs
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { held.Close() })
	raw := &unix.Termios{Cflag: unix.CS8 | unix.CREAD | unix.B38400}
	raw.Cc[unix.VMIN] = 1
	if err := unix.IoctlSetTermios(int(held.Fd()), unix.TCSETS, raw); err != nil {
		t.Fatal(err)
	}
	return end, path
}

// A port records what a program sends to its printer. It takes data only when the test reads, so a job that is larger
// than the buffers on its way cannot end before the leader is killed.
type port struct {
	t        *testing.T
	path     string
	end      *os.File
	language language
	data     []byte
}

func newPort(t *testing.T, l language) *port {
	t.Helper()
	end, path := newTerminal(t)
	return &port{t: t, path: path, end: end, language: l}
}

// read takes a little data, and reports whether there was any.
func (p *port) read() bool {
	// Give the program a moment to refill the terminal's small buffer. Read reports any error.
	_, _ = unix.Poll([]unix.PollFd{{Fd: int32(p.end.Fd()), Events: unix.POLLIN}}, 20)
	var b [1024]byte
	n, err := unix.Read(int(p.end.Fd()), b[:])
	if errors.Is(err, unix.EAGAIN) {
		return false
	}
	if err != nil {
		p.t.Fatalf("read %s: %v", p.path, err)
	}
	p.data = append(p.data, b[:n]...)
	return n > 0
}

// midJob reads no further than the start of the third page, and reports whether it has got there.
func (p *port) midJob() bool {
	for bytes.Count(p.data, []byte(p.language.start)) < 3 {
		if !p.read() {
			return false
		}
	}
	return true
}

// drain takes all data that waits.
func (p *port) drain() {
	for p.read() {
	}
}

// pages returns the numbers on all pages so far.
func (p *port) pages() []int {
	p.drain()
	return p.language.numbers(p.data)
}

// printer returns the printer whose program writes to p.
func (p *port) printer(uri string, idle func() bool) printer {
	return printer{uri: uri, midJob: p.midJob, advance: p.drain, idle: idle, pages: p.pages}
}

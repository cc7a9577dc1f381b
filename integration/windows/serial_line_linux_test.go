package windows

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"printq/integration/emulator"
)

// A serialLine is a pseudo-terminal with a printer at its other end.
type serialLine struct {
	*emulator.JetDirect
	path     string
	terminal *os.File // the printer's end
	fd       int
	// The printer takes data only while it has received less than limit.
	received, limit atomic.Int64
}

const noLimit = 1 << 40

// newSerialLine returns a line to a receipt printer.
func newSerialLine(t *testing.T) *serialLine {
	t.Helper()
	model := emulator.EpsonTMT88V
	model.Thermal.PowerOnNotice = true
	return newSerialLineTo(t, model)
}

func newSerialLineTo(t *testing.T, model emulator.Options) *serialLine {
	t.Helper()
	fd, err := unix.Open("/dev/ptmx", unix.O_RDWR|unix.O_NOCTTY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	terminal := os.NewFile(uintptr(fd), "terminal")
	number, errNumber := unix.IoctlGetUint32(fd, unix.TIOCGPTN)
	l := &serialLine{JetDirect: emulator.NewJetDirect(model), path: fmt.Sprint("/dev/pts/", number), terminal: terminal, fd: fd}
	l.limit.Store(noLimit)
	address, err := l.Start()
	if err := errors.Join(err, errNumber, unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0)); err != nil {
		t.Fatal(err)
	}
	printer, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	var copying sync.WaitGroup
	copying.Go(func() { io.Copy(terminal, printer) })
	copying.Go(func() {
		for buffer := make([]byte, 1000); t.Context().Err() == nil; time.Sleep(2 * time.Millisecond) {
			if l.received.Load() < l.limit.Load() {
				n, _ := terminal.Read(buffer) // it fails while the port is closed
				printer.Write(buffer[:n])
				l.received.Add(int64(n))
			}
		}
	})
	t.Cleanup(func() {
		terminal.Close()
		printer.Close()
		l.Close()
		copying.Wait()
	})
	return l
}

// released reports whether no program has the port open.
func (l *serialLine) released() bool {
	fds := []unix.PollFd{{Fd: int32(l.fd)}}
	_, err := unix.Poll(fds, 0)
	return err == nil && fds[0].Revents&unix.POLLHUP != 0
}

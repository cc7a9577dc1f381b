package streamtest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// Terminal returns both ends of a new pseudoterminal, with the system's default settings.
func Terminal(t *testing.T) (printer, host *os.File) {
	t.Helper()
	printer, err := os.OpenFile("/dev/ptmx", os.O_RDWR|OpenFlags, 0)
	if err != nil {
		t.Skipf("no pseudoterminal: %v", err)
	}
	t.Cleanup(func() { printer.Close() })
	var number uint32
	Must(t, Control(printer, func(fd int) (err error) {
		number, err = unix.IoctlGetUint32(fd, unix.TIOCGPTN)
		return errors.Join(err, unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))
	}))
	host, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|OpenFlags, 0)
	Must(t, err)
	t.Cleanup(func() { host.Close() })
	Must(t, printer.SetDeadline(time.Now().Add(time.Minute)))
	return printer, host
}

const OpenFlags = unix.O_NOCTTY | unix.O_NONBLOCK

func Control(c syscall.Conn, use func(fd int) error) error {
	raw, err := c.SyscallConn()
	if err != nil {
		return err
	}
	return cmp.Or(raw.Control(func(fd uintptr) { err = use(int(fd)) }), err)
}

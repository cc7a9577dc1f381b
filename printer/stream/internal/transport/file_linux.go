package transport

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"

	"printq/printer/device"
)

const (
	// openFlags keep a serial port from becoming the controlling terminal of the process, and keep open from blocking.
	openFlags = unix.O_NOCTTY | unix.O_NONBLOCK
	// lpGetStatus is LPGETSTATUS of linux/lp.h. The usblp driver supports it, too.
	lpGetStatus = 0x060b
	// usbMajor is the major number of USB character devices, including those of usblp. USB serial adapters have other numbers.
	usbMajor = 180
)

// The status lines of a parallel port, as LPGETSTATUS returns them.
const (
	lpNoError  = 0x08
	lpSelected = 0x10
	lpPaperOut = 0x20
)

// pending returns a lower bound for the bytes that the kernel still holds for a device or FIFO. usblp accepts a non-blocking write as
// soon as its transfer has begun, and signals the end of the transfer only by POLLOUT (drivers/usb/class/usblp.c, usblp_wwait).
func (f *file) pending() (n int, err error) {
	queue := uint(unix.TIOCOUTQ)
	if f.fifo {
		queue = unix.TIOCINQ // FIONREAD
	}
	err = control(f.File, func(fd int) error {
		events, err := pollOut(fd)
		queued, unknown := unix.IoctlGetUint32(fd, queue)
		gone := events&(unix.POLLERR|unix.POLLHUP) != 0
		switch {
		case err != nil:
			return err
		case gone && !f.fifo, errors.Is(unknown, unix.EIO):
			return fmt.Errorf("the printer was unplugged or turned off: %w", unix.ENODEV)
		case gone && queued > 0:
			return fmt.Errorf("the reader has closed the FIFO: %w", unix.EPIPE)
		case unknown == nil && queued > 0:
			n = int(queued)
		case events&unix.POLLOUT == 0:
			n = 1
		}
		return nil
	})
	return n, err
}

// isUSB reports whether the file is a USB printer, such as /dev/usb/lp0.
func (f *file) isUSB() bool {
	var stat unix.Stat_t
	err := control(f.File, func(fd int) error { return unix.Fstat(fd, &stat) })
	return err == nil && stat.Mode&unix.S_IFMT == unix.S_IFCHR && unix.Major(uint64(stat.Rdev)) == usbMajor
}

// pollOut returns the events of a descriptor that is written to. It does not wait.
func pollOut(fd int) (int16, error) {
	fds := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLOUT}}
	for {
		if _, err := unix.Poll(fds, 0); !errors.Is(err, unix.EINTR) {
			return fds[0].Revents, err
		}
	}
}

// Discard empties the output queue of a serial port, for which Close would wait half a minute. Other files have none.
func (f *file) Discard() {
	_ = control(f.File, func(fd int) error {
		if n, err := unix.IoctlGetUint32(fd, unix.TIOCOUTQ); err != nil || n == 0 {
			return err
		}
		return unix.IoctlSetInt(fd, unix.TCFLSH, unix.TCOFLUSH)
	})
}

// lineStatus returns why a line printer has stopped, as a printer-state-reasons keyword and a sentence. Both are empty
// if it has not, or if the device has no status lines.
func lineStatus(f *os.File) (reason, detail string) {
	var status int
	if err := control(f, func(fd int) (err error) {
		status, err = unix.IoctlGetInt(fd, lpGetStatus)
		return err
	}); err != nil {
		return "", ""
	}
	return decodeLines(status & 0xff)
}

func decodeLines(status int) (reason, detail string) {
	switch {
	case status&lpPaperOut != 0:
		return "media-empty", "the printer reports that it has no paper"
	case status&lpSelected == 0:
		return "paused", "the printer reports that it is off line"
	case status&lpNoError == 0:
		return "other", "the printer reports an error"
	}
	return "", ""
}

var _ device.DiscardingPort = (*file)(nil)

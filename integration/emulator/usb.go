package emulator

import (
	"errors"
	"net"
	"os"
	"time"
)

// A USBPort is a cheap printer as a program on Windows sees it through usbprint.sys.
type USBPort struct {
	// Conn leads to Printer.
	Printer *JetDirect
	Conn    net.Conn

	closed bool // guarded by the printer's mu
}

// Read returns zero bytes if the printer has nothing to say.
func (u *USBPort) Read(p []byte) (int, error) {
	_ = u.Conn.SetReadDeadline(time.Now().Add(time.Millisecond)) // if it is closed, the read fails
	n, err := u.Conn.Read(p)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = nil
	}
	return n, err
}

// Write waits while the cover is open. If it fails halfway, it does not tell how much was sent.
func (u *USBPort) Write(p []byte) (int, error) {
	const packet = 64
	for sent := 0; sent < len(p); sent += packet {
		u.Printer.mu.Lock()
		for u.Printer.coverOpen && !u.closed {
			u.Printer.cond.Wait()
		}
		u.Printer.mu.Unlock()
		if _, err := u.Conn.Write(p[sent:min(sent+packet, len(p))]); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

// Queued returns 0, because the driver has no buffer.
func (*USBPort) Queued() (int, error) { return 0, nil }

// Close cancels a write that waits.
func (u *USBPort) Close(bool) error {
	defer u.Printer.press(&u.closed, true)
	return u.Conn.Close()
}

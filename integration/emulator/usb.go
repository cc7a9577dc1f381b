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

	canceled bool // guarded by the printer's mu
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
	u.Printer.press(&u.canceled, false)
	_ = u.Conn.SetWriteDeadline(time.Time{}) // if it is closed, the write fails
	for sent := 0; sent < len(p); sent += packet {
		u.Printer.mu.Lock()
		for u.Printer.coverOpen && !u.canceled {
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
func (*USBPort) Queued() (n int, stopped bool, err error) { return 0, false, nil }

// Cancel ends a write that waits.
func (u *USBPort) Cancel(bool) {
	_ = u.Conn.SetWriteDeadline(time.Unix(1, 0)) // if it is closed, no write waits for it
	u.Printer.press(&u.canceled, true)
}

// Close closes Conn.
func (u *USBPort) Close() error { return u.Conn.Close() }

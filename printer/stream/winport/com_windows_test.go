package winport

import (
	"testing"

	"golang.org/x/sys/windows"
)

func TestSetLine(t *testing.T) {
	afterBoot := windows.DCB{BaudRate: 1200, ByteSize: 7, Parity: windows.EVENPARITY}
	afterTill := windows.DCB{BaudRate: 38400, ByteSize: 8, Flags: 0x4a09} // fAbortOnError, fNull, fInX and fOutxDsrFlow
	for _, c := range []struct {
		line        windows.DCB
		options     Options
		baud, flags uint32
	}{
		{afterBoot, Options{}, 9600, 0x1111},
		{afterBoot, Options{Baud: 19200, Flow: "rtscts"}, 19200, 0x1015},
		{windows.DCB{BaudRate: 9600, ByteSize: 7, Parity: windows.EVENPARITY}, Options{}, 9600, 0x1011},
		{afterTill, Options{}, 38400, 0x1019},
		{afterTill, Options{Flow: "none"}, 38400, 0x1011},
	} {
		setLine(&c.line, c.options)
		if c.line != (windows.DCB{BaudRate: c.baud, Flags: c.flags, ByteSize: 8, XonChar: 0x11, XoffChar: 0x13}) {
			t.Errorf("%+v", c)
		}
	}
}

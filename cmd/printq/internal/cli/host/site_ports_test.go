package host

import (
	"fmt"
	"testing"
	"testing/fstest"
)

func TestLinuxPorts(t *testing.T) {
	got := fmt.Sprint(linuxPorts(fstest.MapFS{
		"dev/usb/lp0": {}, "dev/usb/hiddev0": {}, "dev/ttyS0": {}, "dev/ttyS1": {},
		"sys/class/tty/ttyS0/type": {Data: []byte("4\n")}, "sys/class/tty/ttyS1/type": {Data: []byte("0\n")},
	}))
	if want := "[{file:/dev/usb/lp0 USB printer} {file:/dev/ttyS0 serial port}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

package field

import (
	"strings"
	"testing"
)

func TestWithAddress(t *testing.T) {
	for _, c := range []struct{ device, address, want string }{
		{"socket://a?status=zpl&media=4x6in&site=s", " b\r\n", "socket://b?status=zpl&media=4x6in&site=s"},
		{"socket://a:6101", "b", "socket://b:6101"},
		{"socket://a:6101", "b:9100", "socket://b:9100"},
		{"socket://a?dpi=300", "SOCKET://b/", "socket://b?dpi=300"},
		{"socket://a", "socket:9101", "socket://socket:9101"},
		{"socket://a:6101", "fe80::1%eth0", "socket://[fe80::1%25eth0]:6101"},
		{"socket://[::1]:6101", "b", "socket://b:6101"},
		{"ipps://ana@a:443/ipp/p@1?pin=00", "b", "ipps://ana@b:443/ipp/p@1?pin=00"},
		{"ipp://a/ipp/print", "b/printers/x", "ipp://b/printers/x"},
		{"lpd://a/my%20queue", "b", "lpd://b/my%20queue"},
		{"lpd://a/", "b", "lpd://b/"},
		{"lpd://a/lp", "10.0.0.9/1", "lpd://10.0.0.9/1"},
		{"lpd://a/24", "10.0.0.9/24", "lpd://10.0.0.9/24"},
		{"lpd://a/lp", "10.0.0.9:515/24", "lpd://10.0.0.9:515/24"},
		{"head://a", "[::1]:1", "head://[::1]:1"},
		{"file:///dev/usb/lp0?member=2", "/dev/usb/lp1", "file:///dev/usb/lp1?member=2"},
		{"file:/dev/ttyS0?baud=9600", "file:/dev/ttyS1", "file:/dev/ttyS1?baud=9600"},
	} {
		if got, err := WithAddress(c.device, c.address); got != c.want {
			t.Errorf("%s at %q: got %s, %v, want %s", c.device, c.address, got, err, c.want)
		}
		if got, err := WithAddress(c.want, Address(c.want)); got != c.want {
			t.Errorf("%s at its own address: got %s, %v", c.want, got, err)
		}
	}
}

func TestRefusedAddresses(t *testing.T) {
	for _, c := range []struct{ device, address, want string }{
		{"socket://a", " ", "is empty"},
		{"socket://a", "b?dpi=300", "no options"},
		{"socket://a", "ipp://b/ipp/print", "another kind of connection"},
		{"socket://a", "/dev/usb/lp0", "another kind of connection"},
		{"socket://a", "10.0.0.012", "leading zero"},
		{"socket://a", "b:0", "the port must be"},
		{"ipp://a/ipp/print", "10.0.0.9/24", "subnet mask"},
		{"file:/dev/usb/lp0", "10.0.0.9", "is a path"},
	} {
		if got, err := WithAddress(c.device, c.address); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s at %q: got %s, %v, want %q", c.device, c.address, got, err, c.want)
		}
	}
}

package scale

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"printq/integration/emulator"
	"printq/integration/internal/press"
)

// hospitalPrinters starts n emulated printers, each at an address of its own in 127.77.0.0/16. Every tenth is off. It returns those that are
// on, and a CSV file with all.
func hospitalPrinters(t *testing.T, n int) (on []*press.Press, file string) {
	var csv strings.Builder
	csv.WriteString("name,device\n")
	for i := range n {
		name, host := fmt.Sprintf("ward-%03d-%02d", i/20+1, i%20+1), netip.AddrFrom4([4]byte{127, 77, byte(i / 250), byte(i%250 + 1)})
		if i%10 == 9 {
			fmt.Fprintf(&csv, "%s,socket://%s\n", name, switchedOff(t, host, i%20 == 19))
			continue
		}
		ln, err := net.Listen("tcp", netip.AddrPortFrom(host, 0).String())
		if err != nil {
			t.Fatal(err)
		}
		p := press.At(t, name, ln, emulator.Options{})
		on = append(on, p)
		fmt.Fprintf(&csv, "%s,%s\n", name, press.Identified(p.URI))
	}
	file = filepath.Join(t.TempDir(), "printers.csv")
	if err := os.WriteFile(file, []byte(csv.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	return on, file
}

// switchedOff holds a port at which connections are refused, or get no answer at all, as from a printer without power.
func switchedOff(t *testing.T, host netip.Addr, silent bool) netip.AddrPort {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	check(err)
	t.Cleanup(func() { syscall.Close(fd) })
	check(syscall.Bind(fd, &syscall.SockaddrInet4{Addr: host.As4()}))
	bound, err := syscall.Getsockname(fd)
	check(err)
	addr := netip.AddrPortFrom(host, uint16(bound.(*syscall.SockaddrInet4).Port))
	if silent { // Linux drops a SYN while the backlog is full, and one connection fills this one
		check(syscall.Listen(fd, 0))
		filler, err := net.Dial("tcp", addr.String())
		check(err)
		t.Cleanup(func() { filler.Close() })
	}
	return addr
}

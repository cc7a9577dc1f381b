package queue

import (
	"errors"
	"testing"

	"printq/queue/queuepb"
)

func TestSpellingsOfADevice(t *testing.T) {
	for _, c := range []struct {
		a, b string
		same bool
	}{
		{"lpd://h/q", "LPD://H.:0515/q/", true},
		{"lpd://[::1]/q", "lpd://[::1]:515/q", true},
		{"socket://h", "socket://h:9100", true},
		{"ipp://h/p", "http://h:631/p", true},
		{"ipps://u@h:443/p", "https://h/p", true},
		{"ipp://h/p", "http://h/p", false},
		{"lpd://h/q", "lpd://h/r", false},
		{"socket://h", "socket://h:9101", false},
	} {
		for _, version := range []uint32{backupVersion, fleetVersion} {
			w := newWorld(t)
			w.version = version
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{c.a}}))
			_, pool := w.ask(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{c.a, c.b}}))
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{c.a}}))
			_, other := w.ask(setPrinter("q", &queuepb.PrinterSettings{Devices: []string{c.b}}))
			if want := c.same && version == fleetVersion; errors.Is(pool, ErrInvalid) != want || errors.Is(other, ErrState) != want {
				t.Errorf("version %d, %s and %s: in a pool %v, in another printer %v", version, c.a, c.b, pool, other)
			}
			w.version = fleetVersion // what was allowed stays so
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{c.a}, InDoubt: "skip"}))
		}
	}
}

func TestEncodedAndNumericSpellings(t *testing.T) {
	for _, c := range []struct {
		a, b string
		same bool
	}{
		{"file:/dev/lp0", "file:/dev/lp%30", true},
		{"file:/dev/lp0", "file:///dev/usb%2F%2e%2E/lp0", true},
		{"tray:/a b", "tray:/a%20b/", true},
		{"ipp://h/ipp/print", "http://h:631/ipp/%70rint", true},
		{"socket://192.0.2.1", "socket://[::ffff:192.0.2.1]:9100", true},
		{"socket://192.0.2.1", "socket://[::FFFF:c000:201]", true},
		{"lpd://[2001:db8::1]/q", "lpd://[2001:0DB8:0:0:0:0:0:1]/q", true},
		{"socket://127.0.0.1", "socket://LocalHost.", true},
		{"socket://[::1]", "socket://localhost", true},
		{"head://0.0.0.0", "head://[::ffff:127.0.0.1]", true},
		{"file:/dev/lp0", "file:/dev/lp%2530", false},
		{"socket://127.0.0.1", "socket://127.0.0.2", false},
		{"socket://127.0.0.1:9101", "socket://localhost", false},
		{"socket://127.0.0.1?member=1", "socket://localhost?member=2", false},
		{"socket://[fe80::1%25eth0]", "socket://[fe80::1%25eth1]", false},
	} {
		set := func(name, policy string, devices ...string) *queuepb.Command {
			return setPrinter(name, &queuepb.PrinterSettings{Devices: devices, InDoubt: policy})
		}
		w := newWorldAt(t, firstVersion)
		w.version = outageVersion
		_, pool := w.ask(set("p", "", c.a, c.b))
		w.must(set("p", "", c.a))
		_, other := w.ask(set("q", "", c.b))
		if errors.Is(pool, ErrInvalid) != c.same || errors.Is(other, ErrState) != c.same {
			t.Errorf("%s and %s: in a pool %v, in another printer %v", c.a, c.b, pool, other)
		}

		w = newWorldAt(t, firstVersion)
		w.version = peopleVersion
		w.must(set("p", "", c.a))
		w.must(set("q", "", c.b))
		w.raise(outageVersion) // what was allowed stays so
		w.must(set("p", "skip", c.a))
		w.must(set("q", "skip", c.b))
		w.drain()
	}
}

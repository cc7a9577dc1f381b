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
		for _, version := range []uint32{BackupVersion, FleetVersion} {
			w := newWorld(t)
			w.version = version
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{c.a}}))
			_, pool := w.ask(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{c.a, c.b}}))
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{c.a}}))
			_, other := w.ask(setPrinter("q", &queuepb.PrinterSettings{Devices: []string{c.b}}))
			if want := c.same && version == FleetVersion; errors.Is(pool, ErrInvalid) != want || errors.Is(other, ErrState) != want {
				t.Errorf("version %d, %s and %s: in a pool %v, in another printer %v", version, c.a, c.b, pool, other)
			}
			w.version = FleetVersion // what was allowed stays so
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{c.a}, InDoubt: "skip"}))
		}
	}
}

func TestNewDevicesNeedTheirVersion(t *testing.T) {
	for uri, want := range map[string]uint32{
		"socket://h?status=zpl": 0, "ipp://h/poll": 0,
		"LPD://h/q": FleetVersion, "http://h/p": FleetVersion, "https://h/p": FleetVersion,
		"socket://h?poll=off": FleetVersion, "socket://h?snmp=1161": FleetVersion,
	} {
		if got := VersionOf(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/a", uri}})); got != want {
			t.Errorf("%s needs version %d, want %d", uri, got, want)
		}
	}
}

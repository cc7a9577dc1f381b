package usage

import (
	"testing"
	"time"

	"printq/node/audit"
)

func TestMonths(t *testing.T) {
	berlin, _ := audit.Zone("Europe/Berlin")
	for _, c := range []struct{ now, month, want string }{
		{"2026-12-31T23:30:00Z", "last", "2026-12-01T00:00:00+01:00 2027-01-01T00:00:00+01:00"},
		{"2026-03-31T12:00:00Z", "last", "2026-02-01T00:00:00+01:00 2026-03-01T00:00:00+01:00"},
		{"2026-03-31T12:00:00Z", "this", "2026-03-01T00:00:00+01:00 2026-04-01T00:00:00+02:00"},
	} {
		now, _ := time.Parse(time.RFC3339, c.now)
		p, err := (&request{month: c.month}).period(now.In(berlin))
		if got := p.Since.Format(time.RFC3339) + " " + p.Until.Format(time.RFC3339); err != nil || got != c.want {
			t.Errorf("%s month at %s: %s, %v; want %s", c.month, c.now, got, err, c.want)
		}
	}
}

func TestZoneName(t *testing.T) {
	for text, want := range map[string]string{
		"Europe/Berlin": "Europe/Berlin", ":Asia/Kolkata": "Asia/Kolkata", "../usr/share/zoneinfo/Etc/UTC": "Etc/UTC",
		"/var/db/timezone/zoneinfo/America/New_York": "America/New_York", "": "", "CET-1CEST": "", ":/etc/localtime": "",
	} {
		if got := zoneName(text); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

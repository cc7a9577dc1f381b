package queue

import (
	"testing"

	"printq/queue/queuepb"
)

func TestTornLabelIsCovered(t *testing.T) {
	const pdf = "application/pdf"
	for _, c := range []struct {
		speaks, format string
		want           uint64
	}{
		{formatEPL, pdf, 512 << 10},
		{formatTSPL, formatZPL, 512 << 10},
		{formatZPL, pdf, 1},
		{formatTSPL, formatTSPL, 50},
		{formatZPL, "application/octet-stream", 50},
	} {
		d := &device{job: &job{Job: Job{Format: c.format, Bytes: 50}}}
		d.Formats = []string{c.speaks}
		change := &transition{State: &State{}}
		change.version = OwnerVersion
		change.noteTorn(d, &queuepb.Attempt{Outcome: reasonInDoubt})
		if d.TornBytes != c.want {
			t.Errorf("%v: got %d bytes", c, d.TornBytes)
		}
	}
}

func TestTornCheckLabelIsCovered(t *testing.T) {
	d := &device{job: &job{Job: Job{ChecksDevice: 1}}}
	d.Formats = []string{formatEPL}
	change := &transition{State: &State{}}
	change.version = OwnerVersion
	if change.noteTorn(d, &queuepb.Attempt{Outcome: "canceled"}); !d.Torn || d.TornBytes != 512<<10 {
		t.Errorf("got torn %t, with %d bytes", d.Torn, d.TornBytes)
	}
}

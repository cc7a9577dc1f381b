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
		change.version = ownerVersion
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
	change.version = ownerVersion
	if change.noteTorn(d, &queuepb.Attempt{Outcome: "canceled"}); !d.Torn || d.TornBytes != 512<<10 {
		t.Errorf("got torn %t, with %d bytes", d.Torn, d.TornBytes)
	}
}

func TestTornFormat(t *testing.T) {
	for _, c := range []struct {
		earlier, format string
		printed         uint32
		want            string
	}{
		{"", formatZPL, 0, formatZPL},
		{formatZPL, formatZPL, 0, formatZPL},
		{formatEPL, formatZPL, 0, formatUnknown},
		{formatEPL, formatZPL, 1, formatZPL},
		{formatQL, formatQL, 0, formatQL},
		{formatUnknown, formatQL, 0, formatUnknown},
	} {
		d := &device{Device: Device{TornFormat: c.earlier}, job: &job{Job: Job{Format: c.format, Edition: Edition(ownerVersion)}}}
		if c.format == formatQL {
			d.job.Format, d.job.Warnings = formatUnknown, []*queuepb.Warning{{Code: "document-brother-raster"}}
		}
		if got := d.tornFormat(&queuepb.Attempt{Printed: c.printed}); got != c.want {
			t.Errorf("%v: got %s", c, got)
		}
	}
}

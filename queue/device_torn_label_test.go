package queue

import (
	"testing"

	"printq/queue/queuepb"
)

func TestTornLabelIsCovered(t *testing.T) {
	const pdf = "application/pdf"
	for _, c := range []struct {
		speaks, query, format, media string
		want                         uint64
	}{
		{formatEPL, "", pdf, "", 1},
		{formatZPL, "", pdf, "4x12in", 1},
		{formatEPL, "", pdf, "4x12in", 102 * 2436},
		{formatTSPL, "?dpi=300", pdf, "custom_long_101.6x508mm", 150 * 6000},
		{formatTSPL, "", pdf, "4in", 102 * 7992},
		{formatTSPL, "", pdf, "auto", 220 * 7992},
		{formatTSPL, "", formatTSPL, "4x12in", 50},
		{formatZPL, "", "application/octet-stream", "", 50},
	} {
		d := &device{job: &job{Job: Job{Format: c.format, Bytes: 50, Options: oneOption("media", c.media)}}}
		d.Uri, d.Formats = "file:/dev/usb/lp0"+c.query, []string{c.speaks}
		change := &transition{State: &State{}}
		change.version = OwnerVersion
		change.noteTorn(d, &queuepb.Attempt{Outcome: reasonInDoubt})
		if d.TornBytes < c.want || d.TornBytes > c.want+c.want/100 {
			t.Errorf("%v: got %d bytes", c, d.TornBytes)
		}
	}
}

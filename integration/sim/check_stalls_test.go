package sim

import (
	"strings"
	"testing"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// A job stands for a cause that no device reports: the decisions that would move it get lost for minutes.
func TestMutantsOfTheWatchdog(t *testing.T) {
	const stands = 270 * time.Second
	for name, c := range map[string]struct {
		kind        DeviceKind
		mute, hasty bool
		want        string
	}{
		"tray":                {kind: Tray},
		"counted":             {kind: Counted},
		"no watchdog":         {kind: Counted, mute: true, want: "there is no alarm"},
		"watchdog cries wolf": {kind: Counted, hasty: true, want: "is called stalled"},
	} {
		p := Plan{Seed: 1, Members: 1, Printers: 1, Devices: []DeviceKind{c.kind}, Version: queue.Version, Length: stands + time.Minute}
		p.Steps = []Step{{At: 5 * time.Second, Kind: Submit, B: 7, C: 1}}
		v := run(t, p, Mutant{Decide: func(s *simDriver, d *queuepb.Command) []*queuepb.Command {
			switch i := d.GetIntent(); {
			case i != nil && c.hasty:
				d = &queuepb.Command{Term: d.Term, Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: i.Device, Token: i.Token, StalledJob: new(uint64(1))}}}
			case d.GetReport() != nil && (c.mute || c.hasty), (i != nil || d.GetDone() != nil) && s.w.now < stands:
				return nil
			}
			return []*queuepb.Command{d}
		}}).Violation
		if (v == nil) != (c.want == "") || v != nil && !strings.Contains(v.Text, c.want) {
			t.Errorf("%s: %v, want %q", name, v, c.want)
		}
	}
}

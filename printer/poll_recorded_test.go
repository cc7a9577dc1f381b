package printer

import (
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/queue"
)

func TestPollRecordedPrinters(t *testing.T) {
	measured := 0
	for _, m := range recordings(t) {
		p := emulator.NewIPP(emulator.IPPOptions{Describe: func(goipp.Attributes) goipp.Attributes { return m.printer }})
		uri, err := p.Start()
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		d, err := Open(uri)
		if err == nil {
			_, err = d.Open(t.Context(), device.Opening{})
		}
		if err != nil {
			t.Fatalf("%s: %v", m.name, err)
		}
		c, err := d.(device.Poller).Poll(t.Context())
		if err != nil {
			t.Fatalf("%s: %v", m.name, err)
		}
		c = tidy(c)
		if i := slices.IndexFunc(c.Supplies, func(s *queue.Supply) bool { return s.Type != strings.ToLower(s.Type) }); i >= 0 {
			t.Errorf("%s: the type %s is no keyword", m.name, c.Supplies[i].Type)
		}
		if stopped := values(m.printer, "printer-state") == "5"; queue.Blocked(c) != stopped {
			t.Errorf("%s: reasons %q, but stopped is %v", m.name, c.Reasons, stopped)
		}
		if slices.ContainsFunc(c.Supplies, func(s *queue.Supply) bool { return s.Level >= 0 }) {
			measured++
		}
	}
	if measured != 41 {
		t.Errorf("%d models tell a level, want 41", measured)
	}
}

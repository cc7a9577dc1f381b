package printer

import (
	"fmt"
	"testing"
	"time"

	"printq/printer/device"
	"printq/queue"
)

func TestQueriesOfANamelessPrinterAreLimited(t *testing.T) {
	const zebra, laser, till = "socket://p.example?status=zpl", "socket://p.example?pjl=on", "socket://p.example?status=escpos"
	silent, off := fmt.Errorf("it %w: %w", device.ErrSilent, device.ErrUsed), device.ErrUnreachable
	const limited, always = "[0s 10s 5m10s]", "every second"

	// queries tries an operation once a second for an hour, and returns when it was allowed.
	now := time.Now()
	queries := func(c *Core, err error) string {
		var times []time.Duration
		for i := range 3600 {
			if now = now.Add(time.Second); !c.pausesQueries(now) {
				times = append(times, time.Duration(i)*time.Second)
				c.noteDetection(now, &Operation{Kind: OpenDevice}, Result{Err: err})
			}
		}
		if len(times) == 3600 {
			return always
		}
		return fmt.Sprint(times)
	}
	for _, c := range []struct {
		name, uri, printerName string
		before, then           error
		want                   string
	}{
		{"replaced Zebra", zebra, "", off, silent, limited},
		{"replaced laser", laser, "", off, silent, limited},
		{"busy", zebra, "", nil, silent, always},
		{"empty, and answers only ~HI", zebra, "", off, device.ErrUsed, always},
		{"empty", zebra, "", off, &device.Trouble{Reason: "media-empty"}, always},
		{"has a name", zebra, "SNMP: ZT410", off, silent, always},
		{"query cannot print", till, "", off, silent, always},
	} {
		core := Core{drive: queue.Drive{URI: c.uri, Given: c.uri, Detection: &queue.Detection{Name: c.printerName}}}
		core.noteDetection(now, &Operation{Kind: OpenDevice}, Result{Err: c.before})
		if got := queries(&core, c.then); got != c.want {
			t.Errorf("%s: queries at %s, want %s", c.name, got, c.want)
		}
	}

	for name, c := range map[string]struct {
		event func(c *Core, d queue.Drive)
		want  string
	}{
		"nothing":      {func(c *Core, d queue.Drive) { c.Change(d) }, "[]"},
		"a job":        {func(c *Core, d queue.Drive) { d.Wanted = true; c.Change(d) }, "[0s]"},
		"adoption":     {func(c *Core, d queue.Drive) { d.Adopt = true; c.Change(d) }, "[0s]"},
		"a new leader": {func(c *Core, d queue.Drive) { d.Detail = errIgnores.Detail; c.Lead(2, d) }, "[0s]"},
		"off and on":   {func(c *Core, _ queue.Drive) { c.noteDetection(now, &Operation{Kind: DetectPrinter}, Result{}) }, limited},
	} {
		core := Core{drive: queue.Drive{URI: zebra, Given: zebra}}
		core.noteDetection(now, &Operation{Kind: OpenDevice}, Result{Err: off})
		queries(&core, silent)
		c.event(&core, core.drive)
		if got := queries(&core, silent); got != c.want {
			t.Errorf("after %s: queries at %s, want %s", name, got, c.want)
		}
	}
}

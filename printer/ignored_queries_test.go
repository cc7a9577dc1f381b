package printer

import (
	"fmt"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/profile"
	"printq/queue"
)

func TestQueriesOfANamelessPrinterAreLimited(t *testing.T) {
	const zebra, laser, till = "socket://p.example?status=zpl", "socket://p.example?pjl=on", "socket://p.example?status=escpos"
	silent, off := fmt.Errorf("it %w: %w", device.ErrSilent, device.ErrUsed), device.ErrUnreachable
	nameless, ownAddress := new(queue.Detection), &queue.Detection{OwnAddress: true}
	const limited, doubling, always = "[0s 10s 5m10s]", "[0s 2s 22s 1m2s 2m22s 5m2s 10m22s 21m2s 42m22s]", "every second"

	// queries tries an operation once a second for an hour, and returns the times at which it was allowed.
	// During a pause it runs an inquiry instead, which finds the printer busy if the function busy returns true.
	now := time.Now()
	never := func(_, _ time.Duration) bool { return false }
	busy := never
	queries := func(c *Core, err error) string {
		var times []time.Duration
		for i := range 3600 {
			if now = now.Add(time.Second); !c.pausesQueries(now) {
				times = append(times, time.Duration(i)*time.Second)
				c.noteDetection(now, &Operation{Kind: OpenDevice}, Result{Err: err})
				continue
			}
			found := profile.Finding{Busy: busy(time.Duration(i)*time.Second, now.Sub(c.detection.ignored.last))}
			c.noteDetection(now, &Operation{Kind: DetectPrinter, inquiry: profile.Inquiry{MayBeBusy: true}}, Result{found: &found})
		}
		if len(times) == 3600 {
			return always
		}
		return fmt.Sprint(times)
	}
	for _, c := range []struct {
		name, uri    string
		detection    *queue.Detection
		before, then error
		want         string
	}{
		{"replaced Zebra", zebra, ownAddress, off, silent, limited},
		{"replaced laser", laser, nameless, off, silent, limited},
		{"of a kind that a person has named", zebra, ownAddress, nil, silent, doubling},
		{"Zebra behind a print server", zebra, nameless, nil, silent, always},
		{"Zebra behind a print server that was off", zebra, nameless, off, silent, always},
		{"laser that may be off behind a print server", laser, nameless, nil, silent, always},
		{"empty, and answers only ~HI", zebra, ownAddress, off, device.ErrUsed, always},
		{"empty", zebra, ownAddress, off, &device.Trouble{Reason: "media-empty"}, always},
		{"has a name", zebra, &queue.Detection{Name: "SNMP: ZT410", OwnAddress: true}, off, silent, always},
		{"query cannot print", till, nameless, off, silent, always},
	} {
		core := Core{drive: queue.Drive{URI: c.uri, Given: c.uri, Detection: c.detection}}
		core.noteDetection(now, &Operation{Kind: OpenDevice}, Result{Err: c.before})
		if got := queries(&core, c.then); got != c.want {
			t.Errorf("%s: queries at %s, want %s", c.name, got, c.want)
		}
	}

	// The options of these printers are detected.
	for _, c := range []struct {
		name, uri string
		before    error
		busy      func(sinceStart, sinceQuery time.Duration) bool
		want      string
	}{
		{"Zebra replaced at once", zebra, nil, never, doubling},
		{"has a key", zebra + "&tls=on", nil, never, always},
		{"never closes", zebra, nil, func(_, _ time.Duration) bool { return true }, "[0s 10s 30s 1m10s 2m30s 5m10s 10m30s 21m10s 42m30s]"},
		{"busy for 100 s", zebra, nil, func(d, _ time.Duration) bool { return d < 100*time.Second }, "[0s 10s 30s 1m10s 1m41s 4m21s 9m41s 20m21s 41m41s]"},
		{"prints each query for 15 s", zebra, nil, func(_, d time.Duration) bool { return d < 15*time.Second }, "[0s 10s 26s 1m6s 2m26s 5m6s 10m26s 21m6s 42m26s]"},
		{"busy for 100 s after it was off", zebra, off, func(d, _ time.Duration) bool { return d < 100*time.Second }, "[0s 10s 1m41s]"},
	} {
		core := Core{drive: queue.Drive{URI: c.uri, Given: "socket://p.example", Detection: ownAddress}}
		core.noteDetection(now, &Operation{Kind: OpenDevice}, Result{Err: c.before})
		busy = c.busy
		if got := queries(&core, silent); got != c.want {
			t.Errorf("%s: queries at %s, want %s", c.name, got, c.want)
		}
	}
	busy = never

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
		core := Core{drive: queue.Drive{URI: zebra, Given: zebra, Detection: ownAddress}}
		core.noteDetection(now, &Operation{Kind: OpenDevice}, Result{Err: off})
		queries(&core, silent)
		c.event(&core, core.drive)
		if got := queries(&core, silent); got != c.want {
			t.Errorf("after %s: queries at %s, want %s", name, got, c.want)
		}
	}
}

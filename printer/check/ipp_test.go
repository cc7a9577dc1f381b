package check

import (
	"context"
	"errors"
	"net"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/ipp"
	"printq/printer/reach"
	"printq/queue/queuepb"
)

const office = "ipp://printer.example/ipp/print"

// withIPP is withOwner for an IPP printer. Its connections are pipes, and its paper is small to save time.
func withIPP(t *testing.T, options emulator.IPPOptions, f func(*testing.T, *owner, *emulator.IPP)) {
	synctest.Test(t, func(t *testing.T) {
		options.PageTime = 4 * time.Second
		options.Describe = func(all goipp.Attributes) goipp.Attributes {
			all = slices.DeleteFunc(all, func(a goipp.Attribute) bool { return a.Name == "media-default" })
			return append(all, goipp.MakeAttribute("media-default", goipp.TagKeyword, goipp.String("iso_a9_37x52mm")),
				goipp.MakeAttribute("printer-firmware-name", goipp.TagName, goipp.String(options.Name)))
		}
		p, w := emulator.NewIPP(options), &wire{waiting: make(chan net.Conn, 4), closed: make(chan struct{})}
		go p.Serve(w)
		defer p.Close()
		d, err := ipp.Open(office, reach.Unlimited().At("test", func(context.Context, reach.Ports, string, time.Duration) (net.Conn, error) {
			here, there := net.Pipe()
			w.waiting <- there
			return here, nil
		}))
		if err != nil {
			t.Fatal(err)
		}
		defer d.Release()
		o := &owner{engine: p, instead: map[string]func(context.Context) (string, error){}}
		o.options.PageTime, o.printer = options.PageTime, Printer{URI: office, IPP: d, Holds: t.Context().Err}
		if options.Formats != nil {
			state, _ := d.Open(t.Context(), device.Opening{})
			o.learnToRead(t, state.Drawing)
		}
		f(t, o, p)
	})
}

func TestIPP(t *testing.T) {
	type options = emulator.IPPOptions
	for _, c := range []struct {
		name                     string
		printer                  options
		question, answer         string
		promise, query, findings string
	}{
		{name: "good", promise: "whole-job"},
		{name: "raster only", printer: options{Formats: []string{document.PWG}}, promise: "whole-job"},
		{name: "one job at a time", printer: options{MaxJobs: 1}, promise: "whole-job"},
		{name: "another tray is empty", printer: options{EmptyTray: true}, promise: "whole-job"},
		{name: "only warns", printer: options{OnlyWarns: true}, promise: "whole-job", findings: "paper:note"},
		{name: "print server", printer: options{Name: "PAPPL"}, promise: "whole-job", findings: "confirmation:note"},
		{name: "no Create-Job", printer: options{NoCreateJob: true}, promise: "sent", findings: "confirmation:note"},
		{name: "no history", printer: options{History: -1}, promise: "sent", query: "?class=blind", findings: "confirmation:bad"},
		{name: "rejects rasters", printer: options{Unreadable: []string{document.PWG}}, promise: "whole-job", findings: "rendered:bad"},
		{name: "completes early", question: askSoFar, answer: "none", promise: "sent", query: "?class=blind", findings: "run-out:bad"},
		{name: "reorders", question: askInOrder, answer: "no", promise: "whole-job", query: "?jobs=1", findings: "order:bad"},
		{name: "paper skipped", question: askPaperOut, answer: "skip", findings: "paper:unknown without-paper:unknown"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.name != "good" {
				testsize.NeedFull(t, "the variants take more than a second together")
			}
			withIPP(t, c.printer, func(t *testing.T, o *owner, _ *emulator.IPP) {
				o.says(c.question, c.answer)
				began := time.Now()
				record, err := o.run(t)
				if err != nil || time.Since(began) > 5*time.Minute {
					t.Fatalf("got %v after %v\n%s", err, time.Since(began), &o.heard)
				}
				file := written(t, record)
				v := Judge(mustRead(t, file))
				if v.Promise != c.promise || mustOpenFor(t, record, v) != office+c.query || notGood(v) != c.findings {
					t.Errorf("got %s, %s\n%s\n%s", v.URI(office), notGood(v), shown(v), file)
				}
				if c.name == "good" && *rewrite {
					golden(t, "testdata/emulator-ipp.json", file)
				}
			})
		})
	}
}

// The printer has several jobs when its paper runs out. A check that is stopped then cancels them.
func TestIPPStopped(t *testing.T) {
	withIPP(t, emulator.IPPOptions{}, func(t *testing.T, o *owner, p *emulator.IPP) {
		o.says(askSoFar, "stop")
		o.printer.Finished = func(*queuepb.CheckResult) { t.Error("a check that was stopped has a result") }
		if _, err := o.run(t); !errors.Is(err, errStopped) || len(p.Jobs()) != 8 {
			t.Fatalf("got %v with %d jobs", err, len(p.Jobs()))
		}
		before := len(p.Pages())
		p.PaperIn()
		if time.Sleep(time.Minute); len(p.Pages()) != before {
			t.Errorf("%d sheets came out after the check", len(p.Pages())-before)
		}
	})
}

func TestIPPSendsNothingWithoutTheDevice(t *testing.T) {
	withIPP(t, emulator.IPPOptions{}, func(t *testing.T, o *owner, p *emulator.IPP) {
		lost := errors.New("another member leads")
		o.printer.Holds = func() error { return lost }
		if _, err := o.run(t); !errors.Is(err, lost) || len(p.Jobs()) > 0 {
			t.Errorf("got %v with %d jobs", err, len(p.Jobs()))
		}
	})
}

// An agent keeps no record of the jobs of an IPP printer, so the promise is the same at a site.
func TestIPPPromiseAtASite(t *testing.T) {
	file, err := os.Open("testdata/emulator-ipp.json")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	record, err := Read(file)
	want := Judge(record).Promise
	if record.AtSite = true; err != nil || Judge(record).Promise != want {
		t.Errorf("got %q and %v, want %q", Judge(record).Promise, err, want)
	}
}

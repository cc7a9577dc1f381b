package check

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/integration/emulator"
)

var rewrite = flag.Bool("rewrite", false, "write the files in testdata anew")

const (
	laser   = "socket://printer.example?speaks=pcl"
	zebra   = "socket://printer.example?speaks=zpl"
	epson   = "socket://printer.example?speaks=escpos"
	tsc     = "socket://printer.example?speaks=tspl"
	address = "socket://printer.example"
)

type options = emulator.Options

// goodPrinters has the printer of each URI that does all that its manual says.
var goodPrinters = map[string]options{
	laser: {ID: "HP LaserJet 4250", PageTime: 4 * time.Second, Copying: emulator.EndsAfterLastCopy}, zebra: emulator.ZebraZT410, epson: emulator.EpsonTMT88V, tsc: emulator.TSCTE210,
}

// A variant is a printer or an owner that differs from the good one.
type variant struct {
	name, uri string
	printer   func(*options)
	owner     func(*owner)
	// promise and query are the verdict. findings are those that are not good.
	promise, query, findings string
	// kept says that the record is in testdata.
	kept bool
}

func skips(ids ...string) func(*owner) {
	return func(o *owner) {
		for _, id := range ids {
			o.says(id, "skip")
		}
	}
}

// namedEpson changes a printer that names its maker and its model.
func namedEpson(change func(*options)) func(*options) {
	return func(o *options) {
		*o = emulator.EuropeanEpson
		change(o)
	}
}

const (
	counting = "speaks=zpl&status=zpl&count=on"
	watching = "speaks=zpl&status=zpl"
	oneWay   = "speaks=pcl&pjl=oneway"
)

var variants = []variant{
	{name: "pjl", uri: laser, promise: "counted", query: "speaks=pcl", kept: true},
	{name: "pjl-refuses-second", uri: laser, printer: func(o *options) { o.RefusesSecond = true }, promise: "counted", query: "speaks=pcl"},
	{name: "pjl-postscript", uri: address + "?speaks=ps", printer: func(o *options) {
		o.Languages = []string{"POSTSCRIPT"}
		o.Pages = func(doc []byte) [][]byte {
			pages := bytes.Split(doc, []byte("showpage"))
			return pages[:len(pages)-1]
		}
	}, promise: "counted", query: "speaks=ps", findings: "copies:note"},
	{name: "pjl-no-page-reports", uri: laser, printer: func(o *options) { o.NoStatus = true }, promise: "counted", query: "speaks=pcl", findings: "confirmation:note"},
	{name: "pjl-lags", uri: laser, printer: func(o *options) { o.CounterLag = 6 * time.Second }, promise: "counted", query: "speaks=pcl", findings: "lag:note"},
	{name: "pjl-lags-long", uri: laser, printer: func(o *options) { o.CounterLag = 25 * time.Second }, promise: "sent", query: oneWay, findings: "lag:bad"},
	{name: "pjl-forgets", uri: laser, printer: func(o *options) { o.SavesEvery = 10 }, promise: "counted", query: "speaks=pcl", findings: "power:note", kept: true},
	{name: "pjl-counts-sheets", uri: laser, printer: func(o *options) { o.Duplex, o.CountsSheets, o.NoStatus = true, true, true }, promise: "counted", query: "speaks=pcl", findings: "confirmation:note double:note"},
	{name: "pjl-no-counter", uri: laser, printer: func(o *options) { o.NoPageCount = true }, promise: "watched", query: "speaks=pcl", findings: "counter:bad"},
	{name: "pjl-two-connections", uri: laser, printer: func(o *options) { o.ServesTwo = true }, promise: "sent", query: oneWay, findings: "connections:bad"},
	{name: "pjl-mute", uri: laser, printer: func(o *options) { o.PJL = emulator.PJLMute }, promise: "sent", query: oneWay, findings: "queries:bad"},
	{name: "pjl-printed", uri: laser, printer: func(o *options) { o.PJL = emulator.PJLPrinted }, promise: "sent", query: "speaks=pcl&pjl=off", findings: "queries:bad"},
	{name: "pjl-no-snmp", uri: laser, owner: func(o *owner) { o.printer.Uptime = nil }, promise: "counted", query: "speaks=pcl", findings: "restart:note"},
	{name: "pjl-print-server", uri: laser, owner: func(o *owner) {
		o.printer.Uptime = func(context.Context) time.Duration { return 24 * time.Hour }
	}, promise: "counted", query: "speaks=pcl&snmp=off", findings: "restart:note"},
	{name: "pjl-reports-early", uri: laser, owner: func(o *owner) { // the sheet is still on its way
		o.instead[askOut] = func(context.Context) (string, error) { time.Sleep(10 * time.Second); return "", nil }
	}, promise: "sent", query: oneWay, findings: "timing:bad"},
	{name: "pjl-hasty-owner", uri: laser, owner: func(o *owner) { o.says(askOut, "") }, query: "speaks=pcl", findings: "timing:unknown lag:unknown"},
	{name: "pjl-other-tray", uri: laser, owner: func(o *owner) { o.says(askPaperOut, "") }, query: "speaks=pcl", findings: "paper:unknown without-paper:unknown"},
	{name: "pjl-plug-skipped", uri: laser, owner: skips(askUnplug), query: "speaks=pcl", findings: "power:unknown restart:unknown"},
	{name: "pjl-reports-one-copy", uri: laser, printer: func(o *options) { o.Copying = emulator.EndsAfterFirstCopy }, promise: "counted", query: "speaks=pcl", findings: "copies:note"},
	{name: "pjl-makes-one-copy", uri: laser, printer: func(o *options) { o.Copying = emulator.OneCopy }, promise: "counted", query: "speaks=pcl", findings: "copies:note"},
	{name: "pjl-early-at-the-end-of-paper", uri: laser, owner: func(o *owner) { o.says(askSoFar, "none") }, promise: "sent", query: oneWay, findings: "run-out:bad"},
	{name: "pjl-paper-lasts", uri: laser, owner: func(o *owner) { o.says(askRunOut, "") }, promise: "counted", query: "speaks=pcl", findings: "run-out:unknown"},
	{name: "pjl-garbles-images", uri: laser, owner: func(o *owner) { o.says(askIntact, "no") }, promise: "counted", query: "speaks=pcl", findings: "rendered:bad"},

	{name: "zpl", uri: zebra, promise: "counted", query: counting, findings: "repeat:note", kept: true},
	{name: "zpl-lags", uri: zebra, printer: func(o *options) { o.CounterLag = 3 * time.Second }, promise: "counted", query: counting, findings: "lag:note repeat:note"},
	{name: "zpl-lags-long", uri: zebra, printer: func(o *options) { o.CounterLag = 6 * time.Second }, promise: "watched", query: watching, findings: "lag:bad repeat:note"},
	{name: "zpl-forgets", uri: zebra, printer: func(o *options) { o.SavesEvery = 10 }, promise: "counted", query: counting, findings: "power:note repeat:note"},
	{name: "zpl-forgets-at-ten", uri: zebra, printer: func(o *options) { o.SavesEvery, o.Thermal.Count = 10, 8 }, promise: "counted", query: counting, findings: "power:note repeat:note"},
	{name: "zpl-counts-feeds", uri: zebra, printer: func(o *options) { o.Thermal.CountsFeeds = true }, promise: "watched", query: watching, findings: "feed:bad repeat:note", kept: true},
	{name: "zpl-counts-batches", uri: zebra, printer: func(o *options) { o.Thermal.CountsBatches = true }, promise: "counted", query: counting, findings: "double:note repeat:note"},
	{name: "zpl-counts-spoiled", uri: zebra, printer: func(o *options) { o.Thermal.CountsSpoiled = true }, promise: "counted", query: counting, findings: "counter:note repeat:note"},
	{name: "zpl-counts-at-start", uri: zebra, printer: func(o *options) { o.Thermal.CountsAtStart = true }, promise: "counted", query: counting, findings: "counter:note lag:note repeat:note"},
	{name: "zpl-no-counter", uri: zebra, printer: func(o *options) { o.Thermal.NoCount = true }, promise: "watched", query: watching, findings: "counter:bad repeat:note"},
	{name: "zpl-old", uri: zebra, printer: func(o *options) { o.Thermal.Old, o.NoErrorStatus = true, true }, promise: "sent", query: watching, findings: "paper:note cover:note counter:bad repeat:note"},
	{name: "zpl-prints-getvar", uri: zebra, printer: func(o *options) { o.Thermal.PrintsQueries = true }, promise: "watched", query: watching, findings: "queries:note counter:bad repeat:note"},
	{name: "zpl-uptime-only", uri: zebra, printer: func(o *options) { o.Thermal.NoUserVars = true }, promise: "counted", query: counting, findings: "repeat:note"},
	{name: "zpl-no-restart-sign", uri: zebra, printer: func(o *options) { o.Thermal.NoUserVars, o.Thermal.NoUptime = true, true }, promise: "counted", query: counting, findings: "restart:note repeat:note"},
	{name: "zpl-two-connections", uri: zebra, printer: func(o *options) { o.ServesTwo = true }, promise: "counted", query: counting, findings: "repeat:note connections:note"},
	{name: "zpl-feed-skipped", uri: zebra, owner: skips(askFeed), promise: "watched", query: watching, findings: "feed:unknown repeat:note"},
	{name: "zpl-plug-skipped", uri: zebra, owner: skips(askUnplug), promise: "watched", query: watching, findings: "power:unknown restart:unknown repeat:note"},
	{name: "zpl-plug-not-pulled", uri: zebra, owner: func(o *owner) { o.says(askUnplug, "", "", "", "", "") }, promise: "watched", query: watching, findings: "power:unknown restart:unknown repeat:note"},
	{name: "zpl-covers-skipped", uri: zebra, owner: skips(askOpen, askInterrupt), promise: "counted", query: counting, findings: "cover:unknown with-cover-open:unknown repeat:unknown"},

	{name: "escpos", uri: epson, promise: "confirmed", query: "speaks=escpos&status=escpos", kept: true},
	{name: "escpos-counts", uri: epson, printer: namedEpson(func(*options) {}), promise: "confirmed", query: "speaks=escpos&status=escpos&count=on", kept: true},
	{name: "escpos-counts-twice", uri: epson, printer: namedEpson(func(o *options) { o.Thermal.CountsTwice = true }), promise: "confirmed", query: "speaks=escpos&status=escpos", findings: "counter:note"},
	{name: "escpos-counts-nothing", uri: epson, printer: namedEpson(func(o *options) { o.Thermal.CountsNothing = true }), promise: "confirmed", query: "speaks=escpos&status=escpos", findings: "counter:note"},
	{name: "escpos-counts-per-connection", uri: epson, printer: namedEpson(func(o *options) { o.Thermal.CountsPerConnection = true }), promise: "confirmed", query: "speaks=escpos&status=escpos", findings: "counter:note"},
	{name: "escpos-no-counter", uri: epson, printer: namedEpson(func(o *options) { o.Thermal.NoCount = true }), promise: "confirmed", query: "speaks=escpos&status=escpos"},
	{name: "escpos-owner-counts", uri: epson, owner: func(o *owner) { o.printer.URI += "&status=escpos&count=on" }, promise: "confirmed", query: "speaks=escpos&status=escpos&count=on"},
	{name: "escpos-early", uri: epson, printer: func(o *options) { o.Thermal.ConfirmsEarly = true }, promise: "watched", query: "speaks=escpos&status=escpos&confirm=off", findings: "without-paper:bad with-cover-open:bad run-out:bad", kept: true},
	{name: "escpos-old", uri: epson, printer: func(o *options) { o.Thermal.Old = true }, promise: "watched", query: "speaks=escpos&status=escpos&confirm=off", findings: "confirmation:bad"},
	{name: "escpos-prints-receipt-query", uri: epson, printer: func(o *options) { o.Thermal.PrintsQueries = true }, promise: "watched", query: "speaks=escpos&status=escpos&confirm=off", findings: "queries:note confirmation:bad"},
	{name: "escpos-prints-all-queries", uri: epson, printer: func(o *options) { o.Thermal.PrintsQueries, o.NoStatus = true, true }, promise: "sent", query: "speaks=escpos", findings: "queries:bad", kept: true},
	{name: "escpos-paper-skipped", uri: epson, owner: skips(askPaperOut), promise: "sent", query: "speaks=escpos&status=escpos&confirm=off", findings: "paper:unknown without-paper:unknown"},
	{name: "escpos-stray-twice", uri: epson, owner: func(o *owner) { o.says(askStray, "yes", "yes") }, promise: "sent", query: "speaks=escpos", findings: "queries:bad"},
	{name: "escpos-jobs-skipped", uri: epson, owner: skips(askDrawer, askRunOut, askRendered), promise: "confirmed", query: "speaks=escpos&status=escpos", findings: "drawer:unknown run-out:unknown rendered:unknown"},

	{name: "tspl", uri: tsc, promise: "watched", query: "speaks=tspl&status=tspl", findings: "confirmation:note", kept: true},
	{name: "tspl-old", uri: tsc, printer: func(o *options) { o.Thermal.Old = true }, promise: "sent", query: "speaks=tspl", findings: "queries:bad"},
	{name: "tspl-prints-queries", uri: tsc, printer: func(o *options) { o.Thermal.PrintsQueries = true }, promise: "sent", query: "speaks=tspl", findings: "queries:bad"},
}

func notGood(v Verdict) string {
	var found []string
	for _, f := range v.Findings {
		if f.Result != good {
			found = append(found, f.Topic+":"+f.Result)
		}
	}
	return strings.Join(found, " ")
}

// TestVariants checks that each variant is told from the good printer, in about five minutes and twenty sheets.
func TestVariants(t *testing.T) {
	for _, v := range variants {
		t.Run(v.name, func(t *testing.T) {
			printer := goodPrinters[v.uri]
			if v.printer != nil {
				v.printer(&printer)
			}
			withOwner(t, printer, v.uri, func(t *testing.T, o *owner) {
				if v.owner != nil {
					v.owner(o)
				}
				began := time.Now()
				record, err := o.run(t)
				if err != nil {
					t.Fatal(err)
				}
				file := written(t, record)
				verdict := Judge(mustRead(t, file))
				uri := verdict.URI(v.uri)
				if got := notGood(verdict); verdict.Promise != v.promise || uri != address+"?"+v.query || got != v.findings {
					t.Errorf("got %q, %s, %q\nwant %q, %s, %q\n%s\n%s", verdict.Promise, uri, got, v.promise, v.query, v.findings, shown(verdict), file)
				}
				mustOpen(t, uri)
				limit := 6*time.Minute + 2*printer.CounterLag // the steps copies and run-out also wait for the counter
				if took, sheets := time.Since(began), len(o.p.Pages()); took > limit || sheets > 20 {
					t.Errorf("the check took %v and %d sheets", took, sheets)
				}
				if v.kept && *rewrite {
					golden(t, filepath.Join("testdata", "emulator-"+v.name+".json"), file)
				}
				if v.name == "zpl" {
					golden(t, filepath.Join("testdata", "conversation.txt"), o.heard.String())
				}
			})
		})
	}
}

func golden(t *testing.T, path, got string) {
	t.Helper()
	if *rewrite {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(path); err != nil || string(want) != got {
		t.Errorf("%s differs (%v): run this test with -rewrite, and read the difference. Got:\n%s", path, err, got)
	}
}

func TestUnknownLanguage(t *testing.T) {
	withOwner(t, emulator.EpsonTMT88V, address, func(t *testing.T, o *owner) {
		dial := o.printer.Dial
		o.printer.Dial = func(ctx context.Context) (io.ReadWriteCloser, error) {
			if heard := o.heard.String(); !strings.Contains(heard, "What kind of printer") || !strings.Contains(heard, "stray text") {
				t.Errorf("connected before the question and the warning:\n%s", heard)
			}
			return dial(ctx)
		}
		o.says(askLanguage, "", "receipt", " ESC/POS\r")
		record, err := o.run(t)
		if got := Judge(record).URI(address); err != nil || got != address+"?status=escpos" {
			t.Errorf("got %s, %v", got, err)
		}
	})
}

func TestWrongLanguage(t *testing.T) {
	withOwner(t, emulator.ZebraZT410, tsc, func(t *testing.T, o *owner) {
		record, err := o.run(t)
		if v := Judge(record); err != nil || v.Promise != "" || v.URI(tsc) != tsc || !strings.Contains(v.Sentence, "another language") {
			t.Errorf("got %+v, %v", v, err)
		}
	})
}

func TestFileIsOpenedOnceAtATime(t *testing.T) {
	const uri = "file:/dev/usb/lp0?status=zpl&window=4"
	withOwner(t, emulator.ZebraZT410, uri, func(t *testing.T, o *owner) {
		dial := o.printer.Dial
		o.printer.Dial = func(ctx context.Context) (io.ReadWriteCloser, error) {
			if o.open > 0 {
				t.Error("the file is opened twice")
			}
			return dial(ctx)
		}
		record, err := o.run(t)
		if got := Judge(record).URI(uri); err != nil || got != "file:/dev/usb/lp0?status=zpl&count=on" {
			t.Errorf("got %s, %v", got, err)
		}
	})
}

// refusing lets Dial fail while the printer is off.
func refusing(o *owner) {
	dial := o.printer.Dial
	o.printer.Dial = func(ctx context.Context) (io.ReadWriteCloser, error) {
		if !o.turnedOn.Load() {
			return nil, errors.New("dial tcp 192.0.2.7:9100: connection refused")
		}
		return dial(ctx)
	}
}

// TestRecovers has mishaps after which the check goes on.
func TestRecovers(t *testing.T) {
	for name, c := range map[string]struct {
		mishap func(*owner)
		says   string
	}{
		"off at the start":      {refusing, "connection refused"},
		"no paper at the start": {func(o *owner) { o.p.PaperOut() }, "The printer says that it is out of labels."},
		"impossible number":     {func(o *owner) { o.says(askSeen, "7", "", "one") }, "Number 7 was not sent"},
		"no such choice":        {func(o *owner) { o.says(askStray, "perhaps") }, "not one of the answers (yes or no)"},
		"wrong plug":            {func(o *owner) { o.says(askUnplug, "") }, "The printer still answers"},
		"not plugged in":        {func(o *owner) { o.says(askPlugIn, "") }, "does not answer yet"},
		"connection reset": {func(o *owner) {
			o.instead[askTimed] = func(context.Context) (string, error) {
				synctest.Wait() // until the printer has read the label, or the reset would sometimes lose it
				o.p.Reset()
				return "", nil
			}
		}, "is timed"},
	} {
		t.Run(name, func(t *testing.T) {
			withOwner(t, emulator.ZebraZT410, zebra, func(t *testing.T, o *owner) {
				c.mishap(o)
				record, err := o.run(t)
				if v := Judge(record); err != nil || v.Promise != "counted" || !strings.Contains(o.heard.String(), c.says) {
					t.Errorf("got %v\n%s\n%s", err, shown(v), &o.heard)
				}
			})
		})
	}
}

func TestPlugIsNeverPulled(t *testing.T) {
	withOwner(t, emulator.ZebraZT410, zebra, func(t *testing.T, o *owner) {
		o.says(askUnplug, slices.Repeat([]string{""}, maxTries)...)
		if _, err := o.run(t); err != nil || !strings.Contains(o.heard.String(), "so this step is left out") {
			t.Errorf("got %v\n%s", err, &o.heard)
		}
	})
}

// TestEnds has mishaps that end the check, in time and with a record that promises nothing.
func TestEnds(t *testing.T) {
	again := slices.Repeat([]string{""}, maxTries)
	for name, c := range map[string]struct {
		mishap func(*owner)
		err    string
	}{
		"stays off":        {func(o *owner) { refusing(o); o.says(askTurnOn, again...) }, "cannot be reached"},
		"stays empty":      {func(o *owner) { o.p.PaperOut(); o.says(askAttend, again...) }, "out of labels, so nothing was printed"},
		"never comes back": {func(o *owner) { o.says(askPlugIn, ""); o.says(askTurnOn, "") }, "has not come back"},
		"nonsense":         {func(o *owner) { o.says(askSeen, again...) }, "none of 5 answers"},
		"loses its power": {func(o *owner) {
			o.instead[askTimed] = func(context.Context) (string, error) { o.p.PowerOff(); time.Sleep(time.Second); return "", nil }
		}, "no longer"},
		"walks away": {func(o *owner) {
			o.instead[askStart] = func(ctx context.Context) (string, error) { <-ctx.Done(); return "", ctx.Err() }
		}, "nobody has answered for 10 minutes"},
		"hangs up": {func(o *owner) {
			o.instead[askFeed] = func(context.Context) (string, error) { return "", io.ErrUnexpectedEOF }
		}, "unexpected EOF"},
	} {
		t.Run(name, func(t *testing.T) {
			withOwner(t, emulator.ZebraZT410, zebra, func(t *testing.T, o *owner) {
				c.mishap(o)
				began := time.Now()
				record, err := o.run(t)
				if err == nil || !strings.Contains(err.Error(), c.err) || time.Since(began) > 11*time.Minute {
					t.Errorf("got %v after %v", err, time.Since(began))
				}
				if v := Judge(mustRead(t, written(t, record))); v.Promise != "" || v.URI(zebra) != zebra {
					t.Errorf("got %+v", v)
				}
			})
		})
	}
}

// TestStopAnywhere cancels the check at each question. The printer then has only whole jobs, and prints the next one alone.
func TestStopAnywhere(t *testing.T) {
	for _, uri := range slices.Sorted(maps.Keys(goodPrinters)) {
		for _, id := range []string{askStart, askSeen, askOut, askCameOut, askClose} {
			if uri == tsc && id == askOut {
				continue
			}
			withOwner(t, goodPrinters[uri], uri, func(t *testing.T, o *owner) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				o.instead[id] = func(context.Context) (string, error) { cancel(); return "", ctx.Err() }
				if _, err := Run(ctx, o.printer, o); !errors.Is(err, context.Canceled) {
					t.Errorf("%s, %s: got %v", uri, id, err)
				}
				if warned := strings.Contains(o.heard.String(), "may still come out"); warned == (id == askStart) {
					t.Errorf("%s, %s: warned of a sheet: %v", uri, id, warned)
				}
				o.p.PaperIn()
				o.p.CloseCover()
				time.Sleep(time.Minute)
				o.read = len(o.p.Pages())
				delete(o.instead, id)
				o.says(askStray, "stop")
				record, err := o.run(t)
				if seen := record.step(stepFirst).seen(); !errors.Is(err, errStopped) || !slices.Equal(seen, []int{1}) || slices.ContainsFunc(o.p.Pages(), isStray) {
					t.Errorf("%s, %s: the next job printed %v: %v", uri, id, seen, err)
				}
			})
		}
	}
}

// TestChangesNoSetting looks for the commands of each language that outlive a job, and for GS g at a printer that has not named its maker.
func TestChangesNoSetting(t *testing.T) {
	for uri, printer := range goodPrinters {
		var received bytes.Buffer
		printer.Received = &received
		withOwner(t, printer, uri, func(t *testing.T, o *owner) {
			if _, err := o.run(t); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
		})
		sent := strings.ReplaceAll(received.String(), `setvar "device.user_vars.create"`, "")
		sent = strings.ReplaceAll(sent, `setvar "device.user_vars.printq_due" "0"`, "") // printq's own, and volatile
		if rest, clears := strings.CutPrefix(sent[max(0, strings.Index(sent, "^XA")):], "^XA^MCY^XZ"); clears {
			sent = strings.Replace(sent, "^MCY", "", 1)
		} else if strings.HasPrefix(rest, "^XA") {
			t.Errorf("%s prints its first label on another job's background", uri)
		}
		for _, command := range []string{"DEFAULT", "INITIALIZE", "setvar", "^J", "~J", "^M", "^L", "^PW", "^PR", "~RO", "SIZE", "GAP", "\nSET ", "\x1d(E", "\x1dg"} {
			if strings.Contains(sent, command) {
				t.Errorf("%s got %q", uri, command)
			}
		}
		for on, off := range map[string]string{"USTATUS PAGE": "USTATUSOFF", "\x1da\x0e": "\x1da\x00"} {
			if strings.LastIndex(sent, on) > strings.LastIndex(sent, off) {
				t.Errorf("%s got no %q at the end", uri, off)
			}
		}
	}
}

func TestRecordKeepsSecrets(t *testing.T) {
	const uri = "socket://ward3.example:9100?speaks=pcl"
	printer := options{
		ID: "HP LaserJet M404dn SN CNB1K23456 192.0.2.7 ward3", Noise: "@PJL USTATUS JOB\r\nEND\r\nNAME=\"Smith biopsy\"\r\n\f",
		Configuration: []string{`SERIAL NUMBER="CNB1K23456"`, `IP=192.0.2.7`},
	}
	withOwner(t, printer, uri, func(t *testing.T, o *owner) {
		refusing(o)
		o.p.Show(emulator.Status{Code: 10001, Display: "Ready 192.0.2.7", Online: true})
		o.says(askStray, "ask Smith")
		record, err := o.run(t)
		file := written(t, record)
		if err != nil || record.Model != "HP LaserJet M404dn" {
			t.Errorf("got %v:\n%s", err, file)
		}
		for _, secret := range []string{"cnb", "192.0", "ward3", "example", "smith"} {
			if strings.Contains(strings.ToLower(file), secret) {
				t.Errorf("the record has %q:\n%s", secret, file)
			}
		}
	})
}

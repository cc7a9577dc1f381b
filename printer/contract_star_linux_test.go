package printer

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/language"
	"printq/printer/stream"
	"printq/queue/queuepb"
)

// The image of each receipt has its number as its first bytes.
var starPrinters = []defaultPrinter{
	{
		name: "raster", uri: stationSocket + "status=star&dpi=203", model: emulator.StarTSP143, oneSheet: true,
		format: language.Star, sheet: "\x1b*rAb\x48\x00sheet%-67d\x1b*rB",
	},
	{
		name: "starprnt", uri: stationSocket + "status=star&speaks=starprnt&dpi=203", model: emulator.StarMCPrint3, oneSheet: true,
		format: language.StarPRNT, sheet: "\x1b@\x1b\x1dS\x01\x48\x00\x01\x00\x00sheet%-67d\x1bd3",
	},
}

// A starRoute leads to one of the starPrinters.
type starRoute struct {
	*route
	star defaultPrinter
}

func atStars(t *testing.T, name string, printers []defaultPrinter, scenario func(starRoute)) {
	for i, p := range printers {
		for j, way := range []string{direct, behindHead, atShop} {
			t.Run(name+"/"+p.name+"/"+way, func(t *testing.T) {
				testsize.Sample(t, name, 3*i+j, 3*len(printers))
				plugIn := func(l *fakeLog, _ bool) (*zebraRig, *stream.Device) { return l.plugInAt(p.uri, p.model) }
				onURI(t, way, p.uri, plugIn, func(x *route) { scenario(starRoute{x, p}) })
			})
		}
	}
}

func (x starRoute) receipt(n int) string { return fmt.Sprintf(x.star.sheet, n) }

func (x starRoute) send(documents ...string) {
	for _, d := range documents {
		x.submitDocument(&queuepb.Submit{Printer: "p", Format: x.star.format, Units: 1, Copies: 1}, d)
	}
}

func (x starRoute) wantDoubt() {
	if time.Sleep(3 * time.Minute); x.firstJob().InDoubt == nil {
		x.t.Fatalf("the job is %s, want a doubt", x.shown())
	}
}

func (x starRoute) wantConfirmations(confirms bool, warnings int) {
	x.t.Helper()
	d, n := x.drive(), strings.Count(x.warned.String(), `msg="receipts are not confirmed"`)
	if d.Confirms != confirms || strings.Contains(d.About, "has never answered") == confirms || n != warnings {
		x.t.Errorf("%d warnings, confirms: %t, %s; want %d and %t", n, d.Confirms, d.About, warnings, confirms)
	}
}

func TestContractStar(t *testing.T) {
	t.Parallel()
	const stopped = "stopped, ALARM printer-stopped "
	for name, scenario := range map[string]func(starRoute){
		"speed": func(x starRoute) {
			for n := range 30 {
				x.send(x.receipt(n + 1))
			}
			x.shows("confirmed")
			x.wantSheets(30, 0)
			x.wantNeverStopped()
			if p := x.zebra.Pages(); p[29].Time.Sub(p[0].Time) > 29*time.Second*10/9 {
				x.t.Errorf("29 receipts of a second took %v", p[29].Time.Sub(p[0].Time))
			}
		},
		"cover open": func(x starRoute) {
			x.zebra.OpenCover()
			x.send(x.receipt(1))
			x.shows(stopped + "cover-open")
			x.zebra.CloseCover()
			x.shows("confirmed")
			x.wantSheets(1, 0)
		},
		"roll ends": func(x starRoute) {
			x.zebra.LoadRoll(1)
			x.send(x.receipt(1), x.receipt(2)+"\a")
			time.Sleep(5 * time.Minute)
			x.shows("confirmed, " + stopped + "media-empty")
			x.zebra.PaperIn()
			x.shows("confirmed")
			x.wantSheets(2, 0)
		},
		"pool": func(x starRoute) {
			x.zebra.PaperOut()
			x.send(x.receipt(1))
			x.addStandby()
			x.shows("confirmed")
			x.wantSheets(0, 1)
		},
		"answer is lost": func(x starRoute) {
			x.zebra.DuringPage(1, x.zebra.LoseAnswer)
			x.send(x.receipt(1))
			x.wantDoubt()
			x.wantSheets(1, 0)
		},
		"restart during a receipt": func(x starRoute) {
			x.zebra.DuringPage(1, x.zebra.RestartCounter)
			x.send(x.receipt(1))
			x.wantDoubt()
			x.wantSheets(1, 0)
		},
		"document is discarded": func(x starRoute) {
			x.zebra.LoadRoll(0)
			x.send("\x1b\x1d\x03\x03\x00\x00" + x.receipt(1) + "\x1b\x1d\x03\x04\x00\x00")
			time.AfterFunc(10*time.Second, x.zebra.PaperIn)
			x.wantDoubt()
			x.wantSheets(0, 0)
		},
		"discarded document lacks its end": func(x starRoute) {
			x.zebra.LoadRoll(0)
			x.send("\x1b\x1d\x03\x03\x00\x00" + x.receipt(1))
			time.AfterFunc(10*time.Second, x.zebra.PaperIn)
			x.wantDoubt()
			x.cancelJob(false)
			x.send(x.receipt(1))
			time.Sleep(time.Minute)
			x.wantSheets(1, 0)
		},
		"document uses the counter": func(x starRoute) {
			x.send("\x1b\x1d\x03\x02\x00\x00"+x.receipt(1)+"\x1b\x1d\x03\x01\x00\x00", x.receipt(2))
			x.shows("confirmed")
		},
		"document ends in an image": func(x starRoute) {
			x.send(x.receipt(1)[:30], x.receipt(2))
			x.shows("sent, confirmed")
			x.wantSheets(2, 0)
		},
		"nothing prints": func(x starRoute) {
			x.send("\a")
			x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.OctetStream, Units: 1, Copies: 1}, "\x1b@tea\n\x1dVB\x00")
			x.shows("sent")
		},
	} {
		atStars(t, name, starPrinters, scenario)
	}
	atStars(t, "text is ignored", starPrinters[:1], func(x starRoute) {
		x.send("\x1b@tea\n\x1bd3")
		x.shows("sent")
	})
	atStars(t, "ESCPOS is cut off", starPrinters[1:], func(x starRoute) {
		for _, d := range []string{"\x1b@\x1d!\x11tea\n", "\x1b@\x1b!\x10tea\n\x1dVB\x00"} {
			x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.OctetStream, Units: 1, Copies: 1}, d)
		}
		x.shows("sent")
		for _, page := range x.zebra.Pages() {
			if !bytes.HasSuffix(page.Data, []byte(emulator.StarCut)) {
				x.t.Errorf("%q is not cut off", page.Data)
			}
		}
	})
	old := starPrinters[0]
	old.model.Thermal.Old = true
	atStars(t, "query is ignored", []defaultPrinter{old}, func(x starRoute) {
		x.send(x.receipt(1), x.receipt(2))
		x.shows("sent")
		x.lead()
		time.Sleep(2 * time.Hour)
		begun := time.Now()
		x.send(x.receipt(3))
		x.shows("sent")
		x.wantSheets(3, 0)
		x.wantNeverStopped()
		x.wantConfirmations(false, 1)
		if p := x.zebra.Pages(); len(p) == 3 && p[2].Time.Sub(begun) > 2*time.Second {
			x.t.Errorf("the last receipt took %v", p[2].Time.Sub(begun))
		}
	})
	// The printer tells its state, but answers nothing else for a while.
	busy := func(x starRoute, d time.Duration) {
		x.zebra.MuteCounter(true)
		time.AfterFunc(d, func() { x.zebra.MuteCounter(false) })
	}
	atStars(t, "busy later", starPrinters, func(x starRoute) {
		x.send(x.receipt(1))
		x.shows("confirmed")
		x.lead()
		busy(x, 5*time.Minute)
		x.send(x.receipt(2))
		time.Sleep(6 * time.Minute)
		x.shows("confirmed")
		x.wantConfirmations(true, 0)
	})
	atStars(t, "slow at first", starPrinters, func(x starRoute) {
		busy(x, 8*time.Second)
		x.send(x.receipt(1))
		x.shows("confirmed")
		x.wantConfirmations(true, 0)
	})
	atStars(t, "busy at first", starPrinters, func(x starRoute) {
		busy(x, 50*time.Second)
		x.send(x.receipt(1))
		x.shows("sent")
		x.send(x.receipt(2)) // the printer answers during this job
		x.shows("sent")
		x.send(x.receipt(3), x.receipt(4))
		x.shows("sent, confirmed")
		x.wantSheets(4, 0)
		x.wantConfirmations(true, 1)
	})
	old.uri += "&confirm=off"
	atStars(t, "no confirmation", []defaultPrinter{old}, func(x starRoute) {
		x.send(x.receipt(1), x.receipt(2))
		x.shows("sent")
		x.wantSheets(2, 0)
	})
}

// The counter has one byte, so it is zero before one of these copies.
func TestContractStarCounterWraps(t *testing.T) {
	t.Parallel()
	const copies = 5
	for restartAt := 1; restartAt <= copies+1; restartAt++ {
		atStars(t, fmt.Sprint(restartAt), starPrinters[1:], func(x starRoute) {
			x.zebra.SetCounter(252)
			x.zebra.DuringPage(restartAt, x.zebra.RestartCounter)
			x.submitDocument(&queuepb.Submit{Printer: "p", Format: x.star.format, Units: 1, Copies: copies}, x.receipt(1))
			if restartAt > copies {
				x.shows("confirmed")
			} else {
				x.wantDoubt()
			}
		})
	}
}

// A job is in doubt, and the printer has only the beginning of a receipt. The next receipt gets a slip of its own.
func TestContractStarTornReceipt(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it fills large images")
	const uncut = 83 // all commands are complete, so only the log knows that the receipt is torn
	for _, arrived := range []int{9, 30, 79, 82, uncut} {
		atStars(t, fmt.Sprint(arrived), starPrinters, func(x starRoute) {
			x.zebra.DuringPage(1, x.zebra.LoseAnswer)
			x.send(x.receipt(1))
			x.wantDoubt()
			c, _ := x.dial(x.t.Context())
			part := x.receipt(1)[:arrived]
			if arrived == uncut { // like a rendered page, which leaves raster mode without a cut
				part = strings.Replace(part, "\x1b*rA", "\x1b*rA\x1b*rE1\x00", 1)
			}
			c.Write([]byte(part))
			c.Close()
			x.cancelJob(false)
			x.send(x.receipt(2))
			for i := 0; i < 15 && !strings.HasSuffix(x.shown(), "confirmed"); i++ { // a query may have become the height of an image
				time.Sleep(time.Minute)
			}
			pages := x.zebra.Pages()
			last := pages[len(pages)-1]
			if !strings.HasSuffix(x.shown(), "confirmed") || last.Torn || numberOn(last) != 2 || !bytes.HasSuffix(last.Data, []byte(emulator.StarCut)) {
				x.t.Errorf("%s; the last receipt is %.200q, torn: %t", x.shown(), last.Data, last.Torn)
			}
			if x.star.format == language.Star && arrived != uncut && len(pages) != 2 {
				x.t.Errorf("%d receipts: the rows that were left have printed", len(pages))
			}
		})
	}
}

// Each receipt comes out once while leaders are killed. At every third kill, the roll ends and is changed.
func TestStarLeaderKills(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it prints hundreds of receipts")
	for _, p := range starPrinters {
		p.asksAfterKill = true
		for _, way := range []string{direct, atShop} {
			kills := 0
			e := routineEvent{leaderKill, 100, func(s *station) {
				if kills++; kills%3 == 0 {
					s.zebra.LoadRoll(0)
					time.Sleep(s.between(0, 5*time.Second))
					defer s.zebra.LoadRoll(1000)
					defer time.Sleep(s.between(time.Second, time.Minute))
				}
				s.replaceLeader(s.between(20*time.Millisecond, 2*time.Second))
			}}
			t.Run(p.name+"/"+way, func(t *testing.T) { e.measure(t, p, way) })
		}
	}
}

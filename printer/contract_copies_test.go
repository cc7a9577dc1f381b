package printer

import (
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/printer/codec/pjl"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

// threeByThree is a driver's job with three pages and three copies.
const threeByThree = pjl.UEL + "@PJL SET QTY=3\r\n@PJL ENTER LANGUAGE=PCL\r\n\x1bEa\fb\fc\f" + pjl.UEL

// onCopier runs a scenario in each way, at a laser that reports the end of a job after its first copy. change may be nil.
func onCopier(t *testing.T, name string, change func(*emulator.Options), scenario func(*route)) {
	model := emulator.Options{Copying: emulator.EndsAfterFirstCopy, OtherPages: 3, PageTime: time.Second}
	if change != nil {
		change(&model)
	}
	onModels(t, name, "copier", scenario, func(string) (emulator.Options, stream.Options) { return model, withPJL })
}

func (x *route) submitFromDriver(format, data string, copies uint32) {
	x.submitDocument(&queuepb.Submit{
		Printer: "p", Format: format, Units: 1, Copies: copies, Intake: &queuepb.Intake{Edition: queue.Edition(queue.Version)},
	}, data)
}

// wantUsage checks the sides of each unit that usage is computed from.
func (x *route) wantUsage(sides uint32) {
	x.t.Helper()
	if a := x.firstJob().Attempts; a[len(a)-1].Sides != sides {
		x.t.Errorf("usage has %d sides, want %d", a[len(a)-1].Sides, sides)
	}
}

// runEmptyAfter lets the paper end, checks that the job waits, and refills the tray.
func (x *route) runEmptyAfter(pages int) {
	x.t.Helper()
	x.zebra.AfterPages(pages, x.zebra.PaperOut)
	x.shows("stopped, ALARM printer-stopped media-empty")
	x.zebra.PaperIn()
}

func TestContractOwnCopies(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ format, data string }{
		"QTY":        {document.PCL, threeByThree},
		"COPIES":     {document.OctetStream, strings.Replace(threeByThree, "QTY=", "copies = ", 1)},
		"PCL":        {document.PCL, "\x1bE\x1b&l3Xa\fb\fc\f"},
		"PCL XL":     {document.PCLXL, ") HP-PCL XL;2;0\n\x41" + strings.Repeat("\x43\xc1\x03\x00\xf8\x31\x44", 3) + "\x42"},
		"PostScript": {document.PostScript, "%!PS\n<</NumCopies 3>> setpagedevice\nshowpage\nshowpage\nshowpage\n"},
	} {
		onCopier(t, name, nil, func(x *route) {
			x.submitFromDriver(c.format, c.data, 1)
			x.runEmptyAfter(5)
			x.shows("confirmed")
			x.want(9, "completed")
			x.wantUsage(9)
		})
	}
	for name, c := range map[string]struct {
		model  func(*emulator.Options)
		output string
		sides  uint32
	}{
		"late end":        {func(o *emulator.Options) { o.Copying = emulator.EndsAfterLastCopy }, "confirmed", 9},
		"paper path":      {func(o *emulator.Options) { o.Mechanics.PathTime = 3 * time.Second }, "confirmed", 9},
		"duplex":          {func(o *emulator.Options) { o.Duplex = true }, "confirmed", 12},
		"no page reports": {func(o *emulator.Options) { o.NoPageStatus = true }, "confirmed", 9},
		"no counter":      {func(o *emulator.Options) { o.NoPageCount = true }, "sent", 0},
	} {
		onCopier(t, name, c.model, func(x *route) {
			x.submitFromDriver(document.PCL, threeByThree, 2)
			x.runEmptyAfter(13)
			x.shows(c.output)
			x.submitSheets(1, 2, 0) // the copies must not pass for another host's pages
			x.shows(c.output)
			x.want(20, "completed")
			x.wantUsage(c.sides)
			if w := x.firstJob().Warnings; len(w) > 0 {
				x.t.Errorf("warnings: %v", w)
			}
		})
	}
}

func TestContractOwnCopiesAreLost(t *testing.T) {
	t.Parallel()
	for printer, counts := range map[string]bool{"counted": true, "uncounted": false} {
		for name, fault := range map[string]func(*route){
			"power cut":     (*route).cutPower,
			"silent cancel": func(x *route) { x.zebra.CancelJob() },
			"failover":      func(x *route) { x.lead(); x.cutPower() },
		} {
			onCopier(t, printer+", "+name, func(o *emulator.Options) { o.NoPageCount, o.NoCanceled = !counts, true }, func(x *route) {
				x.submitFromDriver(document.PCL, threeByThree, 1)
				x.awaitSheets(5)
				fault(x)
				x.wantDoubtFromStart()
				x.atMost(8)
			})
		}
	}
	onCopier(t, "failover without a loss", nil, func(x *route) {
		x.submitFromDriver(document.PCL, threeByThree, 1)
		x.awaitSheets(5)
		x.lead()
		x.shows(afterFailover.on(x))
		x.atMost(9)
	})
}

// If the reports leave open whether all copies are out, the job ends, but is not confirmed.
func TestContractOwnCopiesUnproven(t *testing.T) {
	t.Parallel()
	onCopier(t, "ignored", func(o *emulator.Options) { o.Copying = emulator.OneCopy }, func(x *route) {
		x.submitFromDriver(document.PCL, strings.Replace(threeByThree, "QTY=3", "QTY=2", 1), 1)
		x.shows("sent")
	})
	for output, copying := range map[string]emulator.Copying{"confirmed": emulator.EndsAfterFirstCopy, "sent": emulator.EndsAfterLastCopy} {
		onCopier(t, "stays busy, "+output, func(o *emulator.Options) { o.Copying = copying }, func(x *route) {
			x.submitFromDriver(document.PCL, threeByThree, 1)
			x.awaitSheets(1)
			x.zebra.Show(emulator.Status{Code: 10023, Display: "PRINTING", Online: true})
			time.Sleep(time.Minute)
			x.shows(output)
		})
	}
}

// fourByTwo has jobs of four pages and two copies. Their first copy looks like two copies of two pages.
var fourByTwo = map[string]string{
	"QTY": pjl.UEL + "@PJL SET QTY=2\r\n@PJL ENTER LANGUAGE=PCL\r\n\x1bEa\fb\fc\fd\f" + pjl.UEL,
	"PCL": "\x1bE\x1b&l2Xa\fb\fc\fd\f",
}

func TestContractOwnCopiesWhileReady(t *testing.T) {
	t.Parallel()
	for name, data := range fourByTwo {
		slow := func(o *emulator.Options) {
			o.PageTime, o.OtherPages, o.Mechanics = 7*time.Second, 4, emulator.Mechanics{PathTime: 20 * time.Second, SaysReady: true}
		}
		onCopier(t, name, slow, func(x *route) {
			x.submitFromDriver(document.PCL, data, 1)
			x.awaitSheets(8)
			x.shows("confirmed")
			x.wantUsage(8)
		})
	}
}

func TestContractOwnCopiesDroppedAtAStop(t *testing.T) {
	t.Parallel()
	for printer, counts := range map[string]bool{"counted": true, "uncounted": false} {
		model := func(o *emulator.Options) { o.NoPageCount, o.NoCanceled, o.OtherPages = !counts, true, 4 }
		onCopier(t, printer, model, func(x *route) {
			x.submitFromDriver(document.PCL, fourByTwo["PCL"], 1)
			x.zebra.AfterPages(5, x.zebra.PaperOut)
			x.shows("stopped, ALARM printer-stopped media-empty")
			x.zebra.CancelJob()
			x.zebra.PaperIn()
			time.Sleep(time.Minute)
			x.wantDoubtFromStart()
		})
	}
}

func TestContractOwnCopiesDoNotFit(t *testing.T) {
	t.Parallel()
	onCopier(t, "PCL", func(o *emulator.Options) { o.Copying = emulator.OneCopy }, func(x *route) {
		x.submitFromDriver(document.PCL, "\x1bE\x1b&l2Xa\fb\fc\f", 1)
		x.shows("sent")
	})
}

// A printer that drops the second copy without a report shows a total that would fit two copies of a shorter document.
func TestContractOwnCopiesAreCounted(t *testing.T) {
	testsize.SkipQuick(t, "TestCopiesAreComplete in package stream has the rules")
	t.Parallel()
	const pages = "%%Page: 1 1\nshowpage\n%%Page: 2 2\nshowpage\n%%Page: 3 3\nshowpage\n%%Page: 4 4\nshowpage\n"
	for name, c := range map[string]struct{ format, data, healthy string }{
		"QTY":        {document.OctetStream, fourByTwo["QTY"], "confirmed"},
		"PCL":        {document.PCL, fourByTwo["PCL"], "confirmed"},
		"PCL XL":     {document.PCLXL, ") HP-PCL XL;2;0\n\x41" + strings.Repeat("\x43\xc1\x02\x00\xf8\x31\x44", 4) + "\x42", "confirmed"},
		"PostScript": {document.PostScript, "%!PS-Adobe-3.0\n<</NumCopies 2>> setpagedevice {/#copies 3 -1 roll put} pop\n" + pages, "confirmed"},
		"uncounted":  {document.PostScript, "%!PS\n/#copies 2 def\n" + strings.Repeat("showpage\n", 4), "sent"},
	} {
		onCopier(t, name+", dropped", func(o *emulator.Options) { o.Copying, o.OtherPages = emulator.OneCopy, 4 }, func(x *route) {
			x.submitFromDriver(c.format, c.data, 1)
			x.shows("sent")
		})
		onCopier(t, name, func(o *emulator.Options) { o.Copying, o.OtherPages = emulator.EndsAfterLastCopy, 4 }, func(x *route) {
			x.submitFromDriver(c.format, c.data, 1)
			x.shows(c.healthy)
			x.want(8, "completed")
		})
	}
}

func TestContractOwnCopiesFallShort(t *testing.T) {
	t.Parallel()
	for printer, counts := range map[string]bool{"counted": true, "uncounted": false} {
		model := func(o *emulator.Options) { o.Copying, o.NoPageCount, o.OtherPages = emulator.OneCopy, !counts, 4 }
		onCopier(t, printer+", dropped", model, func(x *route) { // the model makes four pages of any PostScript
			x.submitFromDriver(document.PostScript, "%!PS-Adobe-3.0\n/#copies 3 def\n%%Page: 1 1\nshowpage\n%%Page: 2 2\nshowpage\n", 1)
			time.Sleep(time.Minute)
			x.wantDoubtFromStart()
		})
		onCopier(t, printer+", one copy", model, func(x *route) {
			x.submitFromDriver(document.PCL, threeByThree, 1)
			x.wantOneCopyOfThree()
		})
	}
}

func (x *route) wantOneCopyOfThree() {
	x.t.Helper()
	x.shows("sent")
	if w := x.firstJob().Warnings; len(w) != 1 || w[0].Code != "copies-unconfirmed" || !strings.Contains(w[0].Message, "3 of their 9 pages") {
		x.t.Errorf("warnings: %v", w)
	}
}

// The job ends while there is no leader, so only the agent knows of the missing copies.
func TestAgentRemembersShortage(t *testing.T) {
	t.Parallel()
	for _, way := range []string{behindHead, atShop} {
		onWay(t, way, emulator.Options{Copying: emulator.OneCopy, PageTime: time.Second}, withPJL, func(x *route) {
			x.submitFromDriver(document.PCL, threeByThree, 1)
			time.Sleep(2 * time.Second)
			x.lose()
			time.Sleep(time.Minute)
			x.restart()
			x.wantOneCopyOfThree()
		})
	}
}

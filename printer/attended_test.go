package printer

import (
	"context"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/queue/queuepb"
)

var askedInZPL = stream.Options{PJL: stream.Off, HostStatus: true}

func TestLabelPrintsSoonAfterItsPrinterIsBack(t *testing.T) {
	for off, opened := range map[time.Duration]bool{100 * time.Second: true, 110 * time.Second: true, 2 * time.Minute: false, 10 * time.Minute: false} {
		driveZebra(t, emulator.ZebraZT410, func(x *zebraRig) device.Device {
			back := time.Now().Add(off)
			return stream.New("zebra", func(ctx context.Context) (stream.Conn, error) {
				if time.Now().Before(back) && !opened {
					return nil, syscall.EHOSTUNREACH
				}
				opened = false
				return x.dial(ctx)
			}, askedInZPL)
		}, func(x *zebraRig) {
			x.printer("p", routeURI+"?status=zpl")
			time.Sleep(time.Minute)
			x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.ZPL, Units: 1, Copies: 1}, "^XA^FDa^FS^XZ")
			time.Sleep(off - time.Minute + attendedRetry + time.Second)
			expect(x.t, strconv.Itoa(len(x.zebra.Pages())), "1")
		})
	}
}

func TestResumeCommandPassesAPausedPrinter(t *testing.T) {
	for _, c := range []struct {
		data           string
		counts, passes bool
	}{{"~PS\r\n", false, true}, {"~PS", true, true}, {"~PS^XA^FDa^FS^XZ", false, false}} {
		o := askedInZPL
		o.CountLabels = c.counts
		for _, atSite := range []bool{false, true} {
			onRoute(t, atSite, emulator.ZebraZT410, o, func(x *route) {
				var sent atomic.Int64
				x.onWrite.Store(new(func(data string) string {
					sent.Add(int64(strings.Count(data, c.data)))
					return data
				}))
				x.zebra.Offline()
				x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.ZPL, Units: 1, Copies: 1}, c.data)
				if _, job := x.end(); (job == "completed") != c.passes || (sent.Load() == 1) != c.passes {
					x.t.Errorf("%#v, at a site %v: sent %d times, and %s", c, atSite, sent.Load(), job)
				}
			})
		}
	}
}

func TestRetriesOfAPrinterThatIsOff(t *testing.T) {
	for uri, atSite := range map[string]bool{routeURI + "?status=zpl": false, routeURI + "?status=zpl&site=shop": true} {
		onRoute(t, atSite, emulator.ZebraZT410, askedInZPL, func(x *route) {
			submit := func() {
				x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.ZPL, Units: 1, Copies: 1}, "^XA^FDa^FS^XZ")
			}
			entries := func() int {
				x.mu.Lock()
				defer x.mu.Unlock()
				return len(x.decided)
			}
			wantTries := func(when string, least, most int64) {
				before := entries()
				x.dials.Store(0)
				time.Sleep(time.Minute)
				if n := x.dials.Load(); n < least || n > most || entries() != before {
					x.t.Errorf("%s, %s: %d tries and %d entries in a minute", uri, when, n, entries()-before)
				}
			}
			x.off.Store(true)
			x.printer("p", uri)
			time.Sleep(2 * time.Minute)
			wantTries("without a job", 2, 3)
			submit()
			wantTries("with a job", 29, 31)
			x.cancelJob(false)
			wantTries("after its cancellation", 2, 3)
			submit()
			time.Sleep(maxHurried * attendedRetry)
			wantTries("after a long wait", 2, 3)
			x.off.Store(false)
			x.want(1, "canceled")
		})
	}
}

func TestPrinterThatListsPJLIsAskedAgain(t *testing.T) {
	for _, atSite := range []bool{false, true} {
		onRoute(t, atSite, emulator.Options{}, stream.Options{PJL: stream.Listed}, func(x *route) {
			learned := func() string {
				x.mu.Lock()
				defer x.mu.Unlock()
				return x.state.Drive(1).Learned
			}
			x.onWrite.Store(new(func(data string) string { return strings.ReplaceAll(data, "ECHO", "COMMENT") }))
			x.fact(&queuepb.Command{Body: &queuepb.Command_AdoptPrinter{AdoptPrinter: &queuepb.AdoptPrinter{Name: "p"}}})
			time.Sleep(4 * time.Minute)
			expect(x.t, learned(), "does not answer PJL")
			x.submitPages(1, 0)
			x.want(1, "completed")
			x.onWrite.Store(nil)
			x.submitPages(2, 0)
			x.want(3, "completed")
			expect(x.t, learned(), "answers PJL")
			x.wantNeverStopped()
		})
	}
}

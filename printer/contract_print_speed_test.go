package printer

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/queue"
)

// submitAtSpeed submits a ZPL job of several labels.
func (x *route) submitAtSpeed(labels int, options string) {
	x.submitNew(queue.Edition(queue.Version), document.ZPL, []byte(strings.Repeat("^XA^FDa^FS^XZ", labels)), labels, 1, options)
}

// The emulated Zebra's own speed is 6 inches per second.
func TestContractSpeedEndsWithItsJob(t *testing.T) {
	t.Parallel()
	const three, four = "print-speed=7620", "print-speed=10160"
	onAllWays(t, "single labels", "count zebra", func(x *route) {
		for _, options := range []string{"", "", "", three, three, "", four, three, ""} {
			x.submitAtSpeed(1, options)
		}
		time.Sleep(time.Minute)
		x.submitZPL("^XA^PR5^FDa^FS^XZ") // a document's own speed stays
		x.submitAtSpeed(1, three)
		x.submitAtSpeed(1, "")
		time.Sleep(time.Minute)
		var got []string
		for _, label := range x.zebra.Pages() {
			got = append(got, strings.TrimSuffix(label.Speed, ".0"))
		}
		result := "sent"
		if x.options.CountLabels {
			result = "confirmed"
		}
		if want := "[6 6 6 3 3 6 4 3 6 5 3 5]"; fmt.Sprint(got) != want || x.shown() != result {
			x.t.Errorf("speeds %v, want %s; the jobs are %s", got, want, x.shown())
		}
	})
	for name, interrupt := range map[string]func(*route){
		"cancel":        func(x *route) { x.callOff(1, false) },
		"forced cancel": func(x *route) { x.callOff(1, true) },
		"cancel while empty": func(x *route) {
			x.zebra.PaperOut()
			time.Sleep(5 * time.Second)
			x.callOff(1, false)
			time.AfterFunc(20*time.Second, x.zebra.PaperIn)
		},
		"restart": (*route).restart,
		"reset":   func(x *route) { x.zebra.Reset() },
	} {
		onAllWays(t, name, "count zebra", func(x *route) {
			x.submitAtSpeed(12, three)
			x.awaitSheets(4)
			time.Sleep(100 * time.Millisecond)
			interrupt(x)
			time.Sleep(2 * time.Minute)
			x.printFromOtherHost("^XA^FDother^FS^XZ", false)
			labels := x.zebra.Pages()
			if first, last := labels[0].Speed, labels[len(labels)-1].Speed; first != "3.0" || last != "6.0" {
				x.t.Errorf("the job printed at %s, and the next label at %s: %s", first, last, x.shown())
			}
		})
	}
}

// A printer without variables prints the jobs anyway. It is asked for its speed only once, and only for a job with print-speed.
func TestContractSpeedWithoutVariables(t *testing.T) {
	t.Parallel()
	old := func(printer string) (emulator.Options, stream.Options) {
		p := contractPrinters[printer]
		p.model.Thermal.Old = true
		return p.model, p.options
	}
	onModels(t, "old", "zebra", func(x *route) {
		var queries atomic.Int64
		x.onWrite.Store(new(func(data string) string {
			queries.Add(int64(strings.Count(data, "! U1")))
			return data
		}))
		for i, options := range []string{"", "print-speed=7620", "print-speed=7620"} {
			x.submitAtSpeed(1, options)
			x.wantResult(uint64(i+1), "sent")
			if got, want := queries.Load(), int64(min(i, 1)); got != want || len(x.zebra.Pages()) != i+1 {
				x.t.Errorf("job %d: %d labels and %d queries, want %d queries", i+1, len(x.zebra.Pages()), got, want)
			}
			x.replaceSender()
		}
		x.submitAtSpeed(1, "")
		x.wantResult(4, "sent")
		if about := x.drive().About; strings.Contains(about, device.NeverAnswered) {
			x.t.Errorf("the Zebra is described like a Star: %s", about)
		}
	}, old)
}

// The emulated TSC's own settings are SPEED 2.5 and DENSITY 12.
func TestContractOwnSettingsReturn(t *testing.T) {
	t.Parallel()
	const (
		tspl, zpl   = "CLS\r\nTEXT 9,9,\"3\",0,1,1,\"a\"\r\nPRINT 1\r\n", "^XA^FDa^FS^XZ"
		speed, dark = "print-speed=7620", "print-darkness=-50"
	)
	silent := func(o emulator.Options) emulator.Options { o.NoStatus = true; return o }
	old := emulator.ZebraZT410
	old.Thermal.Old = true
	for name, c := range map[string]struct {
		model                  emulator.Options
		query, format, label   string
		wantSpeed, wantDensity string
	}{
		"TSC":            {emulator.TSCTE210, "speaks=tspl&status=tspl", document.TSPL, tspl, "2.5 3 3 2.5 2.5 3 2.5 5 5", "12 12 12 4 12 12 12 12 12"},
		"TSPL":           {emulator.TSCTE210, "speaks=tspl", document.TSPL, tspl, "2.5 3 3 2.5 2.5 3 2.5 5 5", "12 12 12 4 12 12 12 12 12"},
		"silent TSPL":    {silent(emulator.TSCTE210), "speaks=tspl", document.TSPL, tspl, "2.5 3 3 4 4 3 4 5 5", "12 12 12 4 8 8 8 8 8"},
		"ZPL":            {emulator.ZebraZT410, "speaks=zpl", document.ZPL, zpl, "6 3 3 6 6 3 6 5 5", ""},
		"silent ZPL":     {silent(emulator.ZebraZT410), "speaks=zpl", document.ZPL, zpl, "6 3 3 4 4 3 4 5 5", ""},
		"without getvar": {old, "speaks=zpl&status=zpl", document.ZPL, zpl, "6 3 3 6 6 3 6 5 5", ""},
	} {
		for _, way := range []string{direct, behindHead, atShop} {
			t.Run(name+"/"+way, func(t *testing.T) {
				(&route{way: way, uri: routeURI, query: c.query, dir: t.TempDir()}).connectTo(t, c.model, func(x *route) {
					submit := func(label, options string) {
						x.submitNew(queue.Edition(queue.Version), c.format, []byte(label), 1, 1, options)
					}
					for _, options := range []string{"", speed, speed, dark, "", speed} {
						submit(c.label, options)
					}
					time.Sleep(time.Minute)
					x.replaceSender()
					submit(c.label, "")
					submit(strings.NewReplacer("CLS", "SPEED 5\r\nCLS", "^XA", "^XA^PR5").Replace(c.label), "") // a document's own speed stays
					submit(c.label, "")
					time.Sleep(time.Minute)
					var speeds, densities []string
					for _, label := range x.zebra.Pages() {
						speeds, densities = append(speeds, strings.TrimSuffix(label.Speed, ".0")), append(densities, label.Darkness)
					}
					if got := strings.Join(speeds, " "); got != c.wantSpeed || x.shown() != "sent" {
						t.Errorf("speeds %s, want %s; the jobs are %s", got, c.wantSpeed, x.shown())
					}
					if got := strings.TrimSpace(strings.Join(densities, " ")); got != c.wantDensity {
						t.Errorf("densities %s, want %s", got, c.wantDensity)
					}
				})
			})
		}
	}
}

// A printer without status can still be printing a completed job. It answers a query for its settings only after those labels.
func TestContractOwnSettingsOfABusyPrinter(t *testing.T) {
	t.Parallel()
	const speed = "print-speed=7620"
	submit := func(x *route, labels int, options string) {
		doc := fmt.Sprintf("CLS\r\nTEXT 9,9,\"3\",0,1,1,\"a\"\r\nPRINT %d\r\n", labels)
		x.submitNew(queue.Edition(queue.Version), document.TSPL, []byte(doc), 1, 1, options)
	}
	for name, c := range map[string]struct {
		silent bool
		play   func(*route)
		want   string // the speeds of the labels, without repetitions
	}{
		"long batch": {want: "2.5 3 2.5", play: func(x *route) {
			submit(x, 200, "")
			time.Sleep(5 * time.Second)
			submit(x, 1, speed)
			time.Sleep(10 * time.Second)
			dials := x.dials.Load()
			for range 30 {
				time.Sleep(time.Second)
				expect(x.t, x.drive().Reason, queue.Delivering)
			}
			if n := x.dials.Load() - dials; n > 0 {
				x.t.Errorf("%d further connections while the job waits", n)
			}
		}},
		"new leader": {want: "3 2.5 3 2.5", play: func(x *route) {
			submit(x, 1, speed)
			submit(x, 200, "")
			submit(x, 1, speed)
			time.Sleep(20 * time.Second)
			x.changeLeader()
		}},
		"cancel": {want: "2.5", play: func(x *route) {
			submit(x, 200, "")
			submit(x, 1, speed)
			time.Sleep(10 * time.Second)
			x.callOff(2, false)
			submit(x, 1, "")
			time.Sleep(10 * time.Second)
			if got := x.resultOf(2) + ", " + x.resultOf(3); got != "canceled at 0, sent" || x.zebra.Idle() {
				x.t.Errorf("the jobs are %s, and %d labels are out", got, len(x.zebra.Pages()))
			}
		}},
		"empty after an earlier answer": {want: "3 2.5 3 2.5", play: func(x *route) {
			submit(x, 1, speed)
			time.Sleep(time.Minute)
			x.zebra.PaperOut()
			submit(x, 1, "")
			submit(x, 1, speed)
			time.AfterFunc(time.Minute, x.zebra.PaperIn)
		}},
		"empty for hours at the first query": {want: "2.5 3 2.5", play: func(x *route) {
			x.zebra.PaperOut()
			submit(x, 20, "")
			submit(x, 1, speed)
			time.Sleep(2 * time.Hour)
			x.zebra.PaperIn()
		}},
		"an earlier leader's batch at the first query": {want: "2.5 3 2.5", play: func(x *route) {
			submit(x, 200, "")
			time.Sleep(5 * time.Second)
			x.replaceSender()
			submit(x, 1, speed)
		}},
		"a silent printer is awaited once": {silent: true, want: "3 4 3 4", play: func(x *route) {
			submit(x, 1, speed)
			time.Sleep(time.Minute)
			x.replaceSender()
			submit(x, 200, "")
			submit(x, 1, speed)
			if time.Sleep(20 * time.Second); x.resultOf(3) != "sent" {
				x.t.Errorf("the job is %s", x.resultOf(3))
			}
		}},
	} {
		for _, way := range []string{direct, behindHead, atShop} {
			t.Run(name+"/"+way, func(t *testing.T) {
				model := emulator.TSCTE210
				model.NoStatus = c.silent
				(&route{way: way, uri: routeURI, query: "speaks=tspl", dir: t.TempDir()}).connectTo(t, model, func(x *route) {
					c.play(x)
					submit(x, 1, "")
					time.Sleep(10 * time.Minute)
					var speeds []string
					for _, label := range x.zebra.Pages() {
						speeds = append(speeds, label.Speed)
					}
					expect(x.t, strings.Join(slices.Compact(speeds), " "), c.want)
					x.wantNeverStopped()
				})
			})
		}
	}
}

// An empty Zebra ignores ~HS, but answers ~HQES.
func TestContractOwnSpeedOfAnEmptyZebra(t *testing.T) {
	t.Parallel()
	model := emulator.ZebraZT410
	model.SilentWhenStopped = true
	(&route{way: direct, uri: routeURI, query: "speaks=zpl", dir: t.TempDir()}).connectTo(t, model, func(x *route) {
		x.zebra.PaperOut()
		for _, options := range []string{"", "print-speed=7620", ""} {
			x.submitAtSpeed(1, options)
		}
		time.Sleep(time.Hour)
		x.zebra.PaperIn()
		time.Sleep(time.Minute)
		var speeds []string
		for _, label := range x.zebra.Pages() {
			speeds = append(speeds, label.Speed)
		}
		expect(x.t, strings.Join(speeds, " "), "6.0 3.0 6.0")
	})
}

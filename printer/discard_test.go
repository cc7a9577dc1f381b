package printer

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/agent"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

// A directLine leads to a print head without a network.
type directLine struct{ *agent.Server }

func (l directLine) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	l.ServeHTTP(w, r)
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	return w.Result(), nil
}

// withBatch submits a document to a Zebra with status=zpl. kind may have the words count, window and site.
func withBatch(t *testing.T, model emulator.Options, kind, doc string, test func(*zebraRig)) {
	const uri = "socket://zebra?status=zpl"
	o := stream.Options{PJL: stream.Off, HostStatus: true, CountLabels: strings.Contains(kind, "count")}
	if strings.Contains(kind, "window") {
		o.Window = 64
	}
	var opened device.Device
	driveZebra(t, model, func(*zebraRig) device.Device { return opened }, func(x *zebraRig) {
		zebra := stream.New("zebra", x.dial, o)
		if opened = zebra; strings.Contains(kind, "site") {
			s, err := agent.NewServer("", agent.Options{Dir: t.TempDir(), Printer: zebra, URI: uri, Open: func(string) (device.Stream, error) { return zebra, nil }})
			if err != nil {
				x.t.Fatal(err)
			}
			defer s.Close()
			opened = agent.AtSite(agent.Site{Name: "shop", Agent: directLine{s}, URI: uri, Describe: zebra.Describe})
		}
		intake := &queuepb.Intake{Edition: queue.Edition(queue.Version)}
		_, found, err := document.Read(strings.NewReader(doc), document.Hints{Edition: intake.Edition, Speaks: []string{document.ZPL, document.OctetStream}}, io.ReadAll)
		if err != nil {
			x.t.Fatal(err)
		}
		for _, r := range found.Runs {
			intake.Quantities = append(intake.Quantities, &queuepb.Quantity{Units: r.Units, Pieces: r.Pieces, Obstacle: r.Obstacle})
		}
		x.printer("p", uri)
		x.submitDocument(&queuepb.Submit{Printer: "p", Format: found.Format, Units: found.Units, Pages: found.Pages, Copies: 1, Intake: intake}, doc)
		test(x)
	})
}

func (x *zebraRig) firstJob() *queue.Job {
	x.mu.Lock()
	defer x.mu.Unlock()
	j, _ := x.state.Job(1, x.records)
	return j
}

func (x *zebraRig) hold(force bool) {
	x.fact(&queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: 1, Force: force}}})
}

// wantBounds waits, and checks that the job is held and that the log's bounds contain the paper. It returns the labels that are
// out, and how many are in doubt.
func (x *zebraRig) wantBounds() (out, doubt uint32) {
	time.Sleep(3 * time.Minute)
	for _, p := range x.zebra.Pages() {
		if !p.Torn {
			out++
		}
	}
	j := x.firstJob()
	g := queue.ProgressOf(j)
	most := cmp.Or(g.AtMost, g.Out)
	if queue.JobState(j.State) != queue.Held || g.Out > out || most < out {
		x.t.Errorf("%d labels are out, and the job is %v with %+v", out, queue.JobState(j.State), g)
	}
	return out, most - g.Out
}

const batchOf200 = "^XA^FDa^FS^PQ200^XZ"

func TestBatchIsCalledOff(t *testing.T) {
	t.Parallel()
	soon := func(f func()) { time.AfterFunc(200*time.Millisecond, f) }
	for name, stop := range map[string]func(*zebraRig){
		"hold":            func(x *zebraRig) { x.hold(false) },
		"force":           func(x *zebraRig) { x.hold(true) },
		"hold, failover":  func(x *zebraRig) { x.hold(false); x.lead() },
		"force, failover": func(x *zebraRig) { x.hold(true); x.lead() },
		"failover, hold":  func(x *zebraRig) { x.lead(); soon(func() { x.hold(false) }) },
		"failover, force": func(x *zebraRig) { x.lead(); soon(func() { x.hold(true) }) },
		"empty roll": func(x *zebraRig) {
			x.zebra.PaperOut()
			soon(func() { x.hold(false) })
			time.AfterFunc(time.Minute, x.zebra.PaperIn)
		},
		"failover at ~JA": func(x *zebraRig) {
			x.onWrite.Store(new(func(data string) string {
				if strings.Contains(data, "~JA") {
					x.onWrite.Store(nil)
					x.lead()
				}
				return data
			}))
			x.hold(false)
		},
	} {
		for kind, inDoubt := range map[string]uint32{"status": 2, "count": 0, "window": 7, "site": 2, "site count": 0} {
			t.Run(name+"/"+kind, func(t *testing.T) {
				doc := batchOf200
				if kind == "window" {
					doc = strings.Repeat("^XA^FDa^FS^PQ5^XZ", 40)
				}
				withBatch(t, emulator.ZebraZT410, kind, doc, func(x *zebraRig) {
					x.zebra.DuringPage(22, func() { stop(x) })
					if out, doubt := x.wantBounds(); out > 24 || name == "hold" && doubt > inDoubt {
						t.Errorf("%d labels are out, and %d in doubt", out, doubt)
					}
				})
			})
		}
	}
}

func TestBoundsOfABatchHoldOnOddPrinters(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*emulator.Options){
		"ignores ~JA":     func(m *emulator.Options) { m.Thermal.NoCancel = true },
		"count lags":      func(m *emulator.Options) { m.CounterLag = 4 * time.Second },
		"counts at start": func(m *emulator.Options) { m.Thermal.CountsAtStart = true },
		"counts batches":  func(m *emulator.Options) { m.Thermal.CountsBatches = true },
	} {
		t.Run(name, func(t *testing.T) {
			model := emulator.ZebraZT410
			change(&model)
			withBatch(t, model, "count", "^XA^FDa^FS^PQ30^XZ"+batchOf200, func(x *zebraRig) {
				x.zebra.DuringPage(22, func() { x.hold(false) })
				if _, doubt := x.wantBounds(); doubt > 0 {
					t.Errorf("%d labels are in doubt", doubt)
				}
			})
		})
	}
}

func TestBatchShowsProgressAndSurvivesAHandover(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"status", "count", "window"} {
		withBatch(t, emulator.ZebraZT410, kind, batchOf200+"^XA^FDb^FS^XZ", func(x *zebraRig) {
			time.Sleep(10 * time.Second)
			if shown, out := int(queue.ProgressOf(x.firstJob()).Out), len(x.zebra.Pages()); shown > out || shown < out-6 {
				t.Errorf("%s: the job shows %d of %d labels", kind, shown, out)
			}
			x.mu.Lock()
			if len(x.decided) > 16 {
				t.Errorf("%s: %d decisions in 10 seconds", kind, len(x.decided))
			}
			x.mu.Unlock()
			ctx, cancel := context.WithTimeout(x.t.Context(), 15*time.Second)
			defer cancel()
			_ = x.driver.Finish(ctx) // the batch takes longer
			x.lead()
			if time.Sleep(10 * time.Second); x.firstJob().InDoubt != nil {
				t.Errorf("%s: a person is asked while labels come out", kind)
			}
			if time.Sleep(time.Minute); len(x.zebra.Pages()) < 200 {
				t.Errorf("%s: only %d labels are out", kind, len(x.zebra.Pages()))
			}
		})
	}
}

func TestOnlyPaperIsConfirmed(t *testing.T) {
	t.Parallel()
	for doc, want := range map[string]string{
		"^XA^FDa^FS^XZ":                     "completed confirmed",
		setupFormat:                         "completed sent",
		"~HS":                               "completed sent",
		"\nN\nA50,50,0,3,1,1,N,\"a\"\nP1\n": "held ",
		"SIZE 4,6\r\nCLS\r\nTEXT 9,9,\"3\",0,1,1,\"a\"\r\nPRINT 1\r\n": "held ",
		"! 0 200 200 210 1\r\nTEXT 4 0 30 40 a\r\nFORM\r\nPRINT":       "held ",
	} {
		for _, kind := range []string{"count", "site count"} {
			withBatch(t, emulator.ZebraZT410, kind, doc, func(x *zebraRig) {
				time.Sleep(time.Minute)
				if j := x.firstJob(); fmt.Sprint(queue.JobState(j.State), " ", queue.OutputOf(j)) != want {
					t.Errorf("%s, %q: the job is %v and %q, want %s", kind, doc, queue.JobState(j.State), queue.OutputOf(j), want)
				}
			})
		}
	}
}

// An empty printer says that it is ready until it has read the format and tries to feed.
func TestEarlyIdleIsNotBelieved(t *testing.T) {
	t.Parallel()
	model := emulator.ZebraZT410
	model.Thermal.ParseTime = 190 * time.Millisecond
	withBatch(t, model, "status", "^XA^FDa^FS^XZ", func(x *zebraRig) {
		x.zebra.LoadRoll(0)
		if time.Sleep(time.Minute); x.firstJob().Printed != 0 {
			t.Error("the label is out, without paper")
		}
		x.zebra.PaperIn()
		if got := x.outcome(); got != "a = completed 1" {
			t.Error(got)
		}
	})
}

func TestBatchIsCanceledAtThePrinter(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"status", "count", "site"} {
		for label, paused := range map[int]bool{50: false, 175: true, 195: true} {
			t.Run(fmt.Sprint(kind, "/", label), func(t *testing.T) {
				withBatch(t, emulator.ZebraZT410, kind, batchOf200, func(x *zebraRig) {
					x.zebra.DuringPage(label, func() {
						if paused {
							x.zebra.Offline()
							time.AfterFunc(4*time.Second, x.zebra.Online)
						}
						time.AfterFunc(2*time.Second, func() {
							x.onWrite.Store(new(func(string) string {
								if x.onWrite.Store(nil); label == 175 { // the pause ends with the cancel
									x.zebra.Online()
								}
								return "~JA~HS"
							}))
						})
					})
					if out, _ := x.wantBounds(); out == 200 {
						t.Error("all labels are out")
					}
				})
			})
		}
	}
}

// The connection to a print server outlasts the printer's restart.
func TestBatchIsGoneAfterSilenceOrAStop(t *testing.T) {
	t.Parallel()
	for _, empty := range []bool{false, true} {
		withBatch(t, emulator.ZebraZT410, "status", batchOf200, func(x *zebraRig) {
			x.zebra.DuringPage(50, func() {
				if empty {
					x.zebra.PaperOut()
					time.AfterFunc(time.Minute, x.zebra.PaperIn)
				} else {
					x.onWrite.Store(new(func(string) string { return " " }))
				}
				time.AfterFunc(20*time.Second, func() {
					x.onWrite.Store(new(func(data string) string {
						if x.onWrite.Store(nil); empty {
							return "~JA" + data
						}
						return "~JA"
					}))
				})
			})
			x.wantBounds()
		})
	}
}

func TestFailoverDoublesNoBatch(t *testing.T) {
	t.Parallel()
	withBatch(t, emulator.ZebraZT410, "status", batchOf200, func(x *zebraRig) {
		x.fact(&queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{
			Name: "p", Settings: &queuepb.PrinterSettings{Devices: []string{"socket://zebra?status=zpl"}, InDoubt: "reprint"},
		}}})
		x.zebra.DuringPage(2, func() { x.lead() })
		x.zebra.DuringPage(190, func() {
			x.mu.Lock()
			defer x.mu.Unlock()
			if x.state.NeedsPerson(1) {
				t.Errorf("a running batch has an alarm: %s", x.state.Waits(1))
			}
		})
		time.Sleep(5 * time.Minute)
		if n, state := len(x.zebra.Pages()), queue.JobState(x.firstJob().State); n != 200 || state != queue.Completed {
			t.Errorf("%d labels, and the job is %v", n, state)
		}
	})
}

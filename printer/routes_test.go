package printer

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/head"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

// A route leads to a printer, directly or through a print head.
type route struct {
	*zebraRig
	options stream.Options
	dir     string
	server  atomic.Pointer[head.Server]
	hangsUp atomic.Bool // see idleConn
	off     atomic.Bool
	dials   atomic.Int64

	slow  atomic.Bool  // the line carries 100 kB a second
	cut   atomic.Bool  // it carries no new request, and no news of one that is given up
	delay atomic.Int64 // it takes a unit at once, and delivers it this much later
}

func (x *route) RoundTrip(r *http.Request) (*http.Response, error) {
	if x.cut.Load() {
		return nil, &device.Trouble{Reason: queue.WaitsForSite}
	}
	ctx, cancel := context.WithCancel(x.t.Context())
	var response *http.Response
	done := make(chan error, 1)
	go func() {
		defer cancel()
		var err error
		response, err = x.deliver(r.Clone(ctx))
		done <- err
	}()
	select {
	case err := <-done:
		return response, err
	case <-r.Context().Done():
		if !x.cut.Load() {
			cancel()
		}
		return nil, r.Context().Err()
	}
}

func (x *route) deliver(r *http.Request) (*http.Response, error) {
	if delay := time.Duration(x.delay.Load()); delay > 0 && r.URL.Path == "/v1/print" {
		unit, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(strings.NewReader(string(unit)))
		time.Sleep(delay)
	}
	if x.slow.Load() {
		r.Body = slowBody{r.Body, r.Context()}
	}
	body := &watchedBody{ReadCloser: r.Body}
	r.Body = body
	response, err := directLine{x.server.Load()}.RoundTrip(r)
	if body.err != nil {
		return nil, body.err
	}
	return response, err
}

// A watchedBody keeps its error, which net/http returns as that of the request.
type watchedBody struct {
	io.ReadCloser
	err error
}

func (b *watchedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if err != io.EOF {
		b.err = err
	}
	return n, err
}

type slowBody struct {
	io.ReadCloser
	ctx context.Context
}

func (b slowBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	time.Sleep(time.Duration(n) * 10 * time.Microsecond)
	return n, cmp.Or(b.ctx.Err(), err)
}

func (x *route) connect(ctx context.Context) (stream.Conn, error) {
	if x.dials.Add(1); x.off.Load() {
		return nil, syscall.EHOSTUNREACH
	}
	c, err := x.dial(ctx)
	if x.hangsUp.Load() {
		return idleConn{c.(net.Conn), time.AfterFunc(15*time.Second, func() { c.Close() })}, err
	}
	return c, err
}

const routeURI = "socket://printer"

func (x *route) startAgent() {
	p := stream.New("printer", x.connect, x.options)
	s, err := head.NewServer("", head.Options{Dir: x.dir, Printer: p, URI: routeURI, Open: func(string) (device.Stream, error) { return p, nil }})
	if err != nil {
		x.t.Fatal(err)
	}
	x.server.Store(s)
}

func onRoute(t *testing.T, atSite bool, model emulator.Options, o stream.Options, test func(*route)) {
	var opened device.Device
	driveZebra(t, model, func(*zebraRig) device.Device { return opened }, func(rig *zebraRig) {
		x := &route{zebraRig: rig, options: o, dir: t.TempDir()}
		x.fact(&queuepb.Command{Term: 1, Body: &queuepb.Command_RaiseVersion{RaiseVersion: &queuepb.RaiseVersion{Version: queue.Version}}})
		p, uri := stream.New("printer", x.connect, o), routeURI
		if opened = p; atSite {
			x.startAgent()
			defer func() { x.server.Load().Close() }()
			x.joinShop()
			opened, uri = head.AtSite(head.Site{Name: "shop", Agent: x, URI: uri, Describe: p.Describe}), uri+"?site=shop"
		}
		x.printer("p", uri)
		time.Sleep(time.Minute)
		test(x)
	})
}

var withoutPJL, withPJL = stream.Options{PJL: stream.Off}, stream.Options{PJL: stream.On}

// submitPages submits one unit with pages of 10 kB.
func (x *route) submitPages(pages int, ttl time.Duration) {
	m := &queuepb.Submit{Printer: "p", Format: document.OctetStream, Units: 1, Copies: 1, Ttl: int64(ttl)}
	x.submitDocument(m, strings.Repeat(strings.Repeat("x", 9999)+"\f", pages))
}

func (x *route) cancelJob(force bool) {
	x.fact(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 1, Force: force}}})
}

// end waits, and returns the number of pages and what the log says of the first job. The leader's sweep is late.
func (x *route) end() (pages int, job string) {
	time.Sleep(time.Minute)
	x.fact(&queuepb.Command{Term: x.term, Body: &queuepb.Command_Expire{Expire: &queuepb.Expire{Ttl: []uint64{1}}}})
	time.Sleep(2 * time.Minute)
	j := x.firstJob()
	job = queue.JobState(j.State).String()
	if d := j.InDoubt; d != nil {
		job += fmt.Sprintf(", doubt to %d: %s", cmp.Or(d.Last, j.Units), d.Why)
	}
	return len(x.zebra.Pages()), job
}

func (x *route) want(pages int, job string) {
	x.t.Helper()
	if n, got := x.end(); n != pages || got != job {
		x.t.Errorf("%d pages and %s, want %d and %s", n, got, pages, job)
	}
}

func (x *route) wantNeverStopped() {
	x.t.Helper()
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, c := range x.decided {
		if r := c.GetReport(); queue.Blocking(r.GetReason()) {
			x.t.Errorf("the printer counted as stopped: %v", r)
		}
	}
}

func TestDocumentStopsAtASiteAsItDoesLocally(t *testing.T) {
	t.Parallel()
	empty := func(x *route, stop func(), lasts time.Duration) {
		x.zebra.PaperOut()
		time.Sleep(8 * time.Second)
		stop()
		time.Sleep(lasts)
		x.zebra.PaperIn()
	}
	for name, stop := range map[string]func(*route){
		"cancel": func(x *route) { x.cancelJob(false) },
		"hold":   func(x *route) { x.hold(false) },
		"force":  func(x *route) { x.cancelJob(true) },
		"force, failover": func(x *route) {
			x.cut.Store(true)
			x.hold(true)
			time.Sleep(time.Millisecond)
			x.lead()
			x.cut.Store(false)
		},
		"empty, cancel": func(x *route) { empty(x, func() { x.cancelJob(false) }, time.Minute) },
		"empty, hold":   func(x *route) { empty(x, func() { x.hold(false) }, time.Minute) },
		"empty, force":  func(x *route) { empty(x, func() { x.hold(true) }, time.Second) },
		"empty, hold, force": func(x *route) {
			empty(x, func() { x.hold(false); time.Sleep(time.Second); x.hold(true) }, time.Second)
		},
	} {
		for kind, o := range map[string]stream.Options{"blind": withoutPJL, "PJL": withPJL} {
			t.Run(name+"/"+kind, func(t *testing.T) {
				run := func(atSite bool) (pages int, job string) {
					onRoute(t, atSite, emulator.Options{Buffer: 4096}, o, func(x *route) {
						x.submitPages(60, 0)
						x.zebra.Wait(x.t.Context(), func(p []emulator.Page) bool { return len(p) >= 2 })
						stop(x)
						pages, job = x.end()
						x.submitPages(1, 0)
						x.end()
						job += "; then " + x.job(2)
					})
					return pages, job
				}
				wantPages, want := run(false)
				if pages, job := run(true); job != want || pages > wantPages+1 || pages < wantPages-1 || pages > 15 {
					t.Errorf("%d pages and %s; locally %d and %s", pages, job, wantPages, want)
				}
			})
		}
	}
}

func TestUnitOnItsWay(t *testing.T) {
	t.Parallel()
	slowDial := func(x *route, d time.Duration) { x.onDial.Store(new(func() { time.Sleep(d) })) }
	for name, test := range map[string]func(*route){
		"canceled on the line": func(x *route) {
			x.slow.Store(true)
			x.submitPages(60, 0)
			time.Sleep(2 * time.Second)
			x.cancelJob(false)
			x.want(0, "canceled")
		},
		"device is removed": func(x *route) {
			x.submitPages(60, 0)
			time.Sleep(time.Second)
			x.cut.Store(true)
			x.cancelJob(true)
			time.Sleep(time.Millisecond)
			x.cut.Store(false)
			x.printer("p", "socket://other?member=2")
			if pages, _ := x.end(); pages > 20 {
				x.t.Errorf("%d pages", pages)
			}
		},
		"expires on the line": func(x *route) {
			x.slow.Store(true)
			x.submitPages(60, 2*time.Second)
			x.want(0, "aborted")
			x.wantNeverStopped()
		},
		"expires in a buffer": func(x *route) {
			x.delay.Store(int64(3 * time.Second))
			x.submitPages(1, 2*time.Second)
			x.want(0, "aborted")
			x.wantNeverStopped()
		},
		"refilled just after the ttl": func(x *route) {
			x.zebra.PaperOut()
			x.submitPages(1, 10*time.Second)
			time.AfterFunc(10*time.Second+time.Millisecond, x.zebra.PaperIn)
			x.want(0, "aborted")
		},
		"expires while the line is cut": func(x *route) {
			slowDial(x, 3*time.Second)
			x.submitPages(1, 2*time.Second)
			time.Sleep(time.Second)
			x.cut.Store(true)
			time.Sleep(time.Minute)
			x.cut.Store(false)
			x.want(0, "aborted")
		},
		"begun in time": func(x *route) {
			x.submitPages(60, 2*time.Second)
			x.want(60, "completed")
			x.wantNeverStopped()
		},
		"long transfer": func(x *route) {
			x.slow.Store(true)
			x.submitPages(320, 0)
			x.want(320, "completed")
			x.wantNeverStopped()
		},
		"failover": func(x *route) {
			x.submitPages(60, 0)
			time.Sleep(2 * time.Second)
			x.lead()
			x.want(60, "completed")
			x.wantNeverStopped()
		},
		"printer wakes up": func(x *route) {
			slowDial(x, 8*time.Second)
			x.submitPages(1, 0)
			x.want(1, "completed")
			x.wantNeverStopped()
		},
		"printer hangs": func(x *route) {
			x.zebra.Hang(true)
			x.submitPages(1, 0)
			time.Sleep(20 * time.Second)
			for range 100 {
				time.Sleep(time.Second)
				expect(x.t, x.reason(1), queue.Offline)
			}
			x.zebra.Hang(false)
			x.want(1, "completed")
		},
	} {
		t.Run(name, func(t *testing.T) { onRoute(t, true, emulator.Options{}, withPJL, test) })
	}
}

// An idleConn is closed by its printer after 15 seconds without data. As with TCP, writing still succeeds then.
type idleConn struct {
	net.Conn
	timer *time.Timer
}

func (c idleConn) Read(p []byte) (int, error) {
	_, _ = c.Conn.Read(p) // the printer says nothing
	return 0, io.EOF
}

func (c idleConn) Write(p []byte) (int, error) {
	if !c.timer.Stop() {
		return len(p), nil
	}
	defer c.timer.Reset(15 * time.Second)
	return c.Conn.Write(p)
}

func (idleConn) SetWriteDeadline(time.Time) error { return nil }

func TestPrinterHangsUpWhileTheLineIsCut(t *testing.T) {
	t.Parallel()
	onRoute(t, true, emulator.Options{}, withoutPJL, func(x *route) {
		x.hangsUp.Store(true)
		x.zebra.DuringPage(2, func() { x.cut.Store(true) })
		x.submit("p", "a\fb\fc\f")
		time.Sleep(time.Minute)
		if n := len(x.zebra.Pages()); n != 2 {
			x.t.Errorf("%d pages before the line is back", n)
		}
		x.cut.Store(false)
		x.want(6, "completed")
	})
}

func TestAgentRestartsInABatch(t *testing.T) {
	t.Parallel()
	onRoute(t, true, emulator.ZebraZT410, stream.Options{PJL: stream.Off, HostStatus: true, CountLabels: true}, func(x *route) {
		x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.ZPL, Units: 1, Copies: 1}, batchOf200)
		time.Sleep(2 * time.Second)
		x.cut.Store(true)
		x.server.Load().Close()
		time.Sleep(2 * time.Second)
		expect(x.t, x.reason(1), queue.WaitsForSite)
		x.startAgent()
		x.cut.Store(false)
		x.driver.SiteArrived("shop")
		for range 50 {
			time.Sleep(time.Second)
			expect(x.t, x.reason(1), "")
		}
		x.want(200, "completed")
	})
}

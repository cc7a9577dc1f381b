package printer

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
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
	"printq/printer/agent"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/reach"
	"printq/printer/site/tunnel"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

// The ways to a printer.
const (
	direct     = "direct"
	behindHead = "head"
	atShop     = "site"
)

// A route leads to the printer p in one of these ways, in virtual time.
type route struct {
	query  string       // of a URI that replaces options, if only a URI can set them
	claims atomic.Int32 // requests other than units that the agent is serving

	*zebraRig
	way     string
	uri     string    // in the log
	spare   *zebraRig // a local printer of the same model, at spareURI
	options stream.Options
	dir     string
	server  atomic.Pointer[agent.Server]
	hangsUp atomic.Bool // see idleConn
	off     atomic.Bool
	silent  atomic.Bool // it is off, and no router says so
	dials   atomic.Int64

	slow  atomic.Bool  // the line carries 100 kB a second
	cut   atomic.Bool  // it carries no new request, and no news of one that is given up
	delay atomic.Int64 // it takes a unit at once, and delivers it this much later

	lostJob atomic.Uint64 // it loses the units of this job
}

func (x *route) RoundTrip(r *http.Request) (*http.Response, error) {
	if x.cut.Load() {
		return nil, errors.Join(&device.Trouble{Reason: queue.WaitsForSite}, tunnel.ErrNotConnected)
	}
	if strings.Contains(r.Header.Get("Printq-Unit"), fmt.Sprintf(`"job":%d,`, x.lostJob.Load())) {
		return nil, io.ErrUnexpectedEOF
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

func (x *route) countClaim(r *http.Request) (done func()) {
	if r.URL.Path == "/v1/print" {
		return func() {}
	}
	x.claims.Add(1)
	return func() { x.claims.Add(-1) }
}

func (x *route) deliver(r *http.Request) (*http.Response, error) {
	defer x.countClaim(r)()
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
	if x.silent.Load() {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second+time.Millisecond)
		defer cancel()
		<-ctx.Done()
		return nil, errors.New("dial tcp printer:9100: i/o timeout")
	}
	c, err := x.dial(ctx)
	if x.hangsUp.Load() {
		return idleConn{c.(net.Conn), time.AfterFunc(15*time.Second, func() { c.Close() })}, err
	}
	return c, err
}

const routeURI, spareURI = "socket://printer", "socket://spare"

func (x *route) startAgent() { x.startAgentFor(routeURI, x.newStream("printer", x.connect)) }

func (x *route) startAgentFor(uri string, p device.Stream) {
	o := agent.Options{Dir: x.dir, Printer: p, URI: uri, Secret: "secret"}
	if x.way == atShop {
		o.Secret, o.Open = "", func(string) (device.Stream, error) { return p, nil }
	}
	s, err := newAgent(o)
	if err != nil {
		x.t.Fatal(err)
	}
	x.server.Store(s)
}

// newAgent starts an agent on a directory that may have been used before. No parallel test can fork meanwhile: until its exec, the
// child would keep the shared lock with which head.db is checked, and the agent's wait for that lock takes no real time here.
func newAgent(o agent.Options) (*agent.Server, error) {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	return agent.NewServer("", o)
}

// listen returns a rig that is only a listener so far.
func (l *fakeLog) listen() *zebraRig {
	x := &zebraRig{fakeLog: l, conns: make(chan net.Conn, 100)}
	x.closed, x.close = context.WithCancel(l.t.Context())
	return x
}

// plugIn starts a printer, which the caller closes.
func (l *fakeLog) plugIn(model emulator.Options) *zebraRig { return l.plugInWith(model, nil) }

// plugInWith is like plugIn. With a key, the printer speaks TLS.
func (l *fakeLog) plugInWith(model emulator.Options, key *emulator.Key) *zebraRig {
	model.PageTime, model.Thermal.Count = cmp.Or(model.PageTime, 300*time.Millisecond), 1000
	x := l.listen()
	x.zebra = emulator.NewJetDirect(model)
	go x.zebra.ServeTLS(x, key)
	return x
}

// serveHead serves HTTPS as printq head does, and returns the device that leads there.
func (x *route) serveHead() device.Device {
	key, _, err := agent.LoadKey(x.dir)
	if err != nil {
		x.t.Fatal(err)
	}
	port := x.listen()
	s := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if x.cut.Load() {
			panic(http.ErrAbortHandler)
		}
		defer x.countClaim(r)()
		x.server.Load().ServeHTTP(w, r)
	})}
	go s.Serve(tls.NewListener(port, agent.TLSConfig(key)))
	x.t.Cleanup(func() { s.Close(); time.Sleep(time.Minute) })
	return agent.New("head:8634", "secret", "", reach.Unlimited().At("", func(context.Context, reach.Ports, string, time.Duration) (net.Conn, error) {
		here, near := net.Pipe() // the copies are buffers, without which both ends of TLS may wait to write
		far, there := net.Pipe()
		go func() { io.Copy(far, near); far.Close() }()
		go func() { io.Copy(near, far); near.Close() }()
		port.conns <- there
		return here, nil
	}))
}

func onRoute(t *testing.T, atSite bool, model emulator.Options, o stream.Options, test func(*route)) {
	onWay(t, map[bool]string{false: direct, true: atShop}[atSite], model, o, test)
}

func onWay(t *testing.T, way string, model emulator.Options, o stream.Options, test func(*route)) {
	(&route{way: way, uri: routeURI, options: o, dir: t.TempDir()}).connectTo(t, model, test)
}

// newStream returns a device with the route's options.
func (x *route) newStream(name string, dial stream.Dial) *stream.Device {
	if x.query == "" {
		return stream.New(name, dial, x.options)
	}
	pipes := reach.Unlimited().At("pipes", func(ctx context.Context, _ reach.Ports, _ string, _ time.Duration) (net.Conn, error) {
		c, err := dial(ctx)
		pipe, _ := c.(net.Conn)
		return pipe, err
	})
	d, err := Opener{Policy: pipes}.Open("socket://127.0.0.1?" + x.query)
	if err != nil {
		x.t.Fatal(err)
	}
	return d.(*stream.Device)
}

// connectTo builds the route to a printer of the given model, and runs the test.
func (x *route) connectTo(t *testing.T, model emulator.Options, test func(*route)) {
	var opened device.Device
	way, o := x.way, x.options
	driveWith(t, 0, func(_ *fakeLog, driver *Options) {
		driver.Open = func(uri string) (device.Device, error) {
			if uri == spareURI {
				return x.newStream("spare", x.spare.dial), nil
			}
			return opened, nil
		}
	}, func(l *fakeLog, _ []*fakeDevice) {
		var key *emulator.Key
		if o.TLS != nil {
			key = emulator.NewKey()
		}
		x.zebraRig, x.spare = l.plugInWith(model, key), l.plugInWith(model, key)
		x.key = key
		defer x.zebra.Close()
		defer x.spare.zebra.Close()
		p := x.newStream("printer", x.connect)
		if opened = p; way != direct {
			x.startAgent()
			defer func() { x.server.Load().Close() }()
		}
		switch way {
		case behindHead:
			opened, x.uri = x.serveHead(), "head://head"
		case atShop:
			x.joinShop()
			opened, x.uri = agent.AtSite(agent.Site{Name: "shop", Agent: x, URI: routeURI, Describe: p.Describe}), routeURI+"?site=shop"
		}
		x.printer("p", x.uri)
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

func slowDial(x *route, d time.Duration) { x.onDial.Store(new(func() { time.Sleep(d) })) }

func TestUnitOnItsWay(t *testing.T) {
	t.Parallel()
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
		"expires while the line is cut": func(x *route) {
			slowDial(x, 3*time.Second)
			x.submitPages(1, 2*time.Second)
			time.Sleep(time.Second)
			x.cut.Store(true)
			time.Sleep(time.Minute)
			x.cut.Store(false)
			x.want(0, "aborted")
		},
		"long transfer": func(x *route) {
			x.slow.Store(true)
			x.submitPages(320, 0)
			x.want(320, "completed")
			x.wantNeverStopped()
		},
		"another agent joins": func(x *route) {
			x.cut.Store(true)
			x.server.Load().Close()
			x.submitPages(3, 0)
			x.submitPages(1, 0)
			time.Sleep(time.Second)
			x.lead()
			code := []byte(strings.Repeat("c", 32))
			x.fact(&queuepb.Command{Body: &queuepb.Command_InviteSite{InviteSite: &queuepb.InviteSite{Name: "shop", Sha256: code, Expires: 1 << 62, Renew: true}}})
			x.fact(&queuepb.Command{Body: &queuepb.Command_JoinSite{JoinSite: &queuepb.JoinSite{Sha256: code, Key: code}}})
			x.dir = x.t.TempDir()
			x.startAgent()
			x.cut.Store(false)
			x.want(4, "completed")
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
		if n := len(x.zebra.Pages()); n < 2 || n > 4 { // the agent may hold two more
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

// A head that is back waits for the labels that its printer still has. Nobody has to help meanwhile.
func TestRestartedHeadAnswersWhileBatchDrains(t *testing.T) {
	t.Parallel()
	onWay(t, behindHead, contractPrinters["count"].model, contractPrinters["count"].options, func(x *route) {
		x.submitDocument(&queuepb.Submit{Printer: "p", Format: document.ZPL, Units: 1, Copies: 1}, "^XA^FDx^FS^PQ300^XZ")
		x.awaitSheets(3)
		x.cut.Store(true)
		x.server.Load().Close()
		time.Sleep(3 * time.Second)
		expect(t, x.reason(1), queue.Offline)
		x.startAgent()
		x.cut.Store(false)
		for time.Sleep(10 * time.Second); len(x.zebra.Pages()) < 300; time.Sleep(time.Second) {
			if d := x.drive(); d.Reason != "" {
				x.t.Errorf("at label %d: %s: %s", len(x.zebra.Pages()), d.Reason, d.Detail)
				break
			}
		}
		x.want(300, "completed")
	})
}

package printer

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"printq/integration/emulator"
	"printq/printer/agent"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/language"
	"printq/printer/reach"
	"printq/printer/render"
	"printq/printer/site/tunnel"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

// A defaultPrinter has the URI that printer add proposes for it (see TestEmulators in printer/detect).
// SNMP is off for a loopback address.
type defaultPrinter struct {
	name, uri     string
	model         emulator.Options
	format        string
	sheet, batch  string                       // patterns for one sheet, and for a quantity of identical ones
	job           func(first, last int) string // replaces sheet if a job is more than its sheets
	key           *emulator.Key                // for TLS, or nil
	rendered      bool                         // its jobs are PDFs, and format is what printq makes of them
	drawer        bool                         // each job opens a cash drawer
	ttl           time.Duration                // of each job
	oneSheet      bool                         // in each job
	onWiFi        bool                         // see stalls
	beforeUpgrade bool                         // its cluster begins with the previous version
	asksAfterKill bool                         // it reports only on the leader's connection, and has no counter
}

const stationSocket = "socket://127.0.0.1?"

var defaultPrinters = []defaultPrinter{
	{
		name: "zebra", uri: stationSocket + "status=zpl&dpi=203&count=on&rewrite=on", model: movingZebra(),
		format: document.ZPL, sheet: "^XA^FDsheet%d^FS^XZ", batch: "^XA^FDsheet%d^FS^PQ%d^XZ",
	},
	{
		name: "laser", uri: stationSocket + "speaks=pclxl,pcl,ps&media=A4&pjl=on", model: contractPrinters["laser"].model,
		format: document.Text, sheet: "sheet%d\n\f",
	},
	{
		name: "uncounted", uri: stationSocket + "speaks=pcl&media=A4&pjl=on",
		model:  emulator.Options{NoPageCount: true, PageTime: time.Second, Mechanics: contractPrinters["laser"].model.Mechanics},
		format: document.Text, sheet: "sheet%d\n\f", asksAfterKill: true,
	},
	{name: "ipp", uri: "ipp://127.0.0.1/ipp/print", model: contractPrinters["laser"].model, format: document.Text, sheet: "sheet%d\n\f"},
	{
		name: "receipts", uri: stationSocket + "status=escpos&dpi=180&count=on", model: emulator.EpsonTMT88V,
		format: document.ESCPOS, sheet: "\x1b@sheet%d\n\x1dVB\x00", oneSheet: true,
	},
	{
		name: "star", uri: stationSocket + "status=star&speaks=starprnt&dpi=203", model: emulator.StarMCPrint3,
		format: language.StarPRNT, sheet: "\x1b@sheet%d\n\x1bd3", oneSheet: true,
	},
}

// A station is a shift at a defaultPrinter. Each leader has a new Driver, so it knows only what the log says.
// At a site, a socket printer is behind a real print head. For an IPP printer, the agent only forwards connections, so it is left out.
type station struct {
	shift
	printer  defaultPrinter
	pageTime time.Duration
	engine   *emulator.Engine
	power    interface {
		PowerOff()
		PowerOn() error
	}
	renderer   *render.Renderer // nil unless the jobs are rendered
	wiFi       *stalls          // nil: a cable
	line       *line            // of the leader
	agentLine  *line
	stopDriver func()

	ordered, printed []uint64 // sheets, numbered as in a shift
	sizes            []int    // the number of sheets of each job
	ended, checked   int      // jobs and sheets
	questions        []string
}

// A line holds the connections of one process to the printer. They are pipes: no address is dialed.
type line struct {
	port *zebraRig
	idle *os.File
	wiFi *stalls
	torn atomic.Bool // the line has stopped delivering

	mu    sync.Mutex // guards what follows
	down  bool
	tear  string // see tearAfter
	kept  int    // how many bytes of tear are delivered
	conns []net.Conn
}

func (s *station) newLine() *line {
	fd, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		s.t.Fatal(err)
	}
	l := &line{port: s.zebraRig, wiFi: s.wiFi, idle: os.NewFile(uintptr(fd), "idle")}
	s.t.Cleanup(func() { l.idle.Close() })
	return l
}

func (l *line) open(uri string) (device.Device, error) {
	d, err := Opener{Policy: reach.Unlimited().At("pipes", l.dial)}.Open(uri)
	if err == nil && l.wiFi != nil && strings.Contains(uri, "snmp=on") {
		wifi(l.wiFi.datagram).carrySNMP(d.(*stream.Device), func() *emulator.JetDirect { return l.port.zebra })
	}
	return d, err
}

func (l *line) dial(context.Context, reach.Ports, string, time.Duration) (net.Conn, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.down {
		return nil, tunnel.ErrNotConnected
	}
	here, there := net.Pipe()
	l.port.conns <- there
	l.conns = append(l.conns, here)
	if l.wiFi != nil {
		here = l.wiFi.carry(here)
	}
	return acknowledgedConn{tearingConn{here, l}, l.idle}, nil
}

// tearAfter makes the line deliver nothing that follows the text.
func (l *line) tearAfter(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tear, l.kept = text, len(text)
}

// tearBefore is like tearAfter, but does not deliver the text either.
func (l *line) tearBefore(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tear, l.kept = text, 0
}

type tearingConn struct {
	net.Conn
	line *line
}

func (c tearingConn) Write(p []byte) (int, error) {
	c.line.mu.Lock()
	tear, kept := c.line.tear, c.line.kept
	c.line.mu.Unlock()
	at := bytes.Index(p, []byte(tear))
	if tear == "" || at < 0 {
		return c.Conn.Write(p)
	}
	n, _ := c.Conn.Write(p[:at+kept])
	c.line.torn.Store(true)
	time.Sleep(5 * time.Second) // the test kills the sender meanwhile
	return n, net.ErrClosed
}

// An acknowledgedConn is a pipe that tells the driver that all data has arrived, as TCP would. A write to a pipe returns only then.
// The driver asks the kernel, so the answer comes from the empty queue of an unconnected socket.
type acknowledgedConn struct {
	net.Conn
	idle *os.File
}

func (c acknowledgedConn) SyscallConn() (syscall.RawConn, error) { return c.idle.SyscallConn() }

func (l *line) setDown(down bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.conns {
		c.Close()
	}
	l.down, l.conns = down, nil
}

// A shopLine tells the driver whether the site has a tunnel. Requests take the station's route.
type shopLine struct {
	Sites
	line *line
}

func (shopLine) Expect(string) {}

func (s shopLine) Reaches(string) bool {
	s.line.mu.Lock()
	defer s.line.mu.Unlock()
	return !s.line.down
}

func atStation(t *testing.T, p defaultPrinter, way string, seed uint64, test func(*station)) {
	synctest.Test(t, func(t *testing.T) {
		s := &station{printer: p}
		s.route = &route{zebraRig: newFakeLog(t).listen(), way: way, uri: p.uri, dir: t.TempDir()}
		if p.beforeUpgrade {
			s.state = queue.NewAt("c", queue.Version-1)
		}
		s.random, s.ledUntil = rand.New(rand.NewPCG(seed, 0)), map[uint64]time.Time{}
		if p.onWiFi {
			s.wiFi = newStalls(seed)
			t.Cleanup(func() { time.Sleep(time.Minute) }) // for the data that is held up
		}
		if p.rendered {
			s.renderer = newVirtualRenderer(t)
		}
		defer s.switchOn().Close()
		s.startLeader()
		defer s.killLeader()
		if s.hasHead() {
			s.joinShop()
			s.uri += "&site=shop"
			s.startHead()
			defer func() { s.server.Load().Close() }()
		} else if way == atShop {
			s.joinShop()
			s.uri += "?site=shop"
		}
		s.fakeLog.printer("p", s.uri)
		time.Sleep(time.Minute)
		test(s)
	})
}

func (s *station) speaksIPP() bool { return strings.HasPrefix(s.printer.uri, "ipp:") }
func (s *station) hasHead() bool   { return s.way == atShop && !s.speaksIPP() }

// switchOn starts the printer, at a random speed.
func (s *station) switchOn() io.Closer {
	model := s.printer.model
	s.pageTime = s.between(max(model.PageTime, 200*time.Millisecond), 2*time.Second)
	if s.speaksIPP() {
		p := emulator.NewIPP(emulator.IPPOptions{PageTime: s.pageTime, Mechanics: model.Mechanics})
		s.engine, s.power = &p.Engine, p
		go p.Serve(&spoolerRig{conns: s.conns, closed: s.closed, close: s.close})
		return p
	}
	model.PageTime, model.Thermal.Count = s.pageTime, 1000
	s.zebra = emulator.NewJetDirect(model)
	s.engine, s.power = &s.zebra.Engine, s.zebra
	go s.zebra.ServeTLS(s.zebraRig, s.printer.key)
	return s.zebra
}

func (s *station) startLeader() {
	own := s.newLine()
	o := Options{Member: 1, Sites: shopLine{line: own}, Renderer: s.renderer}
	if s.renderer != nil {
		o.Dir = s.t.TempDir()
	}
	o.Open = func(string) (device.Device, error) {
		d, err := own.open(s.printer.uri)
		if err == nil && s.hasHead() {
			d = agent.AtSite(agent.Site{Name: "shop", Agent: s.route, URI: s.printer.uri, Describe: d.(*stream.Device).Describe})
		}
		return d, err
	}
	driver := New(s.fakeLog, o)
	ctx, cancel := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = driver.Run(ctx) })
	s.t.Cleanup(running.Wait)
	s.line, s.driver, s.stopDriver = own, driver, cancel
	s.lead()
}

// killLeader lets the leader send nothing more. Its decisions that are not committed are lost.
func (s *station) killLeader() {
	s.mu.Lock()
	s.ledUntil[s.term] = time.Now().Add(-100 * time.Millisecond) // its last heartbeat
	s.term++
	s.mu.Unlock()
	s.line.setDown(true)
	s.lose()
	s.stopDriver()
}

func (s *station) replaceLeader(after time.Duration) {
	s.killLeader()
	time.Sleep(after)
	s.startLeader()
}

func (s *station) restartLeader() {
	s.handOver()
	s.lose()
	time.Sleep(10 * time.Millisecond) // the driver closes its connections
	s.replaceLeader(0)
}

func (s *station) startHead() {
	s.agentLine = s.newLine()
	d, err := s.agentLine.open(s.printer.uri)
	if err != nil {
		s.t.Fatal(err)
	}
	s.startAgentFor(s.printer.uri, d.(device.Stream))
}

// restartAgent stops the agent in an orderly way, and starts it again a few seconds later.
func (s *station) restartAgent() {
	if s.hasHead() {
		ctx, cancel := context.WithTimeout(s.t.Context(), agent.FinishTime)
		defer cancel()
		s.server.Load().Drain(ctx)
		s.cutLine()
		s.server.Load().Close()
	}
	s.line.setDown(true)
	if time.Sleep(s.between(time.Second, 5*time.Second)); s.hasHead() {
		s.startHead()
	}
	s.line.setDown(false)
	s.cut.Store(false)
	s.driver.SiteArrived("shop")
}

// order submits a job of so many sheets, which are identical in a batch.
func (s *station) order(sheets int, batch bool) {
	s.sizes = append(s.sizes, sheets)
	first, data := uint64(100*len(s.sizes)+1), ""
	if batch {
		data, s.ordered = fmt.Sprintf(s.printer.batch, first, sheets), append(s.ordered, slices.Repeat([]uint64{first}, sheets)...)
	} else {
		for n := range uint64(sheets) {
			data, s.ordered = data+fmt.Sprintf(s.printer.sheet, first+n), append(s.ordered, first+n)
		}
	}
	if s.printer.rendered {
		s.submitCoded(int(first), sheets)
		return
	}
	if s.printer.job != nil {
		data = s.printer.job(int(first), int(first)+sheets-1)
	}
	s.mu.Lock()
	intake := &queuepb.Intake{Edition: s.state.Edition()}
	s.mu.Unlock()
	_, found, err := document.Read(strings.NewReader(data), document.Hints{Edition: intake.Edition, Speaks: []string{s.printer.format}}, io.ReadAll)
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range found.Runs {
		intake.Quantities = append(intake.Quantities, &queuepb.Quantity{Units: r.Units, Pieces: r.Pieces, Obstacle: r.Obstacle})
	}
	s.submitDocument(&queuepb.Submit{Printer: "p", Format: found.Format, Units: found.Units, Pages: found.Pages, Copies: 1, Intake: intake, Ttl: int64(s.printer.ttl)}, data)
}

// paper returns the numbers of the whole sheets.
func (s *station) paper() []uint64 {
	for _, p := range s.engine.Pages()[s.taken[0]:] {
		if s.taken[0]++; p.Torn {
			continue
		}
		n := numberOn(p)
		if s.printer.rendered {
			n = s.codeOn(p)
		}
		if n == 0 {
			s.t.Fatalf("a sheet is blank or mixed: %q", p.Data)
		}
		s.printed = append(s.printed, n)
	}
	return slices.Clone(s.printed)
}

package printer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/internal/wait"
	"printq/printer/document"
	"printq/printer/language"
	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

// A dayPrinter is a kind of printer with the options that printer add proposes.
type dayPrinter struct {
	defaultPrinter
	confirms bool
	programs []func(first, last int) string // other shapes of a job than defaultPrinter's
	noPause  bool                           // it has no such key
	peels    bool
}

// burst returns how many sheets are ordered at once. A till has few sales waiting, because a drawer opens only within 30 seconds.
func (p dayPrinter) burst() int {
	if p.drawer {
		return 3
	}
	return 8
}

// eachLabel returns a program that writes a header, and then the pattern for each label.
func eachLabel(header, pattern string) func(first, last int) string {
	return func(first, last int) string {
		data := header
		for n := first; n <= last; n++ {
			data += fmt.Sprintf(pattern, n)
		}
		return data
	}
}

// zebraPrograms are shaped like the output of ZebraDesigner, BarTender, CUPS and a carrier's web service.
var zebraPrograms = []func(first, last int) string{
	eachLabel("\x10CT~~CD,~CC^~CT~\r\n^XA~TA000~JSN^LT0^MNW^MTD^PON^PMN^LH0,0^JMA^PR4,4~SD15^JUS^LRN^CI0^XZ\r\n",
		"^XA\r\n^MMT\r\n^PW812\r\n^LL0406\r\n^LS0\r\n^FT40,80^A0N,28,28^FH\\^FDsheet%d^FS\r\n^PQ1,0,1,Y^XZ\r\n"),
	eachLabel("<xpml><page quantity='0' pitch='50.8 mm'></xpml>^XA\r\n^SZ2^JMA\r\n^MCY^PMN\r\n^PW812\r\n~JSN\r\n^JZY\r\n^LH0,0^LRN\r\n^XZ\r\n",
		"<xpml></page></xpml><xpml><page quantity='1' pitch='50.8 mm'></xpml>^XA\r\n^FT90,90\r\n^CI0\r\n^AAN,27,15^FDsheet%d^FS\r\n^PQ1,0,1,Y\r\n^XZ\r\n"),
	eachLabel("~DGR:LOGO.GRF,1,1,FF\r\n", "^XA^FO0,0^XGR:LOGO.GRF,1,1^FS^FO90,90^FDsheet%d^FS^XZ\r\n"),
	eachLabel("", "~DGR:CUPS.GRF,1,1,\nFF\n^XA\n^POI\n^PW812\n^FO0,0^XGR:CUPS.GRF,1,1^FS^FDsheet%d^FS\n^XZ\n^XA\n^IDR:CUPS.GRF^FS\n^XZ\n"),
	eachLabel("", "^XA^LRN^MNY^MFN,N^LH10,12^MCY^POI^PW812^CI27\n^FO15,7^A0N,20,24^FDsheet%d^FS\n^FO66,792^BY3^BCN,208,N,N,N,A^FD1Z999^FS\n^XZ\n"),
}

func dayPrinters() []dayPrinter {
	zebra := dayPrinter{defaultPrinter: defaultPrinterNamed("zebra"), confirms: true, programs: zebraPrograms}
	peeler := zebra
	peeler.name, peeler.peels, peeler.model.PrintMode = "peeler", true, "1"
	tsc := defaultPrinter{
		name: "tsc", uri: stationSocket + "status=tspl&dpi=203", model: emulator.TSCTE210, format: document.TSPL,
		sheet: "SIZE 2,1\r\nCLS\r\nTEXT 1,1,\"1\",0,1,1,\"sheet%d\"\r\nPRINT 1\r\n",
	}
	brother := defaultPrinter{
		name: "ql", uri: stationSocket + "status=ql&snmp=on", model: emulator.BrotherQL820NWB, format: language.QL,
		job: func(first, last int) string { return driverJob(first, last, "") },
	}
	peelingTSC := dayPrinter{defaultPrinter: tsc, peels: true}
	peelingTSC.name = "tsc-peeler"
	uncounted := dayPrinter{defaultPrinter: zebra.defaultPrinter, programs: zebraPrograms}
	uncounted.name, uncounted.uri = "zebra-uncounted", stationSocket+"status=zpl&dpi=203&window=auto&rewrite=on"
	uncounted.model.Thermal.NoCount = true
	secure := zebra
	secure.name, secure.key = "zebra-tls", emulator.NewKey()
	secure.uri = strings.Replace(zebra.uri, "?", ":9143?tls=on&pin="+secure.key.Pin()+"&", 1)
	rendered := dayPrinter{defaultPrinter: zebra.defaultPrinter, confirms: true}
	rendered.name, rendered.uri = "zebra-pdf", zebra.uri+"&media=2x3in"
	rendered.rendered, rendered.batch = true, ""
	epson := dayPrinter{defaultPrinter: defaultPrinterNamed("receipts"), confirms: true, noPause: true}
	epson.uri = stationSocket + "status=escpos&dpi=180&count=on"
	all := []dayPrinter{
		zebra, peeler, uncounted, secure, rendered,
		{defaultPrinter: tsc},
		peelingTSC,
		{defaultPrinter: brother, noPause: true},
		epson, epson.asTill(),
		{defaultPrinter: defaultPrinterNamed("laser"), confirms: true},
		{defaultPrinter: defaultPrinterNamed("uncounted")},
		{defaultPrinter: defaultPrinterNamed("ipp"), confirms: true},
	}
	for _, star := range starPrinters {
		all = append(all, dayPrinter{defaultPrinter: star, confirms: true, noPause: true})
	}
	return append(all, all[len(all)-1].asTill())
}

// asTill returns a receipt printer whose jobs are PDFs that open the cash drawer.
func (p dayPrinter) asTill() dayPrinter {
	p.name += "-till"
	p.rendered, p.drawer = true, true
	return p
}

// A day is a station on Wi-Fi, with a person who attends to the printer.
type day struct {
	*station
	dayPrinter
	stopped atomic.Int64 // until when, in Unix seconds, an alarm is justified
	alarm   atomic.Pointer[string]
	pulses  int // how many pulses have been checked
}

// dayEvents are the events of class 1 in docs/internals/fault-model.md that happen daily. Late answers overlap with all of them.
var dayEvents = []struct {
	name   string
	happen func(*day)
}{
	{"late answers", func(d *day) { d.orderSome() }},
	{"roll change", func(d *day) {
		if d.model.Thermal.Language == "" || d.random.IntN(2) == 0 {
			d.orderSome()
			d.stop(d.paperOut, d.paperIn) // the current sheet still comes out
			return
		}
		d.stopped.Store(math.MaxInt64)
		left := len(d.paper()) + d.random.IntN(d.burst()-1)
		d.zebra.LoadRoll(left - len(d.paper())) // the roll ends inside a label or receipt
		d.orderSheets()
		d.awaitPaper(left)
		time.Sleep(10*time.Second + d.model.Thermal.PeelTime)
		d.stop(func() {}, d.paperIn)
	}},
	{"pause", func(d *day) {
		d.orderSome()
		if d.noPause {
			return
		} else if d.speaksIPP() {
			d.stop(d.engine.Offline, d.engine.Online)
		} else {
			d.stop(d.zebra.Offline, d.zebra.Online)
		}
	}},
	{"off between jobs", func(d *day) {
		d.stop(func() { d.power.PowerOff(); d.order(1, false) }, func() { _ = d.power.PowerOn() }) // it has no port that could be taken
		d.orderSome()
	}},
	{"cancel", func(d *day) {
		first := len(d.sizes)
		d.orderSome()
		job := uint64(first + 1 + d.random.IntN(len(d.sizes)-first))
		d.fact(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job}}})
	}},
	{"planned restart", func(d *day) {
		d.orderSome()
		if d.way == atShop && d.random.IntN(2) == 0 {
			d.restartAgent()
		} else {
			d.restartLeader()
		}
	}},
}

// orderSome submits a burst of sheets, and returns at a random moment at which some are still to print.
func (d *day) orderSome() {
	out := len(d.paper())
	d.orderSheets()
	d.awaitPaper(out + d.random.IntN(d.burst()-1))
	time.Sleep(d.between(0, d.pageTime))
}

func (d *day) orderSheets() {
	for left := d.burst(); left > 0; {
		sheets := 1
		if !d.oneSheet && d.random.IntN(3) == 0 {
			sheets += d.random.IntN(left)
		}
		d.station.printer.job = d.job
		if n := d.random.IntN(len(d.programs) + 2); n < len(d.programs) {
			d.station.printer.job = d.programs[n]
			d.order(sheets, false)
		} else {
			d.order(sheets, d.batch != "" && n%2 == 0)
		}
		left -= sheets
		time.Sleep(d.between(time.Millisecond, d.pageTime/2))
	}
}

// awaitPaper waits until so many sheets are out. If they never are, finishEvent says why.
func (d *day) awaitPaper(sheets int) {
	for until := time.Now().Add(time.Hour); len(d.paper()) < sheets && time.Now().Before(until); {
		time.Sleep(d.pageTime / 2)
	}
}

func (d *day) paperOut() {
	if d.speaksIPP() {
		d.engine.PaperOut()
	} else {
		d.zebra.PaperOut()
	}
}

func (d *day) paperIn() {
	if d.speaksIPP() {
		d.engine.PaperIn()
	} else {
		d.zebra.PaperIn()
	}
}

// stop keeps the printer from printing for up to two minutes. An alarm is justified until printq has had time to notice the end.
func (d *day) stop(begin, end func()) {
	lasts := d.between(5*time.Second, 2*time.Minute)
	d.stopped.Store(time.Now().Add(lasts + maxRetry + 15*time.Second).Unix())
	begin()
	time.Sleep(lasts)
	end()
}

// watchAlarms notes any alarm that the printer does not justify.
func (d *day) watchAlarms(ctx context.Context) {
	for wait.Sleep(ctx, time.Second/4) == nil {
		d.mu.Lock()
		for _, a := range d.state.Alarms("p") {
			if time.Now().Unix() > d.stopped.Load() && a.Need != "in-doubt" {
				d.alarm.Store(new(fmt.Sprint(a.Need, ": ", d.state.Drive(1).Reason, ": ", d.state.Drive(1).Detail)))
			}
		}
		d.mu.Unlock()
	}
}

// finishEvent waits until all jobs have ended, and checks their paper. It returns what has interrupted a person, by kind.
func (d *day) finishEvent() map[string][]string {
	first, found := d.ended, map[string][]string{}
	for d.ended < len(d.sizes) {
		next := d.ended + 1
		d.attendUntil(time.Second, func() bool { return d.ended >= next })
	}
	time.Sleep(20*time.Second + d.model.Thermal.PeelTime) // for a sheet that prints twice
	paper := d.paper()[d.checked:]
	d.checkOrder(paper)
	d.checked += len(paper)
	var jobs []*queue.Job
	for id := uint64(first + 1); id <= uint64(d.ended); id++ {
		j := d.jobRecord(id)
		d.checkSheets(j, paper)
		if kind := d.interruptionBy(j); kind != "" {
			found[kind] = append(found[kind], fmt.Sprint("job ", id, " is ", describeJob(j), " ", drawerWarning(j)))
		}
		jobs = append(jobs, j)
	}
	if d.drawer {
		d.checkDrawers(jobs)
	}
	if d.distrustsCounter() {
		d.t.Errorf("the printer is described as %q", d.drive().About)
	}
	found["question"], d.questions = d.questions, nil
	if alarm := d.alarm.Swap(nil); alarm != nil {
		found["alarm"] = []string{*alarm}
	}
	return found
}

// wasAsked reports whether a job was in doubt during the current event.
func (d *day) wasAsked(job uint64) bool {
	return slices.ContainsFunc(d.questions, func(q string) bool { return strings.HasPrefix(q, fmt.Sprint("job ", job, " ")) })
}

// checkOrder checks that the sheets of each job are together, and that only a job in doubt was passed by others.
func (d *day) checkOrder(paper []uint64) {
	var jobs []uint64
	for _, sheet := range paper {
		jobs = append(jobs, sheet/100)
	}
	jobs = slices.Compact(jobs)
	together := len(slices.Compact(slices.Sorted(slices.Values(jobs)))) == len(jobs)
	if !together || !slices.IsSorted(slices.DeleteFunc(jobs, d.wasAsked)) {
		d.t.Errorf("the sheets are mixed: %v; questions: %q", paper, d.questions)
	}
}

// checkSheets checks that each sheet of a job is on the paper once. A canceled job may lack its last sheets.
func (d *day) checkSheets(j *queue.Job, paper []uint64) {
	other := func(sheet uint64) bool { return sheet/100 != j.Id }
	got, want := slices.DeleteFunc(slices.Clone(paper), other), slices.DeleteFunc(slices.Clone(d.ordered), other)
	if queue.JobState(j.State) == queue.Canceled {
		want = want[:min(len(got), len(want))]
	}
	if !slices.Equal(got, want) {
		d.t.Errorf("job %d is %s, with the sheets %v, want %v", j.Id, describeJob(j), got, want)
	}
}

// interruptionBy returns the kind of interruption that the result of a job is, or "".
func (d *day) interruptionBy(j *queue.Job) string {
	isOther := func(w *queuepb.Warning) bool { return w.Code != "cancel-too-late" && w.Option != ticket.CashDrawer }
	switch {
	case queue.JobState(j.State) == queue.Canceled:
		return ""
	case slices.ContainsFunc(j.Warnings, isOther):
		return "warning"
	case strings.Contains(drawerWarning(j), "was not opened: the receipt did not print within"):
		return "late sale"
	case drawerWarning(j) != "":
		return "drawer"
	case d.confirms && queue.OutputOf(j) != "confirmed" && !d.wasAsked(j.Id):
		return "only sent"
	}
	return ""
}

func drawerWarning(j *queue.Job) string {
	if i := slices.IndexFunc(j.Warnings, func(w *queuepb.Warning) bool { return w.Option == ticket.CashDrawer }); i >= 0 {
		return j.Warnings[i].Message
	}
	return ""
}

// checkDrawers checks that the jobs have opened their drawers once each, except where a warning or a cancel says otherwise.
func (d *day) checkDrawers(jobs []*queue.Job) {
	var least, most, got [3]int // by the number of the drawer
	for _, j := range jobs {
		switch warning := drawerWarning(j); {
		case strings.Contains(warning, "was not opened"):
		case warning != "", queue.JobState(j.State) == queue.Canceled:
			most[drawerOf(j.Id)]++
		default:
			least[drawerOf(j.Id)]++
			most[drawerOf(j.Id)]++
		}
	}
	for _, drawer := range d.zebra.Drawers()[d.pulses:] {
		got[drawer]++
		d.pulses++
	}
	for drawer, n := range got {
		if n < least[drawer] || n > most[drawer] {
			d.t.Errorf("from job %d on, drawer %d has opened %d times, want %d to %d", jobs[0].Id, drawer, n, least[drawer], most[drawer])
		}
	}
}

// TestOrdinaryDay drives each kind of printer through days that should need nobody, and counts what interrupts a person.
func TestOrdinaryDay(t *testing.T) {
	t.Parallel()
	days := 1
	if testsize.Long() {
		days = 14 // over 10,000 jobs in all
	} else if testsize.Full() {
		days = 2 // a Zebra counts a spoiled label on one of them
	}
	for i, p := range dayPrinters() {
		t.Run(p.name, func(t *testing.T) {
			jobs, counts := 0, map[string]int{}
			for j, way := range []string{direct, atShop} {
				t.Run(way, func(t *testing.T) {
					testsize.Sample(t, "day", 2*i+j, 11)
					testsize.SampleFull(t, p.name, j, 2)
					for seed := range uint64(days) {
						jobs += p.spendDay(t, way, seed, counts)
					}
				})
			}
			t.Logf("%d jobs; %v", jobs, counts)
			for key, n := range counts {
				if limit := excuses[key].limit; n > limit {
					t.Errorf("%s: %d, and the limit is %d", key, n, limit)
				}
			}
		})
	}
}

// spendDay adds the interruptions of one day to counts, by the keys of excuses. It returns the number of its jobs.
func (p dayPrinter) spendDay(t *testing.T, way string, seed uint64, counts map[string]int) (jobs int) {
	if p.peels {
		p.model.Thermal.PeelTime = []time.Duration{25 * time.Second, 3 * time.Second, 8 * time.Second}[seed%3]
	}
	p.model.Thermal.CountsSpoiled = seed%2 == 0 // Zebra's guide leaves that open
	p.onWiFi = true
	atStation(t, p.defaultPrinter, way, seed, func(s *station) {
		d := &day{station: s, dayPrinter: p}
		ctx, cancel := context.WithCancel(s.t.Context())
		defer cancel()
		go d.watchAlarms(ctx)
		for _, i := range slices.Concat([]int{0}, s.random.Perm(len(dayEvents))) {
			e := dayEvents[i]
			e.happen(d)
			for kind, cases := range d.finishEvent() {
				key := p.name + ", " + e.name + ": " + kind
				if _, excused := excuses[key]; !excused && s.wiFi.slow() && kind != "question" {
					key = p.name + ", slow day: " + kind
				}
				for _, c := range cases {
					t.Logf("seed %d, %v a sheet, slow %t, %s: %s: %s", seed, s.pageTime, s.wiFi.slow(), e.name, kind, c)
					counts[key]++
				}
			}
		}
		jobs = len(s.sizes)
	})
	return jobs
}

// stalls are a Wi-Fi network. They hold up the data of all connections for up to two seconds, every few seconds. Half of the stalls delay only the answers.
type stalls struct {
	latency, jitter time.Duration // of every answer

	mu         sync.Mutex // guards what follows
	random     *rand.Rand
	begin, end time.Time // of the current or next stall
	bothWays   bool
	datagrams  int
}

// newStalls returns the network of a day. On some days, all answers are late.
func newStalls(seed uint64) *stalls {
	const ms = time.Millisecond
	day := [][2]time.Duration{{0, 0}, {120 * ms, 0}, {0, 1000 * ms}, {5 * ms, 30 * ms}, {1500 * ms, 0}, {0, 2000 * ms}, {600 * ms, 0}}[seed%7]
	return &stalls{latency: day[0], jitter: day[1], random: rand.New(rand.NewPCG(seed, 1)), end: time.Now()}
}

// slow reports whether answers are late all day, and not only now and then.
func (w *stalls) slow() bool { return w.latency+w.jitter > time.Second/2 }

// delay returns how long data has to wait now.
func (w *stalls) delay(toPrinter bool) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := time.Now()
	for !w.end.After(now) {
		w.begin = w.end.Add(time.Second + time.Duration(w.random.Int64N(int64(10*time.Second))))
		w.end, w.bothWays = w.begin.Add(time.Duration(w.random.Int64N(int64(2*time.Second)))), w.random.IntN(2) == 0 && !w.slow()
	}
	var delay time.Duration
	if !toPrinter {
		delay = w.latency + time.Duration(w.random.Int64N(1+int64(w.jitter)))
	}
	if !now.Before(w.begin) && (w.bothWays || !toPrinter) {
		delay = max(delay, w.end.Sub(now))
	}
	return delay
}

// datagram is a wifi for SNMP. It also loses one datagram in thirty.
func (w *stalls) datagram(toPrinter bool) time.Duration {
	delay := w.delay(toPrinter)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.datagrams++
	if w.datagrams%30 == 0 {
		return -1
	}
	return delay
}

// A stallingConn is a connection that stalls delay.
type stallingConn struct {
	net.Conn
	wiFi    *stalls
	answers *io.PipeReader
}

func (w *stalls) carry(c net.Conn) net.Conn {
	type answer struct {
		data []byte
		due  time.Time
	}
	underWay := make(chan answer, 1000)
	go func() {
		defer close(underWay)
		for buffer := make([]byte, 4096); ; {
			n, err := c.Read(buffer)
			if err != nil {
				return
			}
			underWay <- answer{bytes.Clone(buffer[:n]), time.Now().Add(w.delay(false))}
		}
	}()
	from, to := io.Pipe()
	go func() {
		defer to.Close()
		for a := range underWay {
			time.Sleep(time.Until(a.due))
			to.Write(a.data)
		}
	}()
	return stallingConn{c, w, from}
}

func (c stallingConn) Read(p []byte) (int, error) { return c.answers.Read(p) }
func (c stallingConn) Close() error               { return errors.Join(c.Conn.Close(), c.answers.Close()) }

func (c stallingConn) Write(p []byte) (int, error) {
	time.Sleep(c.wiFi.delay(true))
	return c.Conn.Write(p)
}

// A label can wait for long without an alarm. Its job is completed at once. Only jobs that it holds up for a quarter of an hour get one.
func TestLabelWaitsToBeTaken(t *testing.T) {
	t.Parallel()
	withCounter(t, "peeler", func(o *emulator.Options) { o.PrintMode, o.Thermal.PeelTime = "1", 20*time.Minute }, func(x *route) {
		x.submitSheets(1, 1, 0)
		x.shows("confirmed")
		x.submitSheets(2, 2, 0)
		for range 14 * 60 {
			time.Sleep(time.Second)
			if got := x.shown(); got != "confirmed, processing" {
				x.t.Fatalf("got %s", got)
			}
		}
		expect(x.t, x.drive().Reason, queue.LabelWaiting)
		time.Sleep(time.Minute)
		x.shows("confirmed, stopped, ALARM printer-stopped output-area-full")
		time.Sleep(3 * time.Minute)
		x.shows("confirmed")
		x.wantSheets(2, 0)
		time.Sleep(20 * time.Minute) // the emulator's timer
	})
}

// An exact count confirms the labels, however late the answers are, unless the printer is known to count feeds.
func TestLateAnswersOfAZebra(t *testing.T) {
	t.Parallel()
	for feeds, want := range map[bool]string{false: "confirmed", true: sentUnwatched} {
		for _, stall := range []time.Duration{1300 * time.Millisecond, 8 * time.Second} {
			if feeds && stall > 5*time.Second { // the printer could even have restarted
				continue
			}
			withCounter(t, fmt.Sprint(stall, ", counts feeds ", feeds), func(o *emulator.Options) { o.Thermal.CountsFeeds = feeds }, func(x *route) {
				x.submitSheets(1, 2, 0)
				x.wantResult(1, "confirmed")
				x.zebra.Feed()
				x.submitSheets(3, 14, 0)
				x.awaitSheets(6)
				x.onWrite.Store(new(func(data string) string { x.onWrite.Store(nil); time.Sleep(stall); return data }))
				x.wantResult(2, want)
				x.wantSheets(14, 0)
			})
		}
	}
}

// printq asks a silent printer with ~HQES. On a slow network that answer arrives after the next ~HS was sent.
func TestZebraThatAlwaysAnswersLate(t *testing.T) {
	t.Parallel()
	p := defaultPrinterNamed("zebra")
	p.onWiFi = true
	for _, seed := range []uint64{1, 4} { // see newStalls
		atStation(t, p, direct, seed, func(s *station) {
			s.order(1, false)
			s.order(12, false)
			s.finishJobs()
			expect(s.t, fmt.Sprint(s.resultOf(1), " ", s.resultOf(2), s.questions), "confirmed confirmed[]")
		})
	}
}

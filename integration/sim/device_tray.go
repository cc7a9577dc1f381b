package sim

import (
	"fmt"
	"io"
	"strings"
	"time"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
)

// A tray is a simulated device that every member may reach. It has the production fence, and what that remembers, or
// is a plainPrinter without one. Requests arrive in whatever order the network delivers them, even from members that
// have long been dead.
type tray struct {
	w      *World
	number int
	kind   DeviceKind
	uri    string
	jobs   int // the option of that name in uri; 0: none
	// In a plan with sites, heads and spoolers have an address in their network: at a site, or else in that of the members.
	site    *site
	address string
	// The last entry before its agent's disk was rolled back, and whether the log has yet to hear the old mark.
	rolledBackAt uint64
	behind       bool
	outage
	roll           roll
	tornAttempt    uint64 // of which the printer at a port holds a part; 0: none
	identity       string
	fence          device.Fence
	highestToken   queue.Token // the highest one under which it accepted a request
	incarnation    int         // counts the device's processes; answers of an older one are dropped
	timesForgotten int         // how often it forgot its mark
	lastJob        uint64      // the job that it printed last
	firstSheet     int         // the number of sheets when it last forgot its mark
	// What it printed for a log that is gone, until it is adopted.
	printedBefore map[pageKey]bool
	plain         *plainPrinter // nil if it has a fence
	head          *head         // nil if it prints a unit and updates its mark in one durable step
	midUnitFault  midUnitFault  // strikes in its next unit
	ledger        []ledgerLine
	hung          bool
	waiting       []func()
	down          bool
	owner         uint64 // the only member that drives it; 0: all do
	flaps, faded  bool   // it comes and goes; it is out of reach now
	// Faults for its next unit: crash after printing and before answering, or before printing.
	crashAfterPrint, crashBeforePrint bool
}

// addTray makes a device, and returns its number.
func (w *World) addTray(kind DeviceKind) int {
	if kind == Spooler && w.plan.Quantities {
		kind = Head
	}
	number := len(w.trays)
	t := &tray{w: w, number: number, kind: kind, identity: fmt.Sprint("tray-", number), fence: device.NewFence(fmt.Sprint("e", number), w.committed.state.Cluster())}
	switch kind {
	case Tray:
	case Head:
		t.head = &head{}
	default:
		t.plain = newPlainPrinter(t, kind)
	}
	w.place(t)
	t.limitJobs()
	t.attach()
	if w.plan.Rolls {
		t.attendRoll(0)
	}
	if w.plan.Ports && number == 0 {
		w.attendPorts()
	}
	w.trays = append(w.trays, t)
	return number
}

func (t *tray) addOption(option string) {
	if strings.Contains(t.uri, "?") {
		t.uri += "&" + option
	} else {
		t.uri += "?" + option
	}
}

// deviceID is this device's number in the log, or 0 before it is configured.
func (t *tray) deviceID() uint64 {
	for i := range t.w.committed.drives {
		if d := &t.w.committed.drives[i]; d.URI == t.uri {
			return d.Device
		}
	}
	return 0
}

// A request is one operation on its way to a device. reply may be called more than once, or never.
type request struct {
	from        *member
	incarnation uint64
	op          *printer.Operation
	unit        device.Unit
	body        []byte
	reply       func(printer.Result)
	progress    func(device.Sent)
	batch       *batch
	execution   *execution
}

func refusal(r request, why string) printer.Result {
	return printer.Result{ID: r.op.ID, Err: fmt.Errorf("%w: %s", device.ErrRefused, why)}
}

// arrive is called for each copy of a request that reaches the device.
func (t *tray) arrive(r request) {
	switch {
	case t.down && !t.answersForPrinter(r):
		r.execution.inFlight--
		r.reply(printer.Result{ID: r.op.ID, Err: fmt.Errorf("%w: connection refused", device.ErrUnreachable)})
		return
	case t.hung:
		t.waiting = append(t.waiting, func() { t.arrive(r) })
		return
	case t.head != nil && t.head.concerns(r):
		r.execution.inFlight--
		t.joinRun(r)
		return
	case t.head != nil && t.head.precedes(r):
		r.execution.inFlight--
		t.follow(r)
		return
	case r.op.Kind == printer.AwaitJob:
		r.execution.inFlight--
		t.awaitJob(r)
		return
	case t.head != nil && t.head.busy:
		if !r.op.Token.Less(t.fence.High) && (r.op.Kind == printer.OpenDevice || r.op.Closing.Attempt >= t.head.unit.unit.Attempt) {
			t.shed("open or close")
		}
		t.head.unwanted = t.head.unwanted || t.callsOff(r)
		t.head.waiting = append(t.head.waiting, func() { t.arrive(r) })
		return
	}
	r.execution.inFlight--
	t.w.countLatePages(t, r)
	if t.crashBeforePrint {
		t.crashBeforePrint = false
		t.w.counts.add("device crashed before it printed")
		t.crash()
		return
	}
	if t.head != nil && t.head.unopened && r.op.Kind != printer.OpenDevice {
		t.answer(r, refusal(r, "the agent has restarted"))
		return
	}
	if r.op.Kind == printer.PrintUnit {
		r.batch = t.batchOf(r.op.Work, r.number(), r.body)
	}
	if t.down && r.op.Kind == printer.PrintUnit {
		t.w.counts.add("run: the head's printer is off")
		t.answer(r, printer.Result{ID: r.op.ID, Err: printerOff{}})
		return
	}
	if t.head != nil && r.op.Kind == printer.PrintUnit {
		t.printOnHead(r)
		return
	}
	t.answer(r, t.execute(r))
}

// answer sends a result back.
func (t *tray) answer(r request, result printer.Result) {
	life := t.incarnation
	result.Intake = t.intake(r)
	if h := t.head; h != nil && !h.unopened && r.op.Token == t.fence.High {
		if r.op.Kind == printer.OpenDevice {
			result.State.Recent = h.recent
		} else {
			result.Recent = h.recent
		}
	}
	t.checkTokenOrder(r, result)
	t.w.trace.mix(10, uint64(t.number), uint64(r.op.Kind), r.op.Token.Term, r.op.Token.Index)
	t.w.trace.logf(t.w.now, "device %d gets %s from m%d: %v, mark %+v", t.number, describeOperation(r.op), r.from.id, result.Err, t.fence.Mark)
	if t.crashAfterPrint && r.op.Kind == printer.PrintUnit && result.Err == nil {
		t.crashAfterPrint = false
		t.w.counts.add("device crashed between printing and answering")
		t.crash()
		return
	}
	t.w.after(t.w.between(time.Millisecond, 20*time.Millisecond), func() {
		if t.incarnation == life {
			r.reply(result)
		}
	})
}

// checkTokenOrder checks that the tokens which the device accepts only grow (invariant 4). An Open from another
// cluster is not accepted.
func (t *tray) checkTokenOrder(r request, result printer.Result) {
	switch {
	case result.Err != nil, r.op.Kind == printer.OpenDevice && t.fence.Cluster != r.op.Opening.Cluster:
	case t.highestToken.Less(r.op.Token):
		t.highestToken = r.op.Token
	case r.op.Token.Less(t.highestToken) && !t.w.mutant.Unfenced:
		t.w.violated(4, "device %d accepts a request with token %v after one with %v", t.number, r.op.Token, t.highestToken)
	}
}

// crash ends the device's process and restarts it. What the device remembers is durable.
func (t *tray) crash() {
	t.incarnation++
	t.down, t.waiting = true, nil
	if t.plain != nil {
		t.plain.losePower()
	}
	if t.head != nil {
		t.head.crashed(t)
	}
	t.w.after(t.w.between(50*time.Millisecond, 2*time.Second), func() {
		t.down = t.off
		if t.plain != nil {
			t.plain.resume()
		}
	})
}

func (t *tray) execute(r request) printer.Result {
	w := t.w
	result := printer.Result{ID: r.op.ID}
	w.committed.checkToken(t, r)
	switch f := &t.fence; r.op.Kind {
	case printer.OpenDevice:
		if f.Adopts(r.op.Opening) {
			t.forget()
		}
		if f.Cluster == r.op.Opening.Cluster {
			if result.Err = w.mutant.open(f, r.op.Token); result.Err == nil && t.head != nil {
				t.head.unopened = false
			}
		}
		result.State = device.State{
			Mark: f.Mark, Epoch: w.mutant.epoch(f.Epoch), Cluster: f.Cluster, High: f.High, Identity: t.identity, Formats: w.formats(t),
			TakesAhead: t.headWindow() > 0, SharesWindow: t.w.plan.Sheets,
		}
		t.openRoll(&result.State)
		result.State.Traces, result.State.AllTraces = t.recall(r.op.Opening)
	case printer.CloseAttempt:
		result.Err = w.mutant.close(f, r.op.Closing)
		result.Mark = f.Mark
		if h := t.head; h != nil && h.discarded == r.op.Closing.Attempt {
			result.Sent = h.report
		}
	case printer.PrintUnit:
		result.Err = t.print(r)
	}
	return result
}

func (t *tray) print(r request) error {
	u := r.unit
	verdict, err := t.w.mutant.print(t, u)
	if err != nil {
		return err
	}
	if verdict == device.Repeats {
		t.w.counts.add("repeated page not printed again")
		return nil
	}
	t.lastJob = u.Job
	t.w.pulse(r, r.number())
	t.list(u)
	t.triggerOutage()
	t.w.paper.checkPage(t, r)
	return nil
}

// fencePrint prints as rule R8 demands.
func fencePrint(f *device.Fence, u device.Unit) (device.Verdict, error) {
	if err := f.Check(u.Token, u.Epoch); err != nil {
		return device.Refused, err
	}
	return f.Print(device.Page{
		Token: u.Token, Attempt: u.Attempt, Copy: u.Copy, Page: u.Page, First: u.First, Last: u.Last, PerCopy: u.PerCopy,
	})
}

func fenceClose(f *device.Fence, c device.Closing) error {
	if err := f.Check(c.Token, c.Epoch); err != nil {
		return err
	}
	return f.Close(c.Token, c.Attempt)
}

// forget makes the device forget its mark. It continues with a new epoch.
func (t *tray) forget() {
	if t.timesForgotten++; t.head != nil {
		t.head.recent = nil
	}
	t.highestToken, t.firstSheet, t.printedBefore = queue.Token{}, len(t.w.paper.sheets), nil
	t.fence = device.NewFence(fmt.Sprintf("e%d.%d", t.number, t.timesForgotten), t.w.committed.state.Cluster())
	t.w.counts.add("device forgot its mark")
	t.w.trace.logf(t.w.now, "device %d forgets its mark", t.number)
}

// checkToken checks that a request carries a committed claim, and comes from the process that led in that claim's term
// (invariants 4 and 10).
func (h *committedLog) checkToken(t *tray, r request) {
	if !h.claims[r.op.Token] {
		h.w.violated(10, "device %d gets a request with token %v, which no committed claim gave", t.number, r.op.Token)
	}
	if l := h.leaders[r.op.Token.Term]; l.member != r.from || l.birth != r.incarnation {
		h.w.violated(10, "device %d gets a request from member %d with token %v, but that member did not lead in its term", t.number, r.from.id, r.op.Token)
	}
}

func readAll(r io.Reader) []byte {
	b, err := io.ReadAll(r)
	if err != nil {
		return nil
	}
	return b
}

// trayOfDevice returns the device that has this number in the log.
func (w *World) trayOfDevice(device uint64) *tray {
	for _, t := range w.trays {
		if t.deviceID() == device {
			return t
		}
	}
	panic(fmt.Sprint("no device ", device))
}

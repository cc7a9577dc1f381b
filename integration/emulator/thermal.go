package emulator

import (
	"slices"
	"time"
)

// Thermal describes a label or receipt printer. Unlike a laser printer, it reads ahead of what it prints, and answers some queries on
// arrival. It does not know where a connection ends: it serves the next one while it prints, an incomplete command continues there, and
// a late answer goes there.
//
// Options.CounterLag and SavesEvery apply to the label count. Options.NoStatus ignores DLE EOT, ~HS and the queries of TSPL.
type Thermal struct {
	// Language is ZPL, ESCPOS, TSPL, StarGraphic, StarLine or StarPRNT. Without one, the printer is not a thermal printer.
	Language string
	// Roll is that of a Brother QL, whose Language is QL. Wide gives it a head of four inches. With USB, it reports its state on the
	// connection, and not only by SNMP.
	Roll      Roll
	Wide, USB bool
	// StartDelays is how long a QL looks idle before each label. The last value also applies to all further labels.
	StartDelays [3]time.Duration
	// NoPhases makes a QL on the network look idle while it prints.
	NoPhases bool
	// DotsPerMM is the resolution that a Zebra reports. The default is 8, which is 203 dpi.
	DotsPerMM int
	// Continuous says that a Zebra is set to media without gaps or marks.
	Continuous bool
	// LostFormats prints nothing for a label that recalls a stored format (^XF), as a Zebra does after a restart.
	LostFormats bool
	// Old ignores the newer queries: getvar and setvar, GS ( H, ESC GS ETX, and ESC ! S.
	Old bool
	// PrintsQueries prints those queries as text. With Options.NoStatus, it also prints DLE EOT.
	PrintsQueries bool
	// PowerOnNotice answers GS I as an Epson TM-T20, and GS ( E with the power-on notice turned on. The notice itself is never sent,
	// because a power cut ends the emulator's connections.
	PowerOnNotice bool
	// ConfirmsEarly answers GS ( H on arrival, even without paper.
	ConfirmsEarly bool
	// SkipsEmptyFeed does not treat ESC J 0 and ESC d 0 as print data unless they follow text, so GS ( H after them does not wait for the paper.
	SkipsEmptyFeed bool

	// ParseTime is how long a ZPL format takes to show in ~HS, and to begin.
	ParseTime time.Duration
	// DrawsLate processes a ZPL format only when the labels before it are out. It then gets the bitmaps that are stored at that time,
	// and a format that prints nothing shows in ~HS until then. Otherwise formats are processed on arrival. Zebra's guide allows both.
	DrawsLate bool
	// PeelTime is how long each label waits to be taken, as in peel-off mode. The next label begins only then.
	PeelTime time.Duration
	// NoCancel ignores ~JA and ESC ! and a period.
	NoCancel bool

	// Count is the label count of the new printer.
	Count int
	// NoCount, NoUptime and NoUserVars answer "?" for odometer.total_label_count, device.uptime and device.user_vars.
	NoCount, NoUptime, NoUserVars bool
	// LineEnd sends CR LF after the value of a variable.
	LineEnd bool
	// CountsAtStart counts a label when it begins, and CountsBatches when the last label of its format is out.
	CountsAtStart, CountsBatches bool
	// CountsFeeds counts the blank labels of [JetDirect.Feed], and CountsSpoiled those that an error interrupts.
	CountsFeeds, CountsSpoiled bool
	// CountsTwice counts each label twice, and CountsNothing reports a count that never moves. CountsOnReceipt counts all labels of
	// a format when it arrives, whether or not they print.
	CountsTwice, CountsNothing, CountsOnReceipt bool

	// A receipt printer has a counter too. An Epson counts its cuts (GS g 2), and a Star counts its confirmations (ESC GS ETX 1).
	// CountsTwice and CountsNothing apply to both. These settings apply to an Epson:
	//
	//   - Count is the number of cuts of the new printer.
	//   - NoCount and Old ignore the query, and PrintsQueries prints it.
	//   - CountsAtStart counts a cut when its receipt begins, and CountsOnReceipt when it arrives. With either, the query is
	//     answered on arrival, and not in its turn.
	//   - Options.CounterLag counts a cut that long after it.

	// CountsPerConnection sets the counter of a receipt printer to zero when a new connection sends its first byte.
	CountsPerConnection bool
	// DropsBuffer makes a receipt printer drop everything that it has not begun to print when a connection ends.
	DropsBuffer bool
	// CutsOnClose makes an Epson cut, and count that cut, when its cover closes.
	CutsOnClose bool
}

// A reader interprets the bytes of a thermal printer as they arrive. The engine's mu is held.
type reader interface {
	read(from *session, b byte)
	// hangUp is called at the end of a connection.
	hangUp()
	// changed is called when the state of the printer may have changed.
	changed()
}

// A task waits in the buffer of a thermal printer: something to print, or a command that is carried out in its turn.
type task struct {
	page Page
	size int // in the buffer, in bytes
	// left is the number of copies that have not come out, and done the number of those that have.
	left, done int
	begun      bool
	repeats    bool        // a copy that an error interrupts is printed again
	command    func()      // called with mu held
	draw       func(*Page) // completes a label when it begins; may be nil
}

// A thermal is the memory of a thermal printer, which is lost with the power. The engine's mu guards it.
type thermal struct {
	p       *JetDirect
	reader  reader
	tasks   []*task
	late    []*task // the task of each label that is out, until the status shows that
	unseen  bool    // no answer has shown the last task
	working bool    // a goroutine carries out the tasks
	waiting bool    // a label waits to be taken
	faulted bool    // the printer has been without paper or open since the page began

	sender *session // the connection that sent the last byte to a receipt printer
}

func newThermal(p *JetDirect) *thermal {
	t := &thermal{p: p}
	switch language := p.options.Thermal.Language; language {
	case "":
		return nil
	case "QL":
		t.reader = &qlReader{thermal: t}
	case "ZPL":
		t.reader = &zplReader{thermal: t, caret: '^', tilde: '~', vars: map[string]string{}, memory: zplMemory{bitmaps: map[string][]byte{}}}
	case "ESCPOS":
		t.reader = &escposReader{thermal: t}
	case "StarGraphic", "StarLine", "StarPRNT":
		t.reader = &starReader{thermal: t, droppable: map[*task]bool{}}
	case "TSPL":
		t.reader = &tsplReader{thermal: t, settings: map[string]string{"SPEED": "2.5", "DENSITY": "12"}}
	default:
		panic("no thermal printer speaks " + language)
	}
	return t
}

// buffered returns the number of bytes that wait for the printer.
func (t *thermal) buffered() (n int) {
	for _, k := range t.tasks {
		if !k.begun {
			n += k.size
		}
	}
	return n
}

// printing returns a task that prints copies of a page.
func (t *thermal) printing(data []byte, copies int) *task {
	t.p.jobs++
	k := &task{page: t.p.page(data), size: len(data), left: copies}
	k.page.Job = t.p.jobs
	return k
}

// count adds labels that have moved through the printer to its count.
func (t *thermal) count(labels int) {
	switch o := t.p.options.Thermal; {
	case o.CountsNothing, o.CountsOnReceipt:
	case o.CountsTwice:
		t.p.addCount(2 * labels)
	default:
		t.p.addCount(labels)
	}
}

func (t *thermal) add(k *task) {
	if t.p.options.Thermal.CountsOnReceipt {
		t.p.addCount(k.left)
	}
	t.tasks, t.unseen = append(t.tasks, k), true
	if !t.working {
		t.working = true
		t.p.serving.Go(t.work)
	}
}

// seemsBusy reports whether an answer shows a label that is out already. No real printer is faster than the question after a
// label, but one in a test may be.
func (t *thermal) seemsBusy() bool {
	unseen := t.unseen
	t.unseen = false
	return unseen && len(t.tasks) == 0 && len(t.p.paper) > 0 && time.Since(t.p.paper[len(t.p.paper)-1].Time) < 100*time.Millisecond
}

// cancelAll drops everything but the label that is being printed.
func (t *thermal) cancelAll() {
	switch {
	case t.p.options.Thermal.NoCancel:
	case t.p.sheet == nil:
		t.tasks = nil
	default:
		t.tasks = t.tasks[:1]
		t.tasks[0].left = 1
	}
}

// CancelFormat drops the first format that is not printing, as the key on a Zebra's panel does.
func (p *JetDirect) CancelFormat() {
	p.change(func() {
		t := p.thermal
		if i := slices.IndexFunc(t.tasks, func(k *task) bool { return k.command == nil && (!k.begun || p.sheet == nil) }); i >= 0 {
			t.tasks = slices.Delete(t.tasks, i, i+1)
		}
	})
}

// say sends a text to a host, or to the next one if that has gone.
func (t *thermal) say(to *session, text string) {
	if !slices.Contains(t.p.sessions, to) && len(t.p.sessions) > 0 {
		to = t.p.sessions[0]
	}
	if slices.Contains(t.p.sessions, to) && !to.finished {
		to.sayLocked(text)
	}
}

// sayInTurn is like say, but waits until the earlier labels are out.
func (t *thermal) sayInTurn(to *session, text string) {
	if !t.p.options.NoStatus {
		t.add(&task{command: func() { t.say(to, text) }})
	}
}

// answer is like say, for the answers that LoseAnswer drops.
func (t *thermal) answer(to *session, text string) {
	if !t.p.losesAnswer {
		t.say(to, text)
	}
	t.p.losesAnswer = false
}

// powered reports whether the power has been on since this memory was new.
func (t *thermal) powered() bool { return t.p.thermal == t && !t.p.off }

// work carries out tasks until there are none.
func (t *thermal) work() {
	p := t.p
	p.mu.Lock()
	defer p.mu.Unlock()
	for t.powered() && len(t.tasks) > 0 {
		switch k := t.tasks[0]; {
		case p.stopped(), t.waiting:
			p.running = false
			p.cond.Wait()
		case k.command != nil:
			t.tasks = t.tasks[1:]
			k.command()
		case !p.running:
			p.startUp()
		case t.takePaper():
			t.print(k)
		}
		p.cond.Broadcast()
	}
	if t.powered() {
		p.running = false
	}
	t.working = false
}

// takePaper reports whether the roll has another label. The printer notices the end of the roll only now.
func (t *thermal) takePaper() bool {
	p := t.p
	if p.roll == 0 {
		p.roll, p.noPaper = endless, true
		t.reader.changed()
		return false
	}
	if p.roll != endless {
		p.roll--
	}
	return true
}

// print prints one copy of the first task.
func (t *thermal) print(k *task) {
	p, o := t.p, t.p.options.Thermal
	page := k.page
	page.Number = k.done + 1
	if k.draw != nil {
		k.draw(&page)
	}
	k.begun, t.faulted, p.sheet = true, false, []Page{page}
	p.cond.Broadcast()
	if o.CountsAtStart {
		t.count(1)
	}
	boot := p.boot
	p.run(p.due(true, p.printed+1))
	p.moveUntil(boot, p.clock().Add(p.pageTime))
	if !t.powered() {
		return // powerOff has added the torn page
	}
	spoiled := t.faulted && (o.Language == "ZPL" || o.Language == "QL")
	p.addPages(p.sheet, spoiled)
	p.sheet = nil
	if !spoiled || !k.repeats {
		k.left--
		k.done++
		t.showLate(k)
	}
	if k.left == 0 {
		t.tasks = t.tasks[1:]
	}
	switch {
	case o.CountsAtStart, spoiled && !o.CountsSpoiled:
	case spoiled, !o.CountsBatches:
		t.count(1)
	case k.left == 0:
		t.count(k.done)
	}
	if !spoiled {
		p.printed++
		t.present()
		p.run(p.due(false, p.printed))
	}
}

// present lets the label that is out wait for Thermal.PeelTime.
func (t *thermal) present() {
	if d := t.p.options.Thermal.PeelTime; d > 0 {
		t.waiting = true
		time.AfterFunc(d, func() { t.p.press(&t.waiting, false) })
	}
}

// showLate keeps a label that is out in the status for Mechanics.StatusLag.
func (t *thermal) showLate(k *task) {
	t.late = append(t.late, k)
	t.p.holdReports()
	t.p.afterPaper(func() { t.late = t.late[1:] })
	t.p.releaseReports(t.p.boot)
}

// awaitEnd waits until the host has sent everything. The printer has read it by then, but may not have printed it.
func (s *session) awaitEnd() {
	s.p.mu.Lock()
	defer s.p.mu.Unlock()
	for s.alive() && s.end == open {
		s.p.cond.Wait()
	}
	if s.alive() {
		s.p.thermal.reader.hangUp()
	}
}

// endless is the length of a roll that never ends.
const endless = -1

// LoadRoll gives a thermal printer paper for n labels or receipts. It stops when it begins one more. PaperIn then loads an endless roll.
// An earlier PaperIn has no effect, so wait until Status shows that the printer has stopped.
func (p *JetDirect) LoadRoll(n int) { p.change(func() { p.roll, p.noPaper = n, false }) }

// Feed presses the feed button of a thermal printer, which may be paused. The blank label is not one of the pages.
func (p *JetDirect) Feed() {
	p.change(func() {
		if p.thermal != nil && !p.off && !p.noPaper && !p.coverOpen && p.thermal.takePaper() && p.options.Thermal.CountsFeeds {
			p.addCount(1)
		}
	})
}

// LoseAnswer drops the next answer of a thermal printer to GS ( H or getvar.
func (p *JetDirect) LoseAnswer() { p.press(&p.losesAnswer, true) }

// Idle reports whether the printer has nothing left to print of what it has read.
func (p *JetDirect) Idle() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.thermal != nil {
		return len(p.thermal.tasks) == 0
	}
	return !p.running && !slices.ContainsFunc(p.sessions, func(s *session) bool { return len(s.buffer) > 0 })
}

// Uptime returns the time since the power came on. A new printer has been on for an hour.
func (p *JetDirect) Uptime() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return time.Since(p.started)
}

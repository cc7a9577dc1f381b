package stream

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"printq/internal/device/dialect"
	"printq/internal/device/escpos"
	"printq/internal/device/star"
	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/ending"
)

// With status=escpos the last print command of each unit is followed by GS ( H with a new ID. The unit is out when the printer
// returns that ID. The question is never repeated: a printer that has lost the unit would answer the second one, too.
//
// With confirm=off, a printer that answers GS r gets that after each unit instead. The answer waits its turn in the receive buffer
// (Epson, TM-U295 specification), so jobs wait in printq and not there. It has no ID, and confirms nothing.
//
// The answers to DLE EOT do not say which question they belong to, and a document may contain its own. So a state can be
// wrong until the next question. It decides only whether to wait, never whether a unit is out.
//
// status=star follows the same rules with other commands: see dialect.Receipts.

// A printer that says that it is well must confirm a unit within confirmTime, and a second more for each KiB, up to
// maxConfirmTime. It has received the unit, so this is the time to print what its buffer holds.
const confirmTime, maxConfirmTime = 30 * time.Second, 2 * time.Minute

// A long text gets lineTime for each line and cutTime for each receipt, if that is more. An impact printer makes a few lines a second.
const lineTime, cutTime = time.Second / 2, 3 * time.Second

// A Star's restart shows only in its counter, which returns to zero. If the counter is zero already, a query with raiseID goes before
// the unit to raise it. NewID never returns spaces.
const raiseID = "  "

// receiptState is what is known about a receipt printer between two connections.
type receiptState struct {
	model     model
	cut       bool          // a torn receipt was cut off in this term, and no unit was sent since
	ignoredID time.Time     // when the printer last left GS ( H or GS r unanswered before a job; zero: never
	retest    time.Duration // how long after that GS ( H is not sent
}

// A receiptPrinter is the monitor of status=escpos and status=star.
type receiptPrinter struct {
	*stateQuery
	commands *dialect.ReceiptCommands

	id      string // of the question after a unit that was not answered yet; empty: none
	inOrder bool   // the printer has answered the last GS r
	paced   bool   // with confirm=off: GS r follows the current unit
	padded  bool   // it was sent zeros, because it seemed to wait for the rest of an image

	scanner escpos.Scanner // follows the unit that is being written, with printq's own commands around it
	inside  bool           // the question is inside the last unit, before commands that print nothing
	star    star.Scanner   // takes the place of scanner at a Star printer
	writing bool           // between beforeUnit and afterUnit
	faulted bool           // the printer has stopped since the last unit began

	// restarted means that the printer has restarted since the last unit began. A serial or USB port stays open then, and
	// the printer would confirm the rest of the unit.
	restarted bool
	// atZero means that a Star's counter is zero, and raising that the query with raiseID was not answered yet.
	atZero, raising bool

	line        lineWatch
	heard       time.Time // when the printer last answered
	switchOn    bool      // in the last answer about a memory switch, which may be to a query in a document
	sendsNotice bool      // the printer has said before this job that its power-on notice is on

	realTimes, inOrders int      // answers of these kinds
	texts               []string // the first two answers to GS I

	wellSince time.Time
	wellFor   time.Duration // how long it has answered that it is well since the last unit was sent

	unit      int           // that was sent last; 0: none
	unitStart int64         // where it begins, in bytes written
	limit     time.Duration // for wellFor
}

func (p *receiptPrinter) read() error {
	return p.commands.Read(p.c, func(a escpos.Answer) bool { return deliver(p.c, p.inbox, func() { p.receive(a) }) })
}

func (p *receiptPrinter) receive(a escpos.Answer) {
	switch p.noteAnswer(a); a.Kind {
	case escpos.Switch:
		p.switchOn = a.Byte&escpos.PowerOnNotice != 0
	case escpos.PowerOn:
		p.restarted = !p.star.Clears
	case escpos.Processed:
		p.restarted = p.restarted || p.raising && a.ID != raiseID // the printer has lost the beginning of the unit
		p.atZero, p.raising = p.dialect == dialect.Star && a.Byte == 0, false
		if a.ID == p.id && p.lost() == nil {
			p.id = ""
		}
	case escpos.Text:
		if len(p.texts) < 2 {
			p.texts = append(p.texts, a.ID)
		}
	case escpos.InOrder:
		p.inOrder = true
		if p.inOrders++; p.paced && p.lost() == nil {
			p.id = ""
		}
	case escpos.Automatic:
		p.status = dialect.ReceiptState(a.Status)
		p.line.automaticFault = p.status.Stopped()
	case escpos.RealTime:
		p.realTimes++
		if p.answered() { // the document has asked
			return
		}
		if p.begun = append(p.begun, a.Byte); len(p.begun) == 2 {
			p.receiveStatus(escpos.ParseStatus(p.begun[0], p.begun[1]))
		}
	case escpos.WholeStatus:
		p.realTimes += 2 // it says as much as both answers to DLE EOT
		p.receiveStatus(a.Status)
	}
	if p.status.Stopped() {
		p.wellSince, p.wellFor, p.faulted = time.Time{}, 0, true
	}
}

func (p *receiptPrinter) receiveStatus(s escpos.Status) {
	if p.answer(dialect.ReceiptState(s)); p.wellSince.IsZero() {
		p.wellSince = time.Now()
	}
	p.wellFor = time.Since(p.wellSince)
}

// lost returns an error if the printer may have dropped a part of the last unit, and would confirm it all the same.
func (p *receiptPrinter) lost() error {
	switch {
	case p.restarted:
		return device.Lost("the printer restarted while it printed the receipt")
	case p.faulted && p.star.Discards:
		return device.Lost("the printer stopped during a document that tells it to discard data after an error")
	}
	return nil
}

// shortfall ends a unit as soon as the printer restarts. It would print the rest of an image as text.
func (p *receiptPrinter) shortfall() error {
	if p.writing && p.restarted {
		return p.lost()
	}
	return nil
}

func (p *receiptPrinter) confirms() bool { return !p.d.o.noConfirm }

func (p *receiptPrinter) outOnArrival() bool { return !p.confirms() && p.inOrders == 0 }

func (p *receiptPrinter) open(ctx context.Context, o device.Opening, state *device.State) error {
	state.About = "a receipt printer that tells its state: a receipt is sent when it is ready, but not confirmed (confirm=off)"
	if state.Confirms = p.confirms(); state.Confirms {
		state.About = "a receipt printer that tells its state: a receipt is out when the printer confirms it (" + p.commands.Query + ")"
	}
	if p.needsNotice() {
		state.About += "; a long receipt is only sent, unless the printer is an Epson with its power-on notice turned on"
	}
	if err := p.probe(ctx); err != nil || !o.InFlight {
		return err
	}
	return p.trouble()
}

func (p *receiptPrinter) checkPrintable(ctx context.Context) error {
	if err := cmp.Or(p.probe(ctx), p.trouble()); err != nil {
		return err
	}
	if !p.confirms() {
		return p.checkInOrder(ctx)
	}
	return p.checkConfirms(ctx)
}

// beforeUnit turns automatic status on. It is the only way to learn why the printer stops in the middle of a unit. It
// goes after the first used bytes of the unit, which would turn it off again.
func (p *receiptPrinter) beforeUnit(head []byte) (commands []byte, used int) {
	p.star, p.faulted, p.writing = star.Scanner{}, false, true
	p.line = lineWatch{began: time.Now()}
	if p.unitStart, p.restarted = p.c.written, false; !p.confirms() {
		if p.paced = p.inOrders > 0; p.paced {
			p.d.receipts.ignoredID = time.Time{}
		}
		return nil, 0
	}
	if p.raising = p.atZero; p.raising {
		commands = []byte(star.AskProcessed(raiseID))
	}
	return append(commands, p.commands.AutomaticOn...), len(p.commands.Preamble.Find(head))
}

// withQuery asks for the confirmation before a final reset, drawer pulse or the like. After those, the answer would not wait for the paper.
func (p *receiptPrinter) withQuery(number int, part []byte, last bool) []byte {
	if p.dialect == dialect.Star { // its query waits for the paper wherever it stands
		_, _ = p.star.Write(part)
		return part
	}
	if _, _ = p.scanner.Write(part); !last {
		return part
	}
	tail, ok := p.scanner.Tail()
	if p.inside = p.confirms() && ok && 0 < tail && tail <= int64(len(part)); !p.inside {
		return part
	}
	p.id, p.unit = escpos.NewID(), number
	return slices.Insert(part, len(part)-int(tail), []byte(escpos.AskProcessed(p.id))...)
}

// closing returns the commands after a unit. They include the question, unless withQuery has asked it.
func (p *receiptPrinter) closing(number int) string {
	if p.inside {
		return escpos.Select + escpos.AutomaticOff
	}
	c := p.commands
	p.id, p.unit = c.NewID(), number
	fallback, question := c.AfterDocument+c.Flush, c.AskProcessed(p.id)+c.AutomaticOff
	if p.paced {
		fallback, question = c.AfterDocument, c.AskInOrder
	}
	if tail, ok := p.scanner.Tail(); ok && tail == 0 {
		return question
	}
	return fallback + question
}

// afterUnit asks for the confirmation, and for the state before the next unit of the window.
func (p *receiptPrinter) afterUnit(s *sending, number int) error {
	if p.writing = false; p.confirms() || p.paced {
		p.limit = min(confirmTime+time.Duration((p.c.written-p.unitStart)>>10)*time.Second, maxConfirmTime)
		if r := s.ending.Receipt; r != nil {
			p.limit = max(p.limit, time.Duration(r.Lines())*lineTime+time.Duration(r.Receipts())*cutTime)
		}
		p.asked, p.wellSince, p.wellFor = time.Now(), time.Time{}, 0 // most receipts are out before the next question
		var zeros []byte
		if r := s.ending.Receipt; r != nil && !r.Known() { // its last command may lack parameters
			zeros = make([]byte, ending.MaxParameters)
		}
		if err := s.writeCommands(append(zeros, p.closing(number)...)); err != nil {
			return err
		}
	}
	p.scanner = escpos.Scanner{}
	if number == s.w.To {
		return nil
	}
	if err := s.awaitOut(); err != nil {
		return err
	}
	return p.awaitReady(s)
}

// poll asks for the state while the confirmation is missing.
func (p *receiptPrinter) poll(s *sending) error {
	switch {
	case !p.confirms() && !p.paced:
	case p.lost() != nil:
		return p.lost()
	case p.wellFor >= p.limit && p.paced: // the document may have swallowed the question
		p.id = ""
	case p.wellFor >= p.limit:
		return fmt.Errorf("the printer has not confirmed the receipt within %v, although it reports no fault: it may have been "+
			"turned off, or the document ends in the middle of an unknown command (if it never confirms, use confirm=off)", p.limit)
	case p.due():
		return s.writeCommands(p.ask())
	}
	return nil
}

// isFull allows for a printer that ignores questions after it has stopped inside an image.
func (p *receiptPrinter) isFull(s *sending) bool {
	return s.backedUp() || !p.answered() && time.Since(p.silentSince) > stallTime
}

// stopInside asks during a hold, because automatic status may be off. The open command is filled up first, or it would
// take the questions for its data.
func (p *receiptPrinter) stopInside(s *sending) error {
	if !s.holding() {
		return errStopped
	}
	rest, _ := s.ending.Fill()
	err := s.writeCommands(p.commands.WithoutCut(rest)) // the next receipt cuts it off
	s.partial = false                                   // the questions are no progress of the unit
	for err == nil && s.holding() {
		if err = cmp.Or(wait.Sleep(s.ctx, writeSlice), s.check()); err == nil && p.due() {
			err = s.writeCommands(p.ask())
		}
	}
	s.partial = true
	return cmp.Or(err, errStopped)
}

func (p *receiptPrinter) out(s *sending) int {
	switch {
	case !p.confirms() && !p.paced:
		return s.acknowledged
	case p.id == "" && (p.inside || p.paced): // the answer does not show that the rest has arrived
		return max(min(p.unit, s.mayHaveArrived()), s.w.From)
	case p.id == "":
		return max(p.unit, s.w.From)
	}
	return max(p.unit-1, s.w.From)
}

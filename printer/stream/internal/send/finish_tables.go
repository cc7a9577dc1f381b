package send

import "printq/internal/decision"

// facts describe a window that has ended.
type facts struct {
	// What run has returned. An error can be of several kinds.
	ok        bool // no error
	stopped   bool // ErrStopped
	unread    bool // a unit could not be read, or was refused
	lost      bool // device.Lost
	badFormat bool // device.ErrFormat

	// What the caller wants.
	stopping  bool // no further unit is wanted
	deposed   bool // the context has ended
	calledOff bool // the context has ended with the cause device.ErrCalledOff

	// The progress of the window.
	settled   bool // every unit that was begun is out, so nothing is in doubt
	sentAny   bool // a unit of this window was begun
	unitsLeft bool // the job has units that were not begun
	partial   bool // only a part of a unit was written
	passed    bool // the job is now ahead, so that the next job can follow it
	follows   bool // the job has joined earlier jobs on their connection
	single    bool // each unit needs a connection of its own
	watched   bool // see Ending.Watched
	discarded bool // the command to drop the labels has reached the printer

	// These are known only if deposed is set.
	resetHarms bool // a reset could destroy units that already count as printed
	mustDrop   bool // data in flight must not arrive late, because the next leader may send it again
}

var (
	isOK        = decision.Is("the window has succeeded", func(f facts) bool { return f.ok })
	isStopped   = decision.Is("the window was stopped", func(f facts) bool { return f.stopped })
	isUnread    = decision.Is("a unit could not be read", func(f facts) bool { return f.unread })
	isLost      = decision.Is("the printer has lost units", func(f facts) bool { return f.lost })
	isBadFormat = decision.Is("the printer cannot print the document", func(f facts) bool { return f.badFormat })
	isQuietEnd  = decision.Is("nothing has failed that was still wanted", func(f facts) bool { return f.ok || f.stopped || f.unread && f.stopping })

	isStopping  = decision.Is("no further unit is wanted", func(f facts) bool { return f.stopping })
	isDeposed   = decision.Is("the leadership has ended", func(f facts) bool { return f.deposed })
	isCalledOff = decision.Is("the job was stopped by force", func(f facts) bool { return f.calledOff })

	isSettled    = decision.Is("nothing is in doubt", func(f facts) bool { return f.settled })
	hasSent      = decision.Is("a unit was begun", func(f facts) bool { return f.sentAny })
	hasUnitsLeft = decision.Is("the job has further units", func(f facts) bool { return f.unitsLeft })
	isPartial    = decision.Is("a unit is half written", func(f facts) bool { return f.partial })
	hasPassed    = decision.Is("the next job may follow", func(f facts) bool { return f.passed })
	isFollower   = decision.Is("the job has followed others", func(f facts) bool { return f.follows })
	isSingle     = decision.Is("each unit needs its own connection", func(f facts) bool { return f.single })
	isWatched    = decision.Is("only this connection can report the units", func(f facts) bool { return f.watched })
	isDiscarded  = decision.Is("the printer has been told to drop its labels", func(f facts) bool { return f.discarded })
	resetHarms   = decision.Is("a reset could destroy printed units", func(f facts) bool { return f.resetHarms })
	mustDrop     = decision.Is("data must not arrive late", func(f facts) bool { return f.mustDrop })
)

// A closing is what happens to the connection after a window.
type closing int

const (
	keep       closing = iota // it stays open for the next window or job
	keepAsking                // it stays open, and the protocol continues to poll the printer
	endJob                    // it is closed after the job's last commands
	handOver                  // it is closed at once, and the printer keeps what it has received
	reset                     // it is reset, which drops the data in flight
)

var whenClosing = decision.When[facts, closing]

var closings = decision.Table[facts, closing]{
	whenClosing("forced stop", isCalledOff).Then(reset, "Otherwise the system would deliver its data whenever the printer takes it."),
	whenClosing("next job", hasPassed).Then(keep, "The next job continues on the connection."),
	whenClosing("pages inside", isWatched, isSettled, hasUnitsLeft, isQuietEnd).Then(keepAsking, "A new connection would miss the page reports."),
	whenClosing("next window", isOK, hasUnitsLeft).Unless(isFollower, isStopping, isSingle).Then(keep, "The next window continues on the connection."),
	whenClosing("success", isOK).Then(endJob, "No unit follows on this connection."),
	whenClosing("stop between units", isSettled, isStopped).Then(endJob, "The printer has only whole units."),
	whenClosing("unreadable unit", isSettled, isUnread).Then(endJob, "The printer has only whole units."),
	whenClosing("loss", isLost).Unless(isPartial).Then(endJob, "No unwanted data is on its way."),
	whenClosing("dropped labels", isDiscarded).Then(endJob, "No unwanted data is on its way."),
	whenClosing("wrong format", isBadFormat).Then(endJob, "The printer needs the end of the job to return to its default language."),
	whenClosing("handover", isDeposed).Unless(isPartial, mustDrop).Then(handOver, "The printer can finish its whole units."),
	whenClosing("handover inside a unit", isDeposed, resetHarms).Unless(mustDrop).Then(handOver, "This leader could no longer report the loss of earlier units."),
	whenClosing("failure").Then(reset, "The data on its way must not print."),
}

// A result is the way in which Send returns.
type result int

const (
	success     result = iota
	refusal            // the error is returned as it is, and nothing is in doubt
	unreachable        // the job can be tried again
	inDoubt            // the units that were begun, but are not out, are in doubt
)

var whenResult = decision.When[facts, result]

var results = decision.Table[facts, result]{
	whenResult("success", isOK).Then(success, "All units are out."),
	whenResult("stop between units", isStopped, isSettled).Then(success, "The caller has asked for the stop."),
	whenResult("wrong format", isBadFormat).Then(refusal, "Another attempt would fail, too."),
	whenResult("unreadable unit", isSettled, isUnread).Then(refusal, "The printer is not at fault."),
	whenResult("handover between units", isSettled, isDeposed).Then(refusal, "The printer is not at fault."),
	whenResult("nothing sent").Unless(hasSent, isLost).Then(unreachable, "No byte of this window can have printed."),
	whenResult("interruption").Then(inDoubt, "The printer may have printed units that it has not reported."),
}

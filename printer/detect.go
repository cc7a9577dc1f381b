package printer

import (
	"errors"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/language"
	"printq/printer/profile"
	"printq/printer/stream"
	"printq/printer/ticket"
	"printq/printer/uri"
	"printq/printer/uri/field"
	"printq/queue"
	"printq/queue/queuepb"
)

// Whatever a device's URI leaves open, the leader finds out before the first job, and records in the log. It sends queries only between
// jobs, so that none lands inside a document. Whenever the printer may have been replaced, the leader first asks for its name, which
// cannot print. While a job is stuck, it asks for nothing else.

// swapTime is the least time that a replacement needs to appear on the network, so a printer that was in use more recently is still the
// same. Epson's UB-E02 Technical Reference Guide (4.7.5) gives about ten seconds from power-on, without the time to move the cable.
const swapTime = 10 * time.Second

// A detection is the state of finding out what printer a device is.
type detection struct {
	pending      *queuepb.Observe // a result that the log does not show yet
	wasOff       bool             // the printer has been unreachable or silent since it was last asked
	doubted      bool             // somebody has adopted the printer, or has changed what may be asked
	unanswered   bool             // the last inquiry got no answer, and no other operation has tried since
	beforePoll   bool             // an inquiry is due before the next poll
	pollsUnasked bool             // the last poll began after an inquiry that got no answer
	askedZPL     bool             // an inquiry has had GetsZPL since the printer was last off
	sentZPL      bool             // an unidentified printer has received a ZPL document since it was last asked in ZPL
	attempt      uint64           // the last attempt before which the printer was asked
	naming       naming
	ignored      ignoredQueries
}

// A naming says whether a printer still gives the name that the log has.
type naming int

const (
	named         naming = iota
	nameLost             // the next status query decides between the following two
	nameTurnedOff        // the printer has answered, so it has only lost its SNMP
	nameReplaced         // the printer has not answered, and may have printed the query
)

// errReplaced makes jobs wait at a printer that may have been replaced. The new printer could print data for the old one as text.
var errReplaced = &device.Trouble{Reason: reasonTimedOut, Detail: "the printer ignores status queries, and no longer says what it is: " +
	"if it has been replaced, run printq printer adopt"}

// noteContact records whether an operation or a poll has found the printer unreachable or silent.
func (state *detection) noteContact(off bool) {
	state.wasOff, state.askedZPL = state.wasOff || off, state.askedZPL && !off
	if state.naming == nameLost && off {
		state.naming = nameReplaced
	} else if state.naming == nameLost {
		state.naming = nameTurnedOff
	}
}

// noteEarlyQuery handles a printer that was switched on just after an inquiry. It has received a status query before it was asked for
// its name, and has not answered. It may be a replacement that printed the query, so it gets no second query unless it gives its name.
func (state *detection) noteEarlyQuery() {
	if state.naming == named {
		state.naming = nameReplaced
	}
}

// pollsQuery reports whether a poll may send data to the printer. Office printers are polled by SNMP.
func (c *Core) pollsQuery() bool { return field.Language(c.drive.URI).Roll() }

func (c *Core) notePoll(now time.Time, found *queue.Condition) {
	if isOff(found) || c.pollsQuery() {
		c.detection.ignored.notePoll(now, found)
	}
	if c.detection.pollsUnasked && c.pollsQuery() && slices.Contains(found.Reasons, reasonTimedOut) {
		c.detection.noteEarlyQuery()
	}
	if isSilent(found) || c.pollsQuery() {
		c.detection.noteContact(isSilent(found))
	}
}

// mayBeReplaced reports whether the printer has to be asked for its name before it gets any data.
func (c *Core) mayBeReplaced(now time.Time) bool {
	found, state := c.drive.Detection, &c.detection
	if state.wasOff {
		return found.GetName() != "" || found.GetModel() != ""
	}
	return found.GetName() != "" && state.naming == named && now.Sub(c.lastResult) > swapTime
}

// noteChange notes the changes of a device's state that call for a new inquiry. The core still has the previous state.
func (c *Core) noteChange(next queue.Drive) {
	before, state := &c.drive, &c.detection
	differs := func(name string) bool { return uri.Get(before.Given, name) != uri.Get(next.Given, name) }
	adopted := next.Adopt && !before.Adopt
	if adopted || before.Given != "" && slices.ContainsFunc([]string{"speaks", "status", "pjl", "snmp", "tls", "ca"}, differs) {
		state.doubted, state.unanswered = true, false
	}
	hasJob := func(d *queue.Drive) bool { return d.Work != nil || d.Wanted }
	if next.URI != before.URI || adopted || hasJob(&next) && !hasJob(before) {
		state.ignored.allowOne()
	}
}

// inquiryBefore returns the operation that has to find out about the printer before op may start, or nil.
func (c *Core) inquiryBefore(now time.Time, op *Operation) *Operation {
	d, state := &c.drive, &c.detection
	if !c.detects || d.Given == "" || state.unanswered {
		return nil
	}
	var inquiry profile.Inquiry
	between, learned, known := c.betweenJobs(op), c.telling(), queue.IsDetected(d.Given, d.Detection)
	keepsFailing := max(c.retry.count, c.reclaim.count) > 1 && queriesPrinter(op)
	paused := queriesPrinter(op) && c.pausesQueries(now)
	asksESCPOS := queriesPrinter(op) && c.mayBeReceiptPrinter()
	switch scheme := uri.Scheme(d.Given); {
	case d.Adopt && state.doubted && c.isStuck() && (scheme == "socket" || uri.IsIPP(scheme)): // it cannot even settle an interrupted job
	case paused, asksESCPOS:
		inquiry.OnlyName, inquiry.IgnoresZPL, inquiry.MayBeBusy = true, asksESCPOS, paused
	case between && c.knowsBetter(learned):
		inquiry.Learned = learned
	case scheme != "socket" && scheme != "lpd" && !uri.IsIPP(scheme):
		return nil
	case between && !known:
		inquiry.Learned = learned
	case between && op.Work == nil && c.mayAnswerZPL():
		inquiry.GetsZPL = true
	case between && (state.doubted || state.wasOff && c.unidentified()):
	case known && c.mayBeReplaced(now) && (between || state.wasOff && keepsFailing):
		inquiry.Name, inquiry.OnlyName = d.Detection.Name, !between
	default:
		return nil
	}
	inquiry.URI, inquiry.Trusts = d.Given, d.Adopt || d.About == ""
	detect := &Operation{Kind: DetectPrinter, Work: op.Work, inquiry: inquiry, drivenAs: d.URI}
	if inquiry.MayBeBusy {
		detect.ifNameless = state.ignored.pauseError()
	} else if state.naming == nameReplaced && inquiry.Name != "" || inquiry.Name == profile.ReceiptPrinter {
		detect.ifNameless = errReplaced
	}
	return detect
}

// isStuck reports whether the printer cannot be reached, does not answer, or has another key.
func (c *Core) isStuck() bool {
	stuck := []string{queue.Offline, reasonTimedOut, queue.KeyChanged}
	return slices.Contains(stuck, c.trouble.reason) || slices.Contains(stuck, c.drive.Reason) || isSilent(c.drive.Condition)
}

func isSilent(c *queue.Condition) bool {
	return isOff(c) || slices.Contains(c.GetReasons(), reasonTimedOut) || slices.Contains(c.GetReasons(), queue.KeyChanged)
}

// mayAnswerZPL reports whether to repeat the ZPL query that an unidentified printer has ignored. The printer may have been off behind a
// print server. The query is repeated only after a ZPL document, and only while the printer is idle, so that jobs do not wait for it.
func (c *Core) mayAnswerZPL() bool { return c.detection.sentZPL && c.unidentified() }

// asksBeforePoll reports whether an idle printer needs an inquiry before its next poll. If so, the next Step starts the inquiry.
// For example, a printer that may have been replaced must not get its predecessor's queries.
func (c *Core) asksBeforePoll(now time.Time) bool {
	state := &c.detection
	doubtful := (c.pollsQuery() || state.wasOff) && c.mayBeReplaced(now) || c.pausesQueries(now) || c.mayBeReceiptPrinter() || c.mayAnswerZPL()
	state.beforePoll = c.detects && !state.unanswered && doubtful
	state.pollsUnasked = state.unanswered
	state.unanswered = false // the poll tries the printer, as any operation does
	return state.beforePoll
}

// askIdle starts the inquiry that asksBeforePoll has called for.
func (p *planner) askIdle() {
	if p.detection.beforePoll && p.op == nil {
		p.detection.beforePoll = false
		if inquiry := p.inquiryBefore(p.now, &Operation{Kind: OpenDevice}); inquiry != nil {
			p.begin(inquiry)
		} else {
			p.detection.unanswered = true
		}
	}
}

// betweenJobs reports whether op is the first contact of a claim or a job, and the printer has nothing unfinished.
func (c *Core) betweenJobs(op *Operation) bool {
	d, w := &c.drive, c.drive.Work
	if len(d.Ahead()) > 0 || d.Closing != 0 || d.TornBytes > 0 || c.forced || c.abandoned != nil || d.Recall != nil {
		return false
	}
	switch op.Kind {
	case OpenDevice:
		return w == nil && d.Unfinished == 0 || w != nil && d.Class != queue.Fenced && !c.begun(w)
	case CountPages, ReadyDevice, CreateJob, PrintUnit, RunCheck:
		return w != nil && !c.begun(w)
	}
	return false
}

// begun reports whether the printer may have received a part of the current attempt.
func (c *Core) begun(w *queue.Work) bool {
	s := &c.session
	return max(w.Intended, c.unitsOut()) > w.Start || w.Remote != "" || s.offered == w.Attempt || s.created.attempt == w.Attempt
}

// telling returns what the device has learned, if that shows which queries the printer answers. Otherwise it returns "".
func (c *Core) telling() string {
	learned := c.drive.Learned
	if c.session.token == c.drive.Token && !c.session.broken {
		learned = c.session.state.Learned
	}
	if field.Resolution(learned) == "" && learned != stream.AnswersPJL {
		return ""
	}
	return learned
}

// knowsBetter reports whether the printer has answered a query in a way that the detection does not reflect.
func (c *Core) knowsBetter(learned string) bool {
	found := c.drive.Detection.GetFound()
	switch dpi := field.Resolution(learned); {
	case learned == c.drive.Detection.GetLearned():
		return false
	case dpi != "":
		return dpi != uri.Get(found, "dpi") || !uri.Has(found, "status") // a detection without status has not examined the Zebra yet
	}
	return learned == stream.AnswersPJL && uri.Scheme(c.drive.Given) == "socket" && uri.Get(found, "pjl") != "on"
}

// unidentified reports whether neither the printer nor a person has said what the printer is.
func (c *Core) unidentified() bool {
	d := &c.drive
	return queue.IsDetected(d.Given, d.Detection) && d.Detection.Found == "" && field.LeavesLanguageOpen(d.Given)
}

// identified reports whether a job can go on. At an unidentified printer, a document in a printer language is sent as it is. One in
// ZPL allows a query in ZPL, and one for an office printer allows PJL. For any other, the printer is asked once more, and then the job is held.
func (p *planner) identified(w *queue.Work) bool {
	if !p.unidentified() || p.stops(w) || p.begun(w) || len(p.drive.Ahead()) > 0 || ticket.Options(w.Options).Asks(ticket.Raw) {
		return true
	}
	format := document.Canonical(w.Format)
	needsLanguage := slices.Contains(ticket.Renderable, format) && !(format == document.Text && uri.Has(p.drive.Given, "lines"))
	switch {
	case needsLanguage && p.detection.attempt != w.Attempt:
		p.begin(&Operation{Kind: DetectPrinter, Work: w, inquiry: profile.Inquiry{URI: p.drive.Given}, drivenAs: p.drive.URI})
		return false
	case needsLanguage:
		p.session.failed = failedAttempt{attempt: w.Attempt, reason: failureLanguage}
	case format == document.ZPL && !p.detection.askedZPL:
		p.begin(&Operation{Kind: DetectPrinter, Work: w, inquiry: profile.Inquiry{URI: p.drive.Given, GetsZPL: true}, drivenAs: p.drive.URI})
		return false
	case format == document.ZPL:
		p.detection.sentZPL = true
	case language.Of(format).Paper == language.Sheets:
		p.settle(profile.Finding{URI: uri.With(uri.Base(p.drive.Given), "pjl", "auto")})
		return p.detectionRecorded()
	}
	return true
}

// noteDetection takes note of the result of any operation, and reports whether that has dealt with the result.
func (c *Core) noteDetection(now time.Time, op *Operation, r Result) bool {
	d, state := &c.drive, &c.detection
	state.sentZPL = state.sentZPL && !op.inquiry.GetsZPL
	if op.inquiry.IgnoresZPL {
		state.ignored.askedESCPOS = now
	}
	if op.inquiry.MayBeBusy && r.found != nil {
		state.ignored.free = !r.found.Busy
	}
	switch {
	case op.Kind == CountPages:
		return false
	case op.Kind != DetectPrinter:
		off := r.Err != nil && reasonOf(r.Err) == reasonConnecting && !errors.Is(r.Err, errSameDevice)
		if state.unanswered && errors.Is(r.Err, device.ErrSilent) {
			state.noteEarlyQuery()
		}
		if queriesPrinter(op) {
			state.ignored.noteResult(now, r.Err)
		}
		state.noteContact(off)
		state.unanswered = false
		return false
	case r.Err != nil:
		state.wasOff = state.wasOff || errors.Is(r.Err, errReplaced) // ask again before the next attempt
		return false
	}
	if c.session.ready = (readiness{}); op.Work != nil {
		state.attempt = op.Work.Attempt
	}
	state.askedZPL = state.askedZPL || op.inquiry.GetsZPL
	if r.found == nil {
		state.ignored = afterOff
		if state.naming == nameReplaced { // it is off now, and may have been off for that query, too
			state.naming = named
		}
	}
	if state.unanswered = r.found == nil; state.unanswered || op.inquiry.URI != d.Given {
		return true
	}
	f := *r.found
	if !op.inquiry.LostName(f) {
		state.naming = named
	} else if state.naming == named {
		state.naming = nameLost
	}
	f.Learned, f.NewKey, f.Inherited = op.inquiry.Learned, d.Adopt, d.Detection == nil && d.About != ""
	f.Anew = d.Adopt && c.isStuck() // the earlier result may be the very cause
	state.wasOff, state.doubted = false, state.doubted && (op.inquiry.Name != "" || op.inquiry.OnlyName)
	c.settle(f)
	return true
}

// settle prepares the entry that records a finding.
func (c *Core) settle(f profile.Finding) {
	d := &c.drive
	next := profile.Settle(d.Given, d.Detection, f)
	forget := false
	if queue.IsDetected(d.Given, d.Detection) {
		was := d.Detection
		otherModel := was.Model != "" && next.Model != was.Model
		otherResolution := uri.Has(was.Found, "dpi") && uri.Get(next.Found, "dpi") != uri.Get(was.Found, "dpi")
		forget = otherModel || otherResolution || !c.onlyResized()
	}
	if forget && f.Learned == "" { // it is that of another printer
		next.Learned = ""
	}
	c.detection.pending = &queuepb.Observe{Device: d.Device, Detection: next, Forget: forget}
}

// onlyResized reports whether the device's URI is that of its detection, apart from the size of the paper.
func (c *Core) onlyResized() bool {
	return field.WithoutSize(c.drive.Given) == field.WithoutSize(c.drive.Detection.Uri)
}

// detectionRecorded reports whether the log has the latest detection, and proposes it if not. A person's change of the URI takes effect
// after the current job. If that job cannot continue, any change but that of the size may be the cure, and takes effect at once.
func (p *planner) detectionRecorded() bool {
	d, state := &p.drive, &p.detection
	if state.pending != nil && state.pending.Detection.Uri != d.Given {
		state.pending, state.doubted = nil, true
	}
	if state.pending == nil && queue.IsDetected(d.Given, d.Detection) && d.Detection.Uri != d.Given {
		w := d.Work
		busy := len(d.Ahead()) > 0 || w != nil && (p.begun(w) || p.op != nil && p.op.Kind == PrintUnit)
		if !busy || !p.onlyResized() && (queue.Blocking(p.trouble.reason) || d.Stalled) {
			p.settle(profile.Finding{})
		}
	}
	if !p.leads || d.Removed || state.pending == nil || proto.Equal(state.pending.Detection, d.Detection) {
		state.pending, p.proposals[detected] = nil, proposal{}
		return true
	}
	p.propose(detected, &queuepb.Command{Body: &queuepb.Command_Observe{Observe: state.pending}})
	return false
}

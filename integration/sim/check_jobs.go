package sim

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// jobHistory is what the log's lines said of a job, as far as the checks need it.
type jobHistory struct {
	attempts     map[uint64]bool
	firstPrinter string // before any move
	// A new attempt is allowed: the job was released, moved or resolved, or its attempt ended for a reason.
	mayStart   bool
	doubtCount int
	lastDoubt  doubtRange
	forceMoved bool // or canceled or held by force
	// fromStart: the next attempt starts at the first unit. round counts how often that happened, roundStart is where
	// the last such attempt started.
	fromStart, begun  bool
	round, roundStart int
	wishes            wishes
	canceled          bool
	abortedAt         time.Duration
	// The last entry in which a person gave up the job's device.
	gaveUp uint64
	latest uint64 // attempt
	// The last attempt that ended in doubt together with other jobs, and whether an answer since the last start says that it did not print.
	sharedDoubt uint64
	ttlRestored bool
	// When the submission was committed.
	submittedAt time.Duration
	stampLag    time.Duration // unknownLag then
	facts       []*attemptFacts
	restored    bool // it is from a backup, so its attempts are not among the facts
	unreleased  bool // no release has followed its submission, or the last hold or move
	// For a document of a job that was created without one: that job, whether a person has held it, and when the client first
	// sent the document.
	whole  *wholeJob
	held   bool
	sentAt time.Duration
	// The time that the job was submitted for, unless a person has held or released it since.
	heldUntil time.Time
	usage     jobUsage
	sale      sale
	labels    *labelJob   // nil: it has no quantities
	check     *checkFacts // nil: the job prints a document
	// A part of it has entered a tunnel; how it was called off before that, and in which term.
	leftForSite bool
	calledOff   string
	calledOffIn uint64
	turn        *waveTurn // nil: no action on many jobs decides when it prints
	setAside    uint64    // the first entry that has held or moved it; 0: none
	misprint    misprintState
}

// A line is a line of the log, as far as the checks need it.
type line struct {
	Type     string      `json:"type"`
	Printer  string      `json:"printer"`
	Job      uint64      `json:"job"`
	Device   uint64      `json:"device"`
	Attempt  uint64      `json:"attempt"`
	Outcome  string      `json:"outcome"`
	State    string      `json:"state"`
	Reason   string      `json:"reason"`
	Stopping string      `json:"stopping"`
	Hold     bool        `json:"hold"`
	Force    bool        `json:"force"`
	What     string      `json:"what"`
	Why      string      `json:"why"`
	SHA256   string      `json:"sha256"`
	Doubt    *doubtRange `json:"doubt"`
	Units    int         `json:"units"`
	ID       string      `json:"id"`
	PartOf   uint64      `json:"part_of"`
	Of       uint64      `json:"of"`
	Printed  int         `json:"printed"`
	At       string      `json:"at"`
	To       string      `json:"to"`
	Sides    int         `json:"sides"`
	Output   string      `json:"output"`
	Count    string      `json:"count"`
	Ended    string      `json:"ended"`

	Answer    string    `json:"answer"`
	Labels    int       `json:"labels"`
	CameOut   int       `json:"came_out"`
	Partial   string    `json:"partial"`
	Rest      bool      `json:"rest"`
	StartOver bool      `json:"start_over"`
	HoldUntil time.Time `json:"hold_until"`
}

type doubtRange struct {
	Copy, From, To, Last uint32
	ID                   uint64
	AtLeast              int `json:"at_least"`
	AtMost               int `json:"at_most"`
}

// repeats reports whether d is the same doubt as the earlier one. A plan may have changed its units since.
func (d doubtRange) repeats(earlier doubtRange) bool {
	return d == earlier || d.ID != 0 && d.ID == earlier.ID
}

func (h *committedLog) commands(e queue.Entry) []*queuepb.Command {
	if len(e.Data) == 0 {
		return nil
	}
	batch, _, err := queue.Unpack(e.Data)
	if err != nil {
		h.w.violated(1, "entry %d: %v", e.Index, err)
	}
	return batch.GetCommands()
}

// checkTags checks that a decision takes effect only in the term of its tag (invariant 3).
func (h *committedLog) checkTags(e queue.Entry, commands []*queuepb.Command, r queue.Result) {
	void := 0
	for _, c := range commands {
		if isDecision(c) && h.w.decisionTerm(c) != e.Term {
			void++
			h.w.counts.add("race: decision committed in a later term")
		}
		if c.GetClaim() != nil && c.Term == e.Term {
			h.claims[queue.Token{Term: e.Term, Index: e.Index}] = true
		}
	}
	if void > 0 && void == len(commands) && len(r.Devices)+len(r.Jobs) > 0 {
		h.w.violated(3, "entry %d of term %d has only decisions of other terms, but changed the state", e.Index, e.Term)
	}
}

// isDecision reports whether a command is a decision.
func isDecision(c *queuepb.Command) bool {
	switch c.GetBody().(type) {
	case *queuepb.Command_Claim, *queuepb.Command_Resume, *queuepb.Command_Printed, *queuepb.Command_Done,
		*queuepb.Command_Plan, *queuepb.Command_Closed, *queuepb.Command_Report, *queuepb.Command_Expire, *queuepb.Command_Checkpoint,
		*queuepb.Command_ObserveSites:
		return true
	}
	return false
}

// decisionTerm returns the term in which a decision was made.
func (w *World) decisionTerm(c *queuepb.Command) uint64 {
	for _, m := range w.forgeries {
		if proto.Equal(m.command, c) && !w.mutant.TagsUnseen {
			return m.term
		}
	}
	return c.GetTerm()
}

// A forgery is an old decision that a mutant has changed so that it counts.
type forgery struct {
	command *queuepb.Command
	term    uint64
}

// checkTokens checks that tokens only grow (invariant 4).
func (h *committedLog) checkTokens(old []queue.Drive) {
	for _, before := range old {
		d := h.drive(before.Device)
		if d == nil || d.Token == before.Token {
			continue
		}
		if d.Token != (queue.Token{}) && d.Token.Less(before.Token) {
			h.w.violated(4, "device %d has token %v after %v", d.Device, d.Token, before.Token)
		}
	}
}

// checkProgress checks that what is recorded as out is out (invariant 7).
func (h *committedLog) checkProgress(r queue.Result) {
	for _, id := range r.Devices {
		d := h.drive(id)
		if d == nil || d.Work == nil {
			continue
		}
		w := d.Work
		if out := h.w.paper.recordable(d, w); w.Printed > max(w.Start, out) {
			h.w.violated(7, "job %d attempt %d: %d units are recorded, %d came out", w.Job, w.Attempt, w.Printed, out)
		}
	}
}

func (h *committedLog) checkLines(r queue.Result) {
	for _, raw := range r.Lines {
		var l line
		if err := json.Unmarshal(raw.JSON, &l); err != nil {
			h.w.violated(1, "line %d is not JSON: %v", raw.Seq, err)
		}
		if l.Job != 0 {
			h.observeLine(l)
		}
		h.observeSiteLine(l)
	}
	h.observeAttempts(r)
	for _, id := range r.Jobs {
		h.checkEnd(id)
		h.checkLastUsage(id)
	}
}

func (h *committedLog) observeLine(l line) {
	j := h.jobs[l.Job]
	if j == nil {
		j = &jobHistory{attempts: map[uint64]bool{}, mayStart: true, firstPrinter: l.Printer}
		h.jobs[l.Job] = j
	}
	h.observeUsage(l, j)
	h.checkLimits(l)
	h.observeCheck(l, j)
	h.observePerson(l, j)
	j.observeOwner(l)
	h.observePolicies(l, j)
	h.observeTimer(l, j)
	h.observeLabels(l, j)
	h.observeUnwanted(l, j)
	h.observeNeighbors(l, j)
	h.observeSale(l, j)
	h.observeMisprint(l, j)
	switch l.Type {
	case "start":
		h.checkStart(l, j)
	case "submit":
		j.submittedAt, j.stampLag = h.w.now, h.unknownLag()
		h.w.clients.logged(l.Job, l.SHA256)
	case "create":
		h.observePart(l.Job, l.Job)
		held := l.Hold && l.HoldUntil.IsZero()
		j.whole.held, j.whole.holdAsked, j.held = held, l.Hold, held
		j.whole.timed = !l.HoldUntil.IsZero()
	case "attach", "part":
		j.submittedAt, j.stampLag = h.w.now, h.unknownLag()
		j.sentAt = h.w.clients.loggedPart(l.Job, l.SHA256)
		if l.PartOf != 0 {
			h.observePart(l.Job, l.PartOf)
		}
	case "expire":
		j.abortedAt = h.w.now
		h.checkExpiry(j, l)
	case "reprint": // a reprint has no key: only the member's session shows that it was sent again
		request := l.Why
		if strings.HasPrefix(request, wavePrefix) {
			request = fmt.Sprintf("%s for job %d", request, l.Of)
		}
		if h.reprints[request] {
			h.w.violated(2, "%s was carried out twice", request)
		}
		h.reprints[request] = true
	case "cancel":
		j.canceled = true
		if a := h.attempts[attemptKey{l.Job, j.latest}]; a != nil && a.ended == 0 {
			a.forcedCancel = l.Force
		}
	case "release", "move":
		j.mayStart, j.fromStart = true, j.fromStart || l.StartOver || l.Force && !l.Rest
	case "resolve", "yield":
		j.mayStart = true
	case "done": // the printer has dropped the rest of a job whose first labels are out
		j.mayStart = j.mayStart || l.Outcome == "continued" && l.State == "pending"
	case "plan":
		h.planned(l)
	case "intent":
		h.attempts[attemptKey{l.Job, l.Attempt}].announced = l.Units
	case "remote":
		h.attempts[attemptKey{l.Job, l.Attempt}].remote = l.ID
	case "void":
		h.w.counts.add("void: " + l.What)
	}
	h.observeWhole(l, j)
	if l.Doubt != nil && (l.Outcome == "in-doubt" || l.Type == "doubt" || l.Force) { // otherwise the line repeats an earlier doubt
		h.noteDoubt(l)
	}
	if l.Force {
		j.forceMoved = true
		h.w.counts.add("forced " + l.Type)
	}
	if l.Doubt != nil && (!l.Doubt.repeats(j.lastDoubt) || l.Outcome == "in-doubt") { // otherwise the line repeats the doubt of a job that goes on
		j.doubtCount, j.lastDoubt = j.doubtCount+1, *l.Doubt
		h.checkDoubt(l, j)
	}
}

// checkStart checks that there was a reason for another attempt, so that no page is printed twice, and that jobs start
// in order (invariant 9).
func (h *committedLog) checkStart(l line, j *jobHistory) {
	if !j.mayStart {
		h.w.violated(6, "job %d begins attempt %d, but nothing called for another attempt", l.Job, l.Attempt)
	}
	j.mayStart = false
	j.attempts[l.Attempt] = true
	began, err := h.state.Job(l.Job, nil)
	if err != nil || began == nil {
		h.w.violated(9, "job %d begins, but does not exist: %v", l.Job, err)
	}
	if began.ChecksDevice == 0 {
		h.checkRoute(l, j, began)
	}
	h.checkPartStart(l, j, began)
	h.checkSiteStart(l)
	h.checkFollower(l, began)
	for other := range h.state.LiveJobs(0) {
		if queue.JobState(other.State) != queue.Pending || h.routes.host(other.Printer) != h.routes.host(l.Printer) || h.halted(other.Printer) {
			continue
		}
		if other.ChecksDevice != 0 && other.ChecksDevice != l.Device || began.ChecksDevice != 0 && !h.takesTurns(l.Device) {
			continue
		}
		if began.Reserved != 0 {
			h.w.counts.add("job goes on before a waiting one")
		}
		if began.Reserved != 0 || other.Reserved != 0 || began.PartOf != 0 || tied(other) || !h.mayGet(h.drive(l.Device), other) { // see checkPartStart
			continue
		}
		if other.Priority > began.Priority || other.Priority == began.Priority && other.Id < began.Id {
			h.w.violated(9, "job %d begins before job %d on %s", began.Id, other.Id, l.Printer)
		}
	}
}

// checkDoubt checks that a job on a fenced device is in doubt only if the device forgot its mark or the move was
// forced (invariant 15).
func (h *committedLog) checkDoubt(l line, j *jobHistory) {
	h.w.counts.add("job in doubt")
	j.mayStart = true // the printer's policy may begin another attempt
	h.checkSiteDoubt(l)
	if j.forceMoved {
		return
	}
	job, _ := h.state.Job(l.Job, nil)
	for _, t := range h.w.trays {
		planLost := t.printedBefore != nil && job.GetFormat() == document.PDF && !job.GetPlanned() // with the disks
		a := h.attempts[attemptKey{l.Job, l.Attempt}]
		for _, earlier := range job.GetAttempts() { // the line may name the attempt that a policy begins next
			if a == nil && earlier.Device == l.Device {
				a = h.attempts[attemptKey{l.Job, earlier.Number}]
			}
		}
		removed := t.deviceID() == 0 && a != nil && a.tray == t // later in the same entry
		if (t.deviceID() == l.Device || removed) && (planLost || t.timesForgotten > 0 || t.plain != nil || t.head != nil && t.head.crashedMidUnit > 0) {
			return
		}
	}
	h.w.violated(15, "job %d is in doubt, but its device has not forgotten its mark: %+v", l.Job, l)
}

// checkEnd checks that a completed job is on paper (invariant 6).
func (h *committedLog) checkEnd(id uint64) {
	j, err := h.state.Job(id, nil)
	if err != nil || j == nil || len(j.Attempts) == 0 {
		return
	}
	a := j.Attempts[len(j.Attempts)-1]
	if queue.JobState(j.State) != queue.Completed || a.Outcome != "completed" || j.ChecksDevice != 0 {
		return
	}
	total := int(j.Units * j.Copies)
	if x := h.attempts[attemptKey{id, a.Number}]; x != nil && x.tray != nil && x.tray.plain != nil {
		return // paper.checkEnd checks invariant 8 when everything is out
	}
	if text := h.w.paper.missingUnits(id, a.Number, int(a.From), total); text != "" {
		h.w.violated(6, "job %d attempt %d is completed: %s", id, a.Number, text)
	}
}

func describe(d queue.Drive) string {
	work := "idle"
	if w := d.Work; w != nil {
		work = fmt.Sprintf("job %d attempt %d, %d of %d×%d out, stopping %v", w.Job, w.Attempt, w.Printed, w.Copies, w.Units, w.Stopping)
	}
	for _, w := range d.Ahead() {
		work += fmt.Sprintf(", job %d is ahead", w.Job)
	}
	return fmt.Sprintf("device %d of %s token %v resumed %v closing %d stopped %v reason %q: %s",
		d.Device, d.Printer, d.Token, d.Resumed, d.Closing, d.Stopped, d.Reason, work)
}

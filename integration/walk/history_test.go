package walk

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"printq/http/api"
)

// A history is what the audit log declares about the jobs. It reports what is wrong with the declarations themselves:
// pieces that are left out or printed again, although neither a doubt nor a person's decision covers that.
type history struct {
	documents map[string]*document // by SHA-256
	jobs      map[uint64]*job
	devices   map[uint64]string // URIs by id
	policies  map[string]string // in_doubt by printer
	seq, term uint64            // of the last line
	faults    []fault
}

func newHistory() *history {
	return &history{documents: map[string]*document{}, jobs: map[uint64]*job{}, devices: map[uint64]string{}, policies: map[string]string{}}
}

// A fault is a broken promise. job is 0 if it belongs to none.
type fault struct {
	job        uint64
	kind, what string
}

type job struct {
	id    uint64
	first uint64 // of the documents that were sent as one job
	*document
	attempts []*attempt
	lines    []string
	// The first accounted pieces are printed, in doubt, or out by somebody's word. None of the first kept may be sent again.
	accounted, kept int
	// answer is the number of pieces that a person has last said to be out.
	answer int
	// leftOut is the number of pieces that an answer has skipped. The log's counts of pieces do not include them.
	leftOut int
	// rewinds says that a person has moved the job or started it over since its last attempt began.
	rewinds bool
	// decisions counts its answers, releases and moves.
	decisions int
	// A policy, a move or a new start has allowed that pieces come out again; in_doubt=skip has allowed that some do not.
	repeats, omits bool

	completed bool
	confirmed int       // pieces, by its usage lines
	firstSent time.Time // from when on something of it may have been sent
}

// An attempt has put out the pieces after from up to printed, and may have put out those up to doubt.
type attempt struct {
	number, device       uint64
	from, printed, doubt int
	inside               []uint64
	announced            bool
	ended                uint64 // the seq of the line; 0: it has not
}

type line struct {
	Seq, Index, Term, Job, Device, Attempt uint64
	Type, Printer, State, SHA256           string
	Count, Partial                         string
	Time                                   time.Time
	Printed, Out, Labels, Sheets           int
	Force                                  bool
	StartOver                              bool `json:"start_over"`
	From                                   any  // in a client's request, its address
	Inside                                 []uint64
	PartOf                                 uint64 `json:"part_of"`
	InDoubt                                string `json:"in_doubt"`
	Doubt                                  *api.Doubt
	Devices                                []api.Device
}

// read takes the next line of the log.
func (h *history) read(text string) error {
	var l line
	if err := json.Unmarshal([]byte(text), &l); err != nil {
		return fmt.Errorf("read %s: %w", text, err)
	}
	if l.Seq <= h.seq { // also a bookmark
		return nil
	}
	h.seq, h.term = l.Seq, l.Term
	if l.Type == "printer-set" {
		h.policies[l.Printer] = l.InDoubt
		for _, d := range l.Devices {
			h.devices[d.ID] = d.URI
		}
	}
	if l.Job == 0 {
		return nil
	}
	j := h.jobs[l.Job]
	if j == nil {
		j = &job{id: l.Job, first: cmp.Or(l.PartOf, l.Job)}
		h.jobs[l.Job] = j
	}
	j.lines = append(j.lines, text)
	j.document = cmp.Or(j.document, h.documents[l.SHA256])
	if j.document != nil && l.Type != "void" {
		h.follow(j, &l)
	}
	return nil
}

func (h *history) follow(j *job, l *line) {
	a := j.live()
	switch l.Type {
	case "start":
		from, _ := l.From.(float64)
		h.begin(j, &attempt{number: l.Attempt, device: l.Device, from: j.position(int(from), l.Out), inside: l.Inside}, l)
	case "resolve", "release", "move":
		j.decide(l)
	case "intent", "remote":
		if a != nil {
			a.announced, j.firstSent = true, cmp.Or(j.firstSent, l.Time)
		}
	case "usage":
		if l.Count == "confirmed" {
			j.confirmed += l.Labels + l.Sheets
		}
	}
	switch {
	case a == nil || l.Type == "start":
	case l.Doubt != nil && l.Doubt.ID == a.number: // later lines repeat a job's last doubt
		h.doubt(j, a, l)
	case l.Attempt == a.number:
		if j.progress(a, j.position(l.Printed, l.Out)); l.Type == "done" && bound(l.State) { // it was withdrawn too late
			h.goOn(j, a, a.printed, l)
		}
	}
	if a := j.live(); a != nil && (l.Type == "yield" || l.State != "" && !bound(l.State)) {
		a.ended = l.Seq
	}
	j.completed = j.completed || l.State == "completed"
	if l.State == "completed" && j.accounted < j.total() {
		h.fail(j, "missing", "it is completed, but only %d of %d pieces are accounted for", j.accounted, j.total())
	}
}

// bound reports whether a job in that state is at a device.
func bound(state string) bool { return state == "processing" || state == "stopped" }

func (h *history) begin(j *job, a *attempt, l *line) {
	if j.live() != nil {
		h.fail(j, "doubled", "attempt %d begins before attempt %d has ended", a.number, j.live().number)
		j.live().ended = l.Seq
	}
	if j.rewinds { // the job may begin again, but not before the pieces that a person has seen
		j.kept, j.rewinds = j.answer, false
		j.repeats = j.repeats || a.from < j.accounted
	}
	if strings.HasPrefix(h.devices[a.device], "head:") { // it gets units without an announcement
		j.firstSent = cmp.Or(j.firstSent, l.Time)
	}
	switch {
	case a.from < j.kept:
		h.fail(j, "doubled", "attempt %d begins after piece %d, but %d are out", a.number, a.from, j.kept)
	case a.from > j.accounted:
		h.fail(j, "missing", "attempt %d begins after piece %d, but only %d are accounted for", a.number, a.from, j.accounted)
	}
	a.printed = a.from
	j.attempts = append(j.attempts, a)
}

// doubt ends an attempt in doubt. With in_doubt=reprint or skip the job goes on.
func (h *history) doubt(j *job, a *attempt, l *line) {
	whole := int(l.Doubt.Copy-1)*j.Pages + int(l.Doubt.From-1)
	j.progress(a, j.position(whole, int(l.Doubt.AtLeast)))
	a.doubt, a.ended = j.position(cmp.Or(int(l.Doubt.Last), j.units()), 0), l.Seq
	if l.Doubt.AtMost != 0 {
		a.doubt = j.position(0, int(l.Doubt.AtMost))
	}
	j.accounted = max(j.accounted, a.doubt)
	switch policy := h.policies[l.Printer]; {
	case policy == "skip" && l.State == "completed":
		j.omits = true
	case !bound(l.State):
	case policy == "skip":
		j.omits = true
		h.goOn(j, a, a.doubt, l)
	default:
		from := a.printed
		if j.numbered { // its batch prints only as a whole
			from = j.position(whole, 0)
		}
		j.kept, j.repeats = from, j.repeats || policy == "reprint"
		h.goOn(j, a, from, l)
	}
}

// decide follows what a person has asked for. A release alone lets nothing print again.
func (j *job) decide(l *line) {
	j.decisions++
	switch {
	case l.Type == "resolve":
		whole := j.position(l.Printed, 0)
		if l.Partial == "skip" || l.Out == 0 && j.leftOut > 0 {
			j.leftOut = whole - l.Out
		}
		j.answer = j.position(l.Printed, l.Out)
		j.accounted, j.kept = j.answer, j.answer
	case l.StartOver:
		j.answer, j.leftOut, j.rewinds = 0, 0, true
	case l.Type == "move" && l.Force:
		j.rewinds = true
	}
}

// position returns the number of pieces up to a place that a line gives in whole units, and perhaps in the pieces that are out.
func (j *job) position(units, out int) int { return max(len(j.pieces(units)), out+j.leftOut) }

// goOn ends an attempt, and begins one after the piece from that has no line of its own. No decision covers that one.
func (h *history) goOn(j *job, a *attempt, from int, l *line) {
	rewinds := j.rewinds
	a.ended, j.rewinds = l.Seq, false
	h.begin(j, &attempt{number: l.Index, device: a.device, from: from}, l)
	j.rewinds = rewinds
}

func (j *job) progress(a *attempt, printed int) {
	a.printed = max(a.printed, printed)
	j.accounted, j.kept = max(j.accounted, a.printed), max(j.kept, a.printed)
}

// live returns the attempt that has not ended, or nil.
func (j *job) live() *attempt {
	if n := len(j.attempts); n > 0 && j.attempts[n-1].ended == 0 {
		return j.attempts[n-1]
	}
	return nil
}

// at returns the job's attempts at the device with that URI.
func (h *history) at(j *job, uri string) []*attempt {
	return slices.DeleteFunc(slices.Clone(j.attempts), func(a *attempt) bool { return h.devices[a.device] != uri })
}

func (h *history) fail(j *job, kind, format string, args ...any) {
	h.faults = append(h.faults, fault{j.id, kind, fmt.Sprintf(format, args...)})
}

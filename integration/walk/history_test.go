package walk

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"printq/http/api"
	"printq/integration/paper"
)

// A document is what a sender asked for.
type document struct {
	paper.Document
	copies int
}

// units returns the number of sheets of all copies.
func (d *document) units() int { return d.Pages * d.copies }

// A history is what the audit log declares about the jobs. It reports what is wrong with the declarations themselves:
// units that are left out or printed again, although neither a doubt nor a person's decision covers that.
type history struct {
	documents map[string]*document // by SHA-256
	jobs      map[uint64]*job
	devices   map[uint64]string // URIs by id
	policies  map[string]string // in_doubt by printer
	seq       uint64            // of the last line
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
	// The first accounted units are printed, in doubt, or out by somebody's word. None of the first kept may be sent again.
	accounted, kept int
	// answer is the number of units that a person has last said to be out.
	answer int
	// decided says that a person has released, moved or resolved the job since its last attempt began.
	decided bool
}

// An attempt has put out the units after from up to printed, and may have put out those up to doubt.
type attempt struct {
	number, device       uint64
	from, printed, doubt int
	inside               []uint64
	announced            bool
	ended                uint64 // the seq of the line; 0: it has not
}

type line struct {
	Seq, Index, Job, Device, Attempt uint64
	Type, Printer, State, SHA256     string
	Printed                          int
	From                             any // in a client's request, its address
	Inside                           []uint64
	PartOf                           uint64 `json:"part_of"`
	InDoubt                          string `json:"in_doubt"`
	Doubt                            *api.Doubt
	Devices                          []api.Device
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
	h.seq = l.Seq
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
	switch {
	case l.Type == "start":
		from, _ := l.From.(float64)
		h.begin(j, &attempt{number: l.Attempt, device: l.Device, from: int(from), inside: l.Inside}, l)
	case l.Type == "resolve":
		j.answer, j.accounted, j.decided = l.Printed, l.Printed, true
	case l.Type == "release", l.Type == "move":
		j.decided = true
	case (l.Type == "intent" || l.Type == "remote") && a != nil:
		a.announced = true
	}
	switch {
	case a == nil || l.Type == "start":
	case l.Doubt != nil && l.Doubt.ID == a.number: // later lines repeat a job's last doubt
		h.doubt(j, a, l)
	case l.Attempt == a.number:
		if j.progress(a, l.Printed); l.Type == "done" && bound(l.State) { // it was withdrawn too late
			h.goOn(j, a, a.printed, l)
		}
	}
	if a := j.live(); a != nil && (l.Type == "yield" || l.State != "" && !bound(l.State)) {
		a.ended = l.Seq
	}
	if l.State == "completed" && j.accounted < j.units() {
		h.fail(j, "missing", "it is completed, but only %d of %d units are accounted for", j.accounted, j.units())
	}
}

// bound reports whether a job in that state is at a device.
func bound(state string) bool { return state == "processing" || state == "stopped" }

func (h *history) begin(j *job, a *attempt, l *line) {
	if j.live() != nil {
		h.fail(j, "doubled", "attempt %d begins before attempt %d has ended", a.number, j.live().number)
		j.live().ended = l.Seq
	}
	if j.decided { // the job may begin again, but not before the units that a person has seen
		j.kept, j.decided = j.answer, false
	}
	switch {
	case a.from < j.kept:
		h.fail(j, "doubled", "attempt %d begins after unit %d, but %d are out", a.number, a.from, j.kept)
	case a.from > j.accounted:
		h.fail(j, "missing", "attempt %d begins after unit %d, but only %d are accounted for", a.number, a.from, j.accounted)
	}
	a.printed = a.from
	j.attempts = append(j.attempts, a)
}

// doubt ends an attempt in doubt. With in_doubt=reprint or skip the job goes on.
func (h *history) doubt(j *job, a *attempt, l *line) {
	j.progress(a, int(l.Doubt.Copy-1)*j.Pages+int(l.Doubt.From-1))
	a.doubt, a.ended = cmp.Or(int(l.Doubt.Last), j.units()), l.Seq
	j.accounted = max(j.accounted, a.doubt)
	switch {
	case !bound(l.State):
	case h.policies[l.Printer] == "skip":
		h.goOn(j, a, max(int(l.Doubt.Last), a.printed+1), l)
	default:
		h.goOn(j, a, a.printed, l)
	}
}

// goOn ends an attempt, and begins one after the unit from that has no line of its own. No decision covers that one.
func (h *history) goOn(j *job, a *attempt, from int, l *line) {
	decided := j.decided
	a.ended, j.decided = l.Seq, false
	h.begin(j, &attempt{number: l.Index, device: a.device, from: from}, l)
	j.decided = decided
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

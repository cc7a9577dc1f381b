package check

import "slices"

// Version is the latest version of records. It added the everyday jobs, and IPP, Star and Brother QL printers.
const firstVersion, siteVersion, speedVersion, Version = 1, 2, 3, 4

// A Record is what happened in a check. It has keywords, numbers and times. Its only texts from the printer are Model and Firmware.
type Record struct {
	Version int `json:"version"`
	// Date is the day of the check in UTC.
	Date string `json:"date"`
	// Device is socket, file or ipp.
	Device string `json:"device"`
	// AtSite says that the printer is behind the agent of a site.
	AtSite bool `json:"at_site,omitempty"`
	// Blind says that printq does not use an IPP printer's list of jobs.
	Blind bool `json:"blind,omitempty"`
	// Language is the name of a dialect, or ipp. It is empty if the check ended before that was known.
	Language string `json:"language,omitempty"`
	// StarPRNT says that a Star printer got its sheets in that language, and not in raster mode.
	StarPRNT bool   `json:"starprnt,omitempty"`
	Model    string `json:"model,omitempty"`
	Firmware string `json:"firmware,omitempty"`
	// Finished says that the check was not broken off.
	Finished bool   `json:"finished"`
	Steps    []Step `json:"steps"`
}

// A Step is one experiment. It begins with the printer's last state and count, so it can be read alone.
type Step struct {
	Name    string `json:"name"`
	Skipped bool   `json:"skipped,omitempty"`
	// Truncated says that the printer's reports changed more often than a record holds.
	Truncated bool    `json:"truncated,omitempty"`
	Events    []Event `json:"events"`
}

// The names of steps, in their order.
const (
	stepFirst       = "first"       // all queries, once, and a sheet
	stepStray       = "stray"       // after stray text: only the queries that were answered, and a sheet
	stepTimed       = "timed"       // the person says when a sheet is out
	stepBatch       = "batch"       // two labels or receipts without a pause, and a receipt printer's counter
	stepDouble      = "double"      // two sides of a sheet, or two copies of a label
	stepFeed        = "feed"        // the person presses the feed button
	stepPaper       = "paper"       // a sheet is sent without paper
	stepCover       = "cover"       // a sheet is sent while the cover is open
	stepInterrupt   = "interrupt"   // the person opens the cover while labels print
	stepConnections = "connections" // a second connection
	stepPower       = "power"       // the person pulls the plug
	stepCopies      = "copies"      // one job asks for two copies
	stepDrawer      = "drawer"      // a receipt ends with a drawer pulse
	stepRunOut      = "run-out"     // the paper runs out during several jobs
	stepRendered    = "rendered"    // a page from printq's encoder
	stepSpeed       = "speed"       // on request: the driver prints without and with its window
)

var stepNames = []string{
	stepFirst, stepStray, stepTimed, stepBatch, stepDouble, stepFeed, stepPaper, stepCover, stepInterrupt, stepConnections, stepPower,
	stepCopies, stepDrawer, stepRunOut, stepRendered, stepSpeed,
}

// An Event is something that was sent, answered or reported. Reports are recorded when they change.
type Event struct {
	// Ms is the time in milliseconds since the check began.
	Ms int64 `json:"ms"`
	// Sent has the numbers of the sheets in a job.
	Sent []int `json:"sent,omitempty"`

	// Question is the ID of a question that the person has now answered, with a keyword or with the sheets that were Seen.
	Question string `json:"question,omitempty"`
	Answer   string `json:"answer,omitempty"`
	Seen     []int  `json:"seen,omitempty"`

	// State is ready, busy, cover-open, media-empty, stopped (for any other reason), silent or disconnected.
	State string `json:"state,omitempty"`
	// Count is the printer's counter.
	Count *uint64 `json:"count,omitempty"`
	// Confirmed is how many sheets of this step are out according to the printer.
	Confirmed int `json:"confirmed,omitempty"`
	// OnlySent says that an IPP printer has completed a job without showing that it is on paper.
	OnlySent bool `json:"only_sent,omitempty"`
	// Uptime is for how many seconds the printer has been on.
	Uptime *int64 `json:"uptime,omitempty"`
	// BootID says whether the printer has the variable that should vanish with the power.
	BootID *bool `json:"boot_id,omitempty"`
	// Second is what became of a second connection: refused, waits, replaces (the first) or served.
	Second string `json:"second,omitempty"`
	// Released says whether the printer gave up a dead connection for a successor with the same address and port.
	Released *bool `json:"released,omitempty"`
	// Timed is how many sheets are out at the end of each part of the step speed.
	Timed int `json:"timed,omitempty"`
	// RoundTripMs is the longest round trip to the site during the step.
	RoundTripMs int64 `json:"round_trip_ms,omitempty"`
}

// The values of Event.State.
const (
	ready        = "ready"
	busy         = "busy"
	coverOpen    = "cover-open"
	mediaEmpty   = "media-empty"
	stopped      = "stopped"
	silent       = "silent"
	disconnected = "disconnected"
)

// The values of Event.Second.
const (
	secondRefused  = "refused"
	secondWaits    = "waits"
	secondReplaces = "replaces"
	secondServed   = "served"
)

// isStop reports whether a printer in this state says that it needs a person.
func isStop(state string) bool { return state == coverOpen || state == mediaEmpty || state == stopped }

// isAnswer reports whether a state is the printer's own word.
func isAnswer(state string) bool { return state == ready || state == busy || isStop(state) }

// step returns the step of that name. It has no events if it was skipped or never reached.
func (r Record) step(name string) Step {
	for _, s := range r.Steps {
		if s.Name == name && !s.Skipped {
			return s
		}
	}
	return Step{Name: name, Skipped: true}
}

// has reports whether any event of the record matches.
func (r Record) has(match func(Event) bool) bool {
	return slices.ContainsFunc(r.Steps, func(s Step) bool { return slices.ContainsFunc(s.Events, match) })
}

// first returns the first event that matches.
func (s Step) first(match func(Event) bool) (Event, bool) {
	if i := slices.IndexFunc(s.Events, match); i >= 0 {
		return s.Events[i], true
	}
	return Event{}, false
}

// last returns the last event that matches, or the zero Event.
func (s Step) last(match func(Event) bool) Event {
	for _, e := range slices.Backward(s.Events) {
		if match(e) {
			return e
		}
	}
	return Event{}
}

// split returns the events up to the first answer to a question, and those after it.
func (s Step) split(question string) (before, after Step) {
	i := slices.IndexFunc(s.Events, func(e Event) bool { return e.Question == question })
	if i < 0 {
		return s, Step{}
	}
	return Step{Events: s.Events[:i+1]}, Step{Events: s.Events[i+1:]}
}

// answer returns the last answer to a question.
func (s Step) answer(question string) Event {
	return s.last(func(e Event) bool { return e.Question == question })
}

func (s Step) sent() (sheets []int) {
	for _, e := range s.Events {
		sheets = append(sheets, e.Sent...)
	}
	return sheets
}

func (s Step) seen() []int    { return s.answer(askSeen).Seen }
func (s Step) state() string  { return s.last(hasState).State }
func (s Step) confirmed() int { return s.last(hasConfirmed).Confirmed }

// counted returns by how much the counter has moved.
func (s Step) counted() int64 {
	start, ok := s.first(hasCount)
	if !ok {
		return 0
	}
	return int64(*s.last(hasCount).Count - *start.Count)
}

func hasState(e Event) bool     { return e.State != "" }
func hasCount(e Event) bool     { return e.Count != nil }
func hasConfirmed(e Event) bool { return e.Confirmed > 0 }
func hasBootID(e Event) bool    { return e.BootID != nil }
func hasUptime(e Event) bool    { return e.Uptime != nil }

package ipp

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/node"
	"printq/node/audit"
	"printq/queue"
)

const (
	// maxEventLines is how many of the newest log lines are searched for a subscription's events. Older events are lost.
	maxEventLines = 4096
	// eventLinesPerRead is how many of them are read at once.
	eventLinesPerRead = 512
	// notifyGetInterval is how long clients are told to wait before they ask again.
	notifyGetInterval = 5 * time.Second
)

// getNotifications answers with the events of subscriptions (RFC 3996 §5), which are read from the job log. The sequence
// number of an event is the number of log lines since the subscription was made. So the numbers increase with gaps, and are
// the same on every member.
func (h *Handler) getNotifications(ctx context.Context, q *request, _ target) (*response, error) {
	ids, errIDs := valuesOf[goipp.Integer](q.operation, "notify-subscription-ids", goipp.TagInteger)
	from, errFrom := valuesOf[goipp.Integer](q.operation, "notify-sequence-numbers", goipp.TagInteger)
	if err := cmp.Or(errIDs, errFrom); err != nil {
		return nil, err
	}
	if len(ids) == 0 || len(ids) > maxSubscriptions || len(from) > len(ids) {
		return nil, badRequest("notify-subscription-ids must name 1 to %d subscriptions, got %d", maxSubscriptions, len(ids))
	}
	if err := h.barrier(ctx); err != nil {
		return nil, err
	}
	lines, err := h.recentLines()
	if err != nil {
		return nil, err
	}
	a := successful(nil)
	a.operation = goipp.Attributes{integers("printer-up-time", upTime(time.Now()))}
	found, complete := false, true
	for i, id := range ids {
		s, err := h.node.Subscription(uint64(max(id, 0)))
		if errors.Is(err, queue.ErrNoSubscription) {
			continue
		}
		if err != nil {
			return nil, err
		}
		found = true
		first := uint64(1)
		if i < len(from) {
			first = uint64(max(from[i], 1))
		}
		for _, l := range lines {
			if l.Seq < s.Seq+first || len(a.groups) == maxJobs {
				continue
			}
			if event := h.eventFor(s, l); event != "" {
				a.groups.Add(h.eventGroup(q, s, event, l))
			}
		}
		complete = complete && len(a.groups) < maxJobs && slices.ContainsFunc(lines, func(l *logLine) bool { return l.ends(s.Job) })
	}
	switch {
	case !found:
		return nil, fail(goipp.StatusErrorNotFound, "there is no such subscription: its lease may have expired, or its job ended")
	case complete: // RFC 3996 §5.2.1, table 2: the client is not told to ask again
		a.status = goipp.StatusOkEventsComplete
	default:
		a.operation.Add(integers("notify-get-interval", int(notifyGetInterval.Seconds())))
	}
	return a, nil
}

// recentLines returns the lines that are searched for events, with the states of their moments.
func (h *Handler) recentLines() (lines []*logLine, err error) {
	newest := h.node.Cluster().Seq
	for seq := max(newest-min(newest, maxEventLines)+1, h.node.OldestLine()); seq <= newest; seq = lines[len(lines)-1].Seq + 1 {
		read, err := h.node.Lines(seq, eventLinesPerRead)
		if errors.Is(err, node.ErrTrimmed) || err == nil && len(read) == 0 {
			break
		}
		if err != nil {
			return nil, err
		}
		for _, raw := range read {
			l := new(logLine)
			if err := json.Unmarshal(raw.JSON, l); err != nil {
				return nil, err
			}
			lines = append(lines, l)
		}
	}
	replay(lines)
	return lines, nil
}

// A logLine has the fields of a line of the job log that events are made of.
type logLine struct {
	audit.StopLine
	Seq  uint64    `json:"seq"`
	Time time.Time `json:"time"`
	Job  uint64    `json:"job"`

	moment
}

// ends reports whether the line is the end of a job.
func (l *logLine) ends(job uint64) bool { return job != 0 && l.Job == job && l.jobState().Ended() }

// eventsByType holds the events for each type of log line, besides those that follow from its state.
var eventsByType = map[string][]string{
	"submit":  {"job-created", "job-state-changed"},
	"create":  {"job-created", "job-state-changed"},
	"reprint": {"job-created", "job-state-changed"},
	"part":    {"job-created", "job-state-changed"},

	"attach":  {"job-state-changed"},
	"close":   {"job-state-changed"},
	"hold":    {"job-state-changed"},
	"release": {"job-state-changed"},
	"move":    {"job-state-changed"},
	"resolve": {"job-state-changed"},
	"cancel":  {"job-state-changed"},
	"expire":  {"job-state-changed"},

	"start":   {"job-state-changed", "printer-state-changed"},
	"resume":  {"job-state-changed", "printer-state-changed"},
	"done":    {"job-state-changed", "printer-state-changed"},
	"printed": {"job-progress"},

	"job-set":       {"job-config-changed"},
	"job-reordered": {"printer-queue-order-changed"},

	"claim":           {"printer-state-changed"},
	"condition":       {"printer-state-changed"},
	"report":          {"printer-state-changed"},
	"stopped":         {"printer-stopped", "printer-state-changed"},
	"printer-paused":  {"printer-stopped", "printer-state-changed"},
	"printer-resumed": {"printer-state-changed"},

	"printer-set":       {"printer-config-changed"},
	"printer-removed":   {"printer-config-changed", "printer-state-changed"},
	"printer-described": {"printer-config-changed"},
	"new-jobs-held":     {"printer-config-changed"},
	"new-jobs-released": {"printer-config-changed"},
	"printer-accepting": {"printer-config-changed", "printer-state-changed"},
	"printer-rejecting": {"printer-config-changed", "printer-state-changed"},
}

// eventFor returns the event that the line is for a subscription: the most specific one if it is several, "" if it is none.
func (h *Handler) eventFor(s *queue.Subscription, l *logLine) string {
	if l.Job == 0 && l.Printer == "" || s.Job != 0 && l.Job != s.Job || s.Printer != "" && l.Printer != s.Printer {
		return ""
	}
	var events []string
	switch l.State {
	case "completed", "canceled", "aborted":
		events = append(events, "job-completed")
	case "stopped":
		events = append(events, "job-stopped")
	}
	if l.jobReason != "" {
		events = append(events, "job-state-changed")
	}
	if h.stopsPrinter(l) {
		events = append(events, "printer-stopped")
	}
	for _, e := range append(events, eventsByType[l.Type]...) {
		if l.Job == 0 && strings.HasPrefix(e, "job-") {
			continue // such as a device that resumes without a job
		}
		if slices.Contains(s.Events, e) {
			return e
		}
	}
	return ""
}

// jobState returns the job's state after the line, or 0 if the line does not say.
func (l *logLine) jobState() queue.JobState {
	if l.Type == "start" {
		return queue.Processing
	}
	for _, s := range whichJobs["all"] {
		if s.String() == l.State {
			return s
		}
	}
	return 0
}

// eventGroup returns the attributes of one notification.
func (h *Handler) eventGroup(q *request, s *queue.Subscription, event string, l *logLine) goipp.Group {
	g := goipp.Group{Tag: goipp.TagEventNotificationGroup, Attrs: goipp.Attributes{
		charsets("notify-charset", "utf-8"), languages("notify-natural-language", "en"),
		uris("notify-printer-uri", q.base.printer(l.Printer)), integers("notify-subscription-id", int(s.Id)),
		integers("notify-sequence-number", int(l.Seq-s.Seq)), keywords("notify-subscribed-event", event),
		textValues("notify-text", l.text()), integers("printer-up-time", upTime(l.Time)), dateTime("printer-current-time", l.Time),
		names("printer-name", l.Printer),
	}}
	if len(s.UserData) > 0 {
		g.Add(octetStrings("notify-user-data", string(s.UserData)))
	}
	if p, err := h.node.Printer(l.Printer); err == nil {
		state, reasons := l.stateOf(p)
		g.Add(enums("printer-state", state))
		g.Add(keywords("printer-state-reasons", reasons...))
		g.Add(boolean("printer-is-accepting-jobs", !p.Rejecting))
	} else if errors.Is(err, queue.ErrNoPrinter) {
		g.Add(enums("printer-state", printerStopped))
		g.Add(keywords("printer-state-reasons", "deleted"))
		g.Add(boolean("printer-is-accepting-jobs", false))
	}
	if l.Job == 0 {
		return g
	}
	g.Add(integers("notify-job-id", int(l.Job)))
	g.Add(integers("job-id", int(l.Job)))
	if state := l.jobState(); state != 0 {
		g.Add(enums("job-state", int(state)))
		g.Add(keywords("job-state-reasons", jobStateReasons(&queue.Job{State: uint32(state), Reason: cmp.Or(l.jobReason, l.Reason)})...))
	}
	return g
}

// text describes the event for notify-text.
func (l *logLine) text() string {
	what := l.Type
	if l.State != "" {
		what += ": " + l.State
	}
	if l.Reason != "" {
		what += " (" + l.Reason + ")"
	}
	if l.Job == 0 {
		return fmt.Sprintf("Printer %s: %s", l.Printer, what)
	}
	return fmt.Sprintf("Job %d at %s: %s", l.Job, l.Printer, what)
}

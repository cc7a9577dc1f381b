package notify

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// An event is one message to a webhook. Its id and its body follow from the job log and nothing else, so they
// are the same whichever member sends it. Only a job's name and key may come from its record.
type event struct {
	id        string
	Type      string `json:"type"`
	Timestamp string `json:"timestamp"`
	Data      data   `json:"data"`
	// moreSites are further sites that a chat message tells the same of.
	moreSites []string
}

type data struct {
	Seq     uint64 `json:"seq,omitempty"`
	Job     uint64 `json:"job,omitempty"`
	Printer string `json:"printer,omitempty"`
	Name    string `json:"name,omitempty"`
	Key     string `json:"key,omitempty"`
	State   string `json:"state,omitempty"`
	Output  string `json:"output,omitempty"`
	Reason  string `json:"reason,omitempty"`
	Doubt   *doubt `json:"doubt,omitempty"`
	// After is the seq of the last line before a restore, or before lines that are lost.
	After uint64 `json:"after,omitempty"`
	AsOf  string `json:"as_of,omitempty"`
	// Printers are those that have a device at Site, and Since is when its absence began.
	Site     string   `json:"site,omitempty"`
	Printers []string `json:"printers,omitempty"`
	Since    string   `json:"since,omitempty"`
}

// A doubt is that of a line, without the values, in which a device may repeat the job's name.
type doubt struct {
	ID   uint64 `json:"id"`
	Copy uint32 `json:"copy"`
	From uint32 `json:"from"`
	To   uint32 `json:"to"`
	Last uint32 `json:"last,omitempty"`
	Why  string `json:"why"`
	// A job with quantities also has the bounds in what a person counts.
	Unit    string  `json:"unit,omitempty"`
	AtLeast *uint32 `json:"at_least,omitempty"`
	AtMost  uint32  `json:"at_most,omitempty"`
	// Earlier is what was in doubt before.
	Earlier []queue.Range `json:"earlier,omitempty"`
}

// A line has the fields of a log line that events are made of.
type line struct {
	data
	Time    string `json:"time"`
	Type    string `json:"type"`
	Outcome string `json:"outcome"`
	Hash    string `json:"hash"`
}

func parse(l queue.Line) (*line, error) {
	parsed := new(line)
	if err := json.Unmarshal(l.JSON, parsed); err != nil {
		return nil, fmt.Errorf("read line %d of the log: %w", l.Seq, err)
	}
	return parsed, nil
}

// id includes the hash, because a restored cluster could use a seq again, but not with the same history.
func (l *line) id(prefix string) string { return fmt.Sprintf("%s_%d_%.16s", prefix, l.Seq, l.Hash) }

// eventOf returns the event that a line is for a target; nil if it is none.
func eventOf(raw queue.Line, s *queuepb.TargetSettings) (*event, error) {
	// Quotes within values are escaped, so these tests find only fields. They spare most lines the decoding.
	aboutJob := raw.Job != 0 && queue.Covers(s, raw.Printer) && bytes.Contains(raw.JSON, []byte(`,"state":"`))
	aboutSite := isAboutSite(raw)
	if !aboutJob && !aboutSite && !bytes.Contains(raw.JSON, []byte(`,"type":"restored"`)) {
		return nil, nil
	}
	l, err := parse(raw)
	if err != nil {
		return nil, err
	}
	if aboutSite {
		return siteEventOf(l, s), nil
	}
	e := &event{id: l.id("evt"), Timestamp: l.Time, Data: l.data}
	e.Data.Name, e.Data.Key = "", ""                                         // only a target that asks for them gets them
	stopped := l.State == "held" && (l.Type == "done" || l.Type == "resume") // an attempt has ended, but not its job
	switch {
	case l.Type == "restored":
		e.Type = "cluster.restored"
	case l.Type == "close" && l.Reason != "no-document": // the job may have ended before
		return nil, nil
	case l.State == "completed" && l.Doubt != nil:
		e.Type, e.Data.Reason = "job.completed", "job-completed-with-warnings"
	case l.State == "completed", l.State == "canceled", l.State == "aborted":
		e.Type = "job." + l.State
	case l.State == "held" && l.Doubt != nil && (l.Outcome == "in-doubt" || l.Type == "doubt" || l.Type == "job-restored"),
		l.Type == "hold" && l.Doubt != nil && l.Doubt.Why == "held-by-force":
		e.Type, e.Data.Reason = "job.in_doubt", "in-doubt"
	case stopped && l.Outcome != "held" && l.Outcome != "stopped" && l.Outcome != "moved": // nobody has asked for it
		e.Type = "job.failed"
		e.Data.Reason = l.Outcome
		e.Data.Doubt = nil
	default:
		return nil, nil
	}
	return e, nil
}

// lostEvent says that the lines between the cursor and the oldest one were deleted before they were read.
func lostEvent(cursor uint64, oldest queue.Line) (*event, error) {
	l, err := parse(oldest)
	if err != nil {
		return nil, err
	}
	return &event{id: l.id("lost"), Type: "events.lost", Timestamp: l.Time, Data: data{Seq: l.Seq - 1, After: cursor}}, nil
}

func testEvent(now time.Time) *event {
	return &event{id: "test_" + rand.Text(), Type: "test", Timestamp: now.UTC().Format(time.RFC3339)}
}

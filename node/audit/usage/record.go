// Package usage reads the log's lines of type usage, and adds them up to reports.
//
// The committed log is the only source. A member keeps a compact copy of these lines beside the log (see [Pack]), which
// it can rebuild at any time. A [Source] reads that copy, and says which times it does not cover.
package usage

import (
	"bytes"
	"cmp"
	"context"
	"time"
)

// A Record is one line of type usage. docs/reference/log-lines.md describes the fields.
type Record struct {
	Seq  uint64    `json:"seq"`
	Time time.Time `json:"time"`

	Printer  string `json:"printer,omitempty"`
	Job      uint64 `json:"job,omitempty"`
	At       string `json:"at,omitempty"`
	Location string `json:"location,omitempty"`
	Site     string `json:"site,omitempty"`

	Owner     string `json:"owner,omitempty"`
	OwnerName string `json:"owner_name,omitempty"`
	Login     string `json:"login,omitempty"`
	User      string `json:"user,omitempty"`
	Account   string `json:"account,omitempty"`

	Sides  uint64 `json:"sides,omitempty"`
	Labels uint64 `json:"labels,omitempty"`
	Sheets uint64 `json:"sheets,omitempty"`
	Count  string `json:"count,omitempty"`
	Doubts uint64 `json:"doubts,omitempty"`
	Of     uint64 `json:"of,omitempty"`

	// Only the line that ends a job has the fields below.
	State     string    `json:"ended,omitempty"`
	Reason    string    `json:"reason,omitempty"`
	Output    string    `json:"output,omitempty"`
	Name      string    `json:"name,omitempty"`
	Key       string    `json:"key,omitempty"`
	OfKey     string    `json:"of_key,omitempty"`
	Submitted time.Time `json:"submitted,omitzero"`
	Format    string    `json:"format,omitempty"`
	Bytes     uint64    `json:"bytes,omitempty"`
	Pages     uint64    `json:"pages,omitempty"`
	Copies    uint64    `json:"copies,omitempty"`
	Priority  uint64    `json:"priority,omitempty"`
}

// The values of [Record.Count].
const (
	Confirmed = "confirmed"
	Sent      = "sent"
	Unknown   = "unknown"
)

// Place returns the printer at which the paper came out.
func (r *Record) Place() string { return cmp.Or(r.At, r.Printer) }

// A Range selects records. The zero value selects all, oldest first.
type Range struct {
	// Since is inclusive and Until exclusive; zero: no limit.
	Since, Until time.Time
	// From is the lowest seq, and Before is above the highest; 0: no limit.
	From, Before uint64
	// Newest reverses the order.
	Newest bool
	// Texts allows a Source to skip the records in which no field contains any of these texts. Empty: it skips none.
	Texts []string
}

// Place says whether a record lies before the range (-1), in it (0) or after it (1). The log's time never goes back, so
// the result never falls from one record to the next.
func (g Range) Place(r *Record) int {
	switch {
	case r.Seq < g.From || r.Time.Before(g.Since):
		return -1
	case g.Before != 0 && r.Seq >= g.Before || !g.Until.IsZero() && !r.Time.Before(g.Until):
		return 1
	}
	return 0
}

// A Source has the records of a log.
type Source interface {
	// Usage calls visit for each record in a range, until it returns false. visit must copy a record to keep it, and may
	// take its time. The result says what the whole log lacks, whatever the range.
	Usage(ctx context.Context, g Range, visit func(*Record) bool) (Coverage, error)
}

// typeOf returns the type of a line without decoding it. Only numbers and the time come before that field.
func typeOf(line []byte) []byte {
	_, rest, _ := bytes.Cut(line, []byte(`"type":"`))
	kind, _, _ := bytes.Cut(rest, []byte(`"`))
	return kind
}

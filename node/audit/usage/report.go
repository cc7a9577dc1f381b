package usage

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"printq/node/audit"
	"printq/queue"
)

// Groupings lists what the rows of a report can be.
var Groupings = []string{"user", "printer", "location", "site", "account", "day"}

// The limits of a report. Clients choose user names and accounts freely, so there may be any number of them.
const (
	maxRows = 50_000
	// maxRowText bounds the bytes of all keys and names.
	maxRowText = 4 << 20
	// MaxDays is a little more than a log can keep.
	MaxDays = 3700
)

// claimedPrefix begins the key of a user name that nobody has verified. No owner begins with it.
const claimedPrefix = "claimed:"

// Amounts are the sums of some records. api.UsageAmounts describes them.
type Amounts struct{ Jobs, Sides, Labels, Sheets, Confirmed, Sent, Unknown, Reprints, Doubts uint64 }

// A Row has the amounts of one user, printer, location, site, account or day. Records without one have the empty key.
// Locations, accounts and claimed names that differ only in case share a row, which has the spelling of its first record.
type Row struct {
	Key, Name, Login string
	Unverified       bool
	Amounts
}

// A Query says what a report is about. Empty filters match all.
type Query struct {
	// Since is inclusive and Until exclusive. They must be at most MaxDays apart.
	Since, Until time.Time
	// Zone decides where days begin.
	Zone *time.Location
	// By is one of Groupings.
	By string
	// Printer is a name or a pattern for the printer where the paper came out.
	Printer string
	// IsAlias says that Printer names an alias. That has no paper of its own, so the jobs that were sent to it count.
	IsAlias bool
	// User is an owner's id, login or name, or the name that a job without an owner claims.
	User string
	// Person is like User, but also matches without regard to accents.
	Person                  string
	Account, Location, Site string
}

// A Report adds up records.
type Report struct {
	Total Amounts
	// Other has what found no room in the rows.
	Other Amounts
	// Days has each day of the period, oldest first.
	Days []Row

	query   Query
	rows    map[rowKey]*Row
	rowText int
	// uncounted has the unfinished jobs that are in Unknown already.
	uncounted map[uint64]bool

	firstDay, minute int64
	day              *Row // that of minute
}

type rowKey struct {
	text    string
	claimed bool
}

// NewReport returns an empty report.
func NewReport(q Query) *Report {
	p := &Report{query: q, rows: map[rowKey]*Row{}, uncounted: map[uint64]bool{}, firstDay: dayNumber(q.Since.In(q.Zone))}
	for n, last := p.firstDay, max(p.firstDay, dayNumber(q.Until.Add(-1).In(q.Zone))); n <= last; n++ {
		date := time.Unix(n*secondsPerDay, 0).UTC().Format(time.DateOnly)
		p.Days = append(p.Days, Row{Key: date, Name: date})
	}
	return p
}

const secondsPerDay = 24 * 60 * 60

// dayNumber numbers the dates of the calendar, however long their days are.
func dayNumber(t time.Time) int64 {
	year, month, day := t.Date()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Unix() / secondsPerDay
}

// Add adds a record of the period, if the filters match. Records must come oldest first.
func (p *Report) Add(r *Record) {
	if p.query.matches(r) {
		a := p.amountsOf(r)
		p.Total.add(a)
		p.dayOf(r.Time).add(a)
		if p.query.By != "day" {
			p.rowOf(r).add(a)
		}
	}
	if r.State != "" {
		delete(p.uncounted, r.Job)
	}
}

func (q *Query) matches(r *Record) bool {
	return (q.Printer == "" || queue.Matches(q.Printer, r.Place()) || q.IsAlias && r.Printer == q.Printer) &&
		(q.Account == "" || strings.EqualFold(q.Account, r.Account)) &&
		(q.Location == "" || strings.EqualFold(q.Location, r.Location)) &&
		(q.Site == "" || strings.EqualFold(q.Site, r.Site)) &&
		(q.User == "" || r.isOf(q.User, strings.EqualFold)) &&
		(q.Person == "" || r.isOf(q.Person, alike))
}

func alike(a, b string) bool { return b != "" && audit.Fold(a) == audit.Fold(b) }

func (r *Record) isOf(user string, same func(a, b string) bool) bool {
	if r.Owner == "" {
		// Claiming a person's id does not add to that person's report.
		return r.User != "" && !strings.HasPrefix(user, queue.PersonPrefix) && same(strings.TrimPrefix(user, claimedPrefix), r.User)
	}
	return same(user, r.Owner) || same(user, r.Login) || same(user, r.OwnerName)
}

func (p *Report) amountsOf(r *Record) Amounts {
	a := Amounts{Sides: r.Sides, Labels: r.Labels, Sheets: r.Sheets, Doubts: r.Doubts}
	if r.Count == Confirmed {
		a.Confirmed = r.Sides + r.Labels
	} else {
		a.Sent = r.Sides + r.Labels
	}
	if r.Count == Unknown && !p.uncounted[r.Job] {
		a.Unknown, p.uncounted[r.Job] = 1, true
	}
	if r.State != "" {
		a.Jobs, a.Reprints = 1, min(r.Of, 1)
	}
	return a
}

func (a *Amounts) add(b Amounts) {
	*a = Amounts{
		a.Jobs + b.Jobs, a.Sides + b.Sides, a.Labels + b.Labels, a.Sheets + b.Sheets,
		a.Confirmed + b.Confirmed, a.Sent + b.Sent, a.Unknown + b.Unknown, a.Reprints + b.Reprints, a.Doubts + b.Doubts,
	}
}

func (p *Report) dayOf(t time.Time) *Row {
	if minute := t.Unix() / 60; p.day == nil || minute != p.minute {
		i := int(dayNumber(t.In(p.query.Zone)) - p.firstDay)
		p.minute, p.day = minute, &p.Days[min(max(i, 0), len(p.Days)-1)] // some zones have set their clocks back across midnight
	}
	return p.day
}

func (q *Query) keyOf(r *Record) rowKey {
	switch q.By {
	case "printer":
		return rowKey{text: r.Place()}
	case "location":
		return rowKey{text: r.Location}
	case "site":
		return rowKey{text: r.Site}
	case "account":
		return rowKey{text: r.Account}
	}
	return rowKey{text: cmp.Or(r.Owner, r.User), claimed: r.Owner == "" && r.User != ""}
}

// fold returns the same text for all that [strings.EqualFold] takes as equal.
func fold(text string) string {
	return strings.Map(func(r rune) rune {
		for unicode.SimpleFold(r) > r { // it cycles through the cases in ascending order
			r = unicode.SimpleFold(r)
		}
		return r
	}, text)
}

// ownLabels are what tables call the rows that they add. An account or a location with such a name is put in quotes.
var ownLabels = []string{"(none)", "(all others)", "TOTAL"}

// rowOf returns where a record counts. Rows copy their texts, since those of a record keep its whole group in memory.
func (p *Report) rowOf(r *Record) *Amounts {
	key := p.query.keyOf(r)
	text, freeText := key.text, p.query.By == "account" || p.query.By == "location"
	if freeText || key.claimed {
		key.text = fold(text)
	}
	row := p.rows[key]
	if row == nil {
		if len(p.rows) >= maxRows || p.rowText >= maxRowText {
			return &p.Other
		}
		key.text, text = strings.Clone(key.text), strings.Clone(text)
		row = &Row{Key: text, Name: text, Unverified: key.claimed}
		if key.claimed {
			row.Key = claimedPrefix + text
		} else if freeText && slices.Contains(ownLabels, text) {
			row.Name = strconv.Quote(text)
		}
		p.rows[key], p.rowText = row, p.rowText+len(row.Key)+len(row.Name)
	}
	if name := cmp.Or(r.OwnerName, r.Login); p.query.By == "user" && name != "" && (name != row.Name || r.Login != row.Login) {
		p.rowText += len(name) + len(r.Login) - len(row.Name) - len(row.Login)
		row.Name, row.Login = strings.Clone(name), strings.Clone(r.Login) // the newest counts
	}
	return &row.Amounts
}

// Rows returns the rows: days in their order, and others with the most sides and labels first.
func (p *Report) Rows() []Row {
	if p.query.By == "day" {
		return p.Days
	}
	rows := make([]Row, 0, len(p.rows))
	for _, row := range p.rows {
		rows = append(rows, *row)
	}
	slices.SortFunc(rows, func(a, b Row) int {
		return cmp.Or(cmp.Compare(b.Sides+b.Labels, a.Sides+a.Labels), cmp.Compare(b.Jobs, a.Jobs), cmp.Compare(a.Key, b.Key))
	})
	return rows
}

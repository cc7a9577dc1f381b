package audit

import (
	"fmt"
	"net/url"
	"strings"
	"time"
	_ "time/tzdata" // for members whose host has no zone database

	"printq/internal/texts"
)

// This file parses the since and until of searches and reports, for the API and for commands.

// PeriodForms lists what ParsePeriod accepts, for help texts and errors.
const PeriodForms = "2026-11-01, 2026-11-01 14:30, RFC 3339, today, yesterday, or how long ago, such as 8h or 30d"

// A Period is the time from Since up to, but not including, Until. A zero time leaves that end open.
type Period struct{ Since, Until time.Time }

// ParsePeriod reads the two ends of a period, each of which may be empty. Dates, and times without an offset, are in now's location.
// An error begins with the word since or until.
func ParsePeriod(since, until string, now time.Time) (p Period, err error) {
	if p.Since, err = parseEnd("since", since, now); err != nil {
		return Period{}, err
	}
	if p.Until, err = parseEnd("until", until, now); err != nil {
		return Period{}, err
	}
	if !p.Until.IsZero() && !p.Since.Before(p.Until) {
		return Period{}, fmt.Errorf("until must be later than since, got %q and %q: the period ends where until begins, so for one day, give the next day", until, since)
	}
	return p, nil
}

// Zone returns the time zone with an IANA name, or UTC for an empty one. An error begins with the word tz.
func Zone(name string) (*time.Location, error) {
	zone, err := time.LoadLocation(name)
	if err != nil || name == "Local" || name == "localtime" { // these differ from member to member
		return nil, fmt.Errorf("tz must be the IANA name of a time zone, such as Europe/Berlin, got %q", name)
	}
	return zone, nil
}

// PeriodFromQuery reads the parameters since, until and tz of a request.
func PeriodFromQuery(q url.Values, now time.Time) (Period, *time.Location, error) {
	zone, err := Zone(q.Get("tz"))
	if err != nil {
		return Period{}, time.UTC, err
	}
	p, err := ParsePeriod(q.Get("since"), q.Get("until"), now.In(zone))
	return p, zone, err
}

// AddTo sets the parameters since and until of a request, in RFC 3339. It leaves out an open end.
func (p Period) AddTo(q url.Values) {
	for name, t := range map[string]time.Time{"since": p.Since, "until": p.Until} {
		if !t.IsZero() {
			q.Set(name, t.Format(time.RFC3339Nano))
		}
	}
}

// IsZero reports whether both ends are open.
func (p Period) IsZero() bool { return p.Since.IsZero() && p.Until.IsZero() }

// Contains reports whether t lies in the period.
func (p Period) Contains(t time.Time) bool {
	return !t.Before(p.Since) && (p.Until.IsZero() || t.Before(p.Until))
}

// StartOfDay returns the first moment of a day, which is not midnight where the clocks skip that. Like time.Date, it
// normalizes a day that the month does not have.
func StartOfDay(year int, month time.Month, day int, zone *time.Location) time.Time {
	t := time.Date(year, month, day, 0, 0, 0, 0, zone)
	if t.Hour() > 12 { // still the evening before
		_, t = t.ZoneBounds()
	}
	return t
}

func parseEnd(name, text string, now time.Time) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	t, ok := parseTime(strings.TrimSpace(text), now)
	switch {
	case !ok:
		return t, fmt.Errorf("%s must be a time like %s, got %q", name, PeriodForms, text)
	case t.Year() < 1900 || t.Year() > 2200: // callers may count in nanoseconds
		return t, fmt.Errorf("%s must be in the years 1900 to 2200, got %q", name, text)
	}
	return t, nil
}

func parseTime(text string, now time.Time) (time.Time, bool) {
	year, month, day := now.Date()
	switch strings.ToLower(text) {
	case "today":
		return StartOfDay(year, month, day, now.Location()), true
	case "yesterday":
		return StartOfDay(year, month, day-1, now.Location()), true
	}
	if t, err := time.Parse(time.DateOnly, text); err == nil {
		return StartOfDay(t.Year(), t.Month(), t.Day(), now.Location()), true
	}
	stamp := strings.Replace(strings.ToUpper(text), " ", "T", 1)
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05", "2006-01-02T15:04"} {
		if t, err := time.ParseInLocation(layout, stamp, now.Location()); err == nil {
			return t, true
		}
	}
	ago, err := texts.Duration(strings.TrimSuffix(text, " ago"))
	return now.Add(-ago), err == nil && ago >= 0
}

package audit

import (
	"net/url"
	"strings"
	"testing"
	"time"
)

var now = time.Date(2026, 10, 25, 23, 30, 0, 0, time.UTC)

func TestFromQuery(t *testing.T) {
	for _, c := range []struct{ since, tz, want string }{
		{"2026-11-01", "", "2026-11-01T00:00:00Z"},
		{" 2026-11-01 ", "Europe/Berlin", "2026-10-31T23:00:00Z"},
		{"2026-07-01 14:30", "Europe/Berlin", "2026-07-01T12:30:00Z"},
		{"2026-07-01T14:30:05", "", "2026-07-01T14:30:05Z"},
		{"2026-07-01t14:30:05.25+05:30", "Europe/Berlin", "2026-07-01T09:00:05.25Z"},
		{"8h", "", "2026-10-25T15:30:00Z"},
		{"30d ago", "", "2026-09-25T23:30:00Z"},
		{"today", "", "2026-10-25T00:00:00Z"},
		{"Today", "Europe/Berlin", "2026-10-25T23:00:00Z"},
		{"yesterday", "Europe/Berlin", "2026-10-24T22:00:00Z"},      // a day of 25 hours
		{"2018-11-04", "America/Sao_Paulo", "2018-11-04T03:00:00Z"}, // a day without midnight
		{"2026-03-29", "Asia/Beirut", "2026-03-28T22:00:00Z"},       // the same, east of Greenwich
	} {
		p, _, err := PeriodFromQuery(url.Values{"since": {c.since}, "tz": {c.tz}}, now)
		if got := p.Since.UTC().Format(time.RFC3339Nano); err != nil || got != c.want || !p.Until.IsZero() {
			t.Errorf("%q in %q is %s, %v, want %s", c.since, c.tz, got, err, c.want)
		}
	}
}

func TestErrors(t *testing.T) {
	for query, want := range map[string]string{
		"since=01/11/2026":                  "since must be a time like",
		"since=2026-02-30":                  "since must be a time like",
		"since=30":                          "since must be a time like",
		"since=1M":                          "since must be a time like",
		"since=+":                           "since must be a time like",
		"until=-8h":                         "until must be a time like",
		"until=0001-01-01":                  "until must be in the years",
		"since=2026-11-01&until=2026-11-01": "until must be later than since",
		"tz=Local":                          "tz must be",
		"tz=Berlin":                         "tz must be",
	} {
		q, _ := url.ParseQuery(query)
		if _, _, err := PeriodFromQuery(q, now); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", query, err, want)
		}
	}
}

func TestEndsSurviveARequest(t *testing.T) {
	sent, _ := ParsePeriod("yesterday", "today", now.In(time.FixedZone("", 3600)))
	q := url.Values{}
	sent.AddTo(q)
	p, _, err := PeriodFromQuery(q, now.AddDate(1, 0, 0))
	if err != nil || !p.Contains(sent.Since) || p.Contains(sent.Since.Add(-1)) || p.Contains(sent.Until) || !p.Contains(sent.Until.Add(-1)) {
		t.Errorf("%v arrived as %v, %v", sent, p, err)
	}
	if !(Period{}).Contains(now) {
		t.Error("an open period lacks a time")
	}
}

package ipp

import (
	"slices"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/queue"
)

// The attributes that hold a job (RFC 8011 §5.2.2, PWG 5100.7).
const (
	holdUntil     = "job-hold-until"
	holdUntilTime = "job-hold-until-time"
)

// maxHold is how far ahead a hold may end.
const maxHold = 366 * 24 * time.Hour

// A period is a keyword of job-hold-until, and tells whether an hour lies in it.
type period struct {
	name string
	has  func(day time.Weekday, hour int) bool
}

// periods have the hours that CUPS gives them. They are in the member's time zone.
var periods = []period{
	{"day-time", func(_ time.Weekday, hour int) bool { return 6 <= hour && hour < 18 }},
	{"evening", isNight},
	{"night", isNight},
	{"second-shift", func(_ time.Weekday, hour int) bool { return hour >= 16 }},
	{"third-shift", func(_ time.Weekday, hour int) bool { return hour < 8 }},
	{"weekend", func(day time.Weekday, hour int) bool {
		return day == time.Friday && hour >= 18 || day == time.Saturday || day == time.Sunday
	}},
}

func isNight(_ time.Weekday, hour int) bool { return hour < 6 || hour >= 18 }

// next returns now if it lies in the period, and otherwise the period's next beginning.
func (p period) next(now time.Time) time.Time {
	at := now
	for hour := now.Hour() + 1; !p.has(at.Weekday(), at.Hour()); hour++ {
		at = time.Date(now.Year(), now.Month(), now.Day(), hour, 0, 0, 0, now.Location())
	}
	return at
}

// setHolds offers the ways to hold a job.
func (c *capabilities) setHolds() {
	list := []string{"no-hold", "indefinite"}
	for _, p := range periods {
		list = append(list, p.name)
	}
	c.template = append(c.template, templateAttribute{name: holdUntilTime, supported: boolean(holdUntilTime+"-supported", true)})
	c.template = append(c.template, templateAttribute{holdUntil, keywords(holdUntil+"-default", "no-hold"), keywords(holdUntil+"-supported", list...)})
}

// A hold is what a request says about when its job may print. The zero value means at once.
type hold struct {
	held  bool
	until int64 // Unix nanoseconds; 0: until somebody releases the job
}

func isHold(a goipp.Attribute) bool { return a.Name == holdUntil || a.Name == holdUntilTime }

// readHold reads the attributes that hold a job. Unlike others, one that is not understood refuses the job: without it, the job
// would print at once.
func readHold(attrs goipp.Attributes, now time.Time) (hold, error) {
	if a := find(attrs, holdUntilTime); a != nil && a.Values[0].T != goipp.TagNoValue {
		at, ok := a.Values[0].V.(goipp.Time)
		if !ok || at.Sub(now) > maxHold {
			return hold{}, badHold(a, "a date and time within a year")
		}
		return holdTill(at.Time, now), nil
	}
	a := find(attrs, holdUntil)
	if a == nil || a.Values[0].T == goipp.TagNoValue {
		return hold{}, nil
	}
	when := a.Values[0].V.String()
	if text, ok := a.Values[0].V.(goipp.TextWithLang); ok {
		when = text.Text
	}
	if when == "" || when == "no-hold" || when == "indefinite" {
		return hold{held: when == "indefinite"}, nil
	}
	if i := slices.IndexFunc(periods, func(p period) bool { return p.name == when }); i >= 0 {
		return holdTill(periods[i].next(now), now), nil
	}
	if at, ok := nextTimeOfDay(when, now); ok {
		return holdTill(at, now), nil
	}
	return hold{}, badHold(a, "a time in UTC such as 23:00, a period such as night or weekend, indefinite or no-hold")
}

func badHold(a *goipp.Attribute, takes string) error {
	return &failure{goipp.StatusErrorAttributesOrValues, a.Name + " must be " + takes, goipp.Attributes{*a}}
}

func holdTill(at, now time.Time) hold {
	if !at.After(now) {
		return hold{}
	}
	return hold{true, at.UnixNano()}
}

// nextTimeOfDay returns when it is next HH:MM or HH:MM:SS in UTC, as "lp -H" means it.
func nextTimeOfDay(typed string, now time.Time) (time.Time, bool) {
	for _, layout := range []string{"15:4", "15:4:5"} {
		if clock, err := time.Parse(layout, typed); err == nil {
			year, month, day := now.UTC().Date()
			at := time.Date(year, month, day, clock.Hour(), clock.Minute(), clock.Second(), 0, time.UTC)
			if at.Before(now.Truncate(time.Second)) {
				at = at.AddDate(0, 0, 1)
			}
			return at, true
		}
	}
	return time.Time{}, false
}

// holdAttributes returns how a job is held.
func holdAttributes(j *queue.Job) []goipp.Attribute {
	switch {
	case j.HoldUntil != 0:
		at := time.Unix(0, j.HoldUntil).UTC()
		return []goipp.Attribute{names(holdUntil, at.Format(time.TimeOnly)), dateTime(holdUntilTime, at)}
	case queue.JobState(j.State) == queue.Held:
		return []goipp.Attribute{keywords(holdUntil, "indefinite")}
	}
	return []goipp.Attribute{keywords(holdUntil, "no-hold")}
}

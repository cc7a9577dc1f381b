package texts

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strings"
	"time"
)

// This file reads what people type and save: durations with days and weeks, and text files as editors and shells on
// any system write them.

const (
	day  = 24 * time.Hour
	week = 7 * day
)

// units has no months and years, whose lengths vary.
var units = map[string]time.Duration{
	"ms": time.Millisecond,
	"s":  time.Second, "sec": time.Second, "secs": time.Second, "second": time.Second, "seconds": time.Second,
	"m": time.Minute, "min": time.Minute, "mins": time.Minute, "minute": time.Minute, "minutes": time.Minute,
	"h": time.Hour, "hr": time.Hour, "hrs": time.Hour, "hour": time.Hour, "hours": time.Hour,
	"d": day, "day": day, "days": day,
	"w": week, "week": week, "weeks": week,
}

var (
	term        = regexp.MustCompile(`^\s*([0-9.]+)\s*([a-zA-Z]+)\s*`)
	errDuration = errors.New("want a time such as 30s, 5m, 2h, 7d or 1w")
)

// Duration parses what [time.ParseDuration] does, and also days of 24 hours, weeks, spaces, capitals and units in words:
// "7d", "1w 12h", "2 Days". It rejects "1M", which may mean a month, and anything above 292 years.
func Duration(text string) (time.Duration, error) {
	if d, err := time.ParseDuration(text); err == nil {
		return d, nil
	}
	var sum time.Duration
	for {
		m := term.FindStringSubmatch(text)
		if m == nil || m[2] == "M" {
			return 0, errDuration
		}
		n, err := time.ParseDuration(m[1] + "ms")
		factor := units[strings.ToLower(m[2])] / time.Millisecond
		if err != nil || factor == 0 || n > (math.MaxInt64-sum)/factor {
			return 0, errDuration
		}
		sum += n * factor
		if text = text[len(m[0]):]; text == "" {
			return sum, nil
		}
	}
}

// DurationUpTo parses the value of a field that must be above 0 and at most longest. Its error names the field.
func DurationUpTo(name, value string, longest time.Duration) (time.Duration, error) {
	d, err := Duration(value)
	if err != nil || d <= 0 || d > longest {
		return 0, fmt.Errorf("%s must be a duration such as 30s, 2h or 7d, at most %s, got %q", name, asTyped(longest), value)
	}
	return d, nil
}

// asTyped returns whole days and hours as people type them: 30d, not 720h0m0s.
func asTyped(d time.Duration) string {
	switch {
	case d%day == 0 && d > day:
		return fmt.Sprintf("%dd", d/day)
	case d%time.Hour == 0:
		return fmt.Sprintf("%dh", d/time.Hour)
	}
	return d.String()
}

package call

import (
	"fmt"
	nethttp "net/http"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/queue"
)

// timeLayout is RFC 3339 with milliseconds, as JavaScript writes it.
const timeLayout = "2006-01-02T15:04:05.000Z07:00"

// deadlineOf returns when the client gives up a request that changes something; zero: never.
func deadlineOf(r *nethttp.Request) (time.Time, error) {
	text := r.Header.Get(api.HeaderDeadline)
	if text == "" || r.Method == nethttp.MethodGet || r.Method == nethttp.MethodHead {
		return time.Time{}, nil
	}
	t, err := time.Parse(time.RFC3339, text)
	if err != nil || t.Before(time.Unix(0, 1)) || t.Year() > 2261 {
		return time.Time{}, Invalid("%s must be a time from 1970 to 2261, such as 2030-01-31T08:15:00Z, got %.100q", api.HeaderDeadline, text)
	}
	return t, nil
}

// CheckDeadline is for changes that do not go through the log. The queue checks the deadlines of all others.
func CheckDeadline(r *nethttp.Request) error {
	if c := access.From(r.Context()); c.IsLate() {
		return fmt.Errorf("%w: it was %s, and nothing was done", queue.ErrLate, c.Deadline.UTC().Format(timeLayout))
	}
	return nil
}

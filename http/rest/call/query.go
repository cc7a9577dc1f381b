package call

import (
	nethttp "net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"printq/internal/texts"
	"printq/node/audit"
	"printq/queue"
)

// A Query holds the parameters of a request. Its methods keep the first error in Err, for the caller to check.
type Query struct {
	Values url.Values
	Err    error
}

// ParseQuery rejects parameters that are not known: with a misspelt one, something other than intended would be
// printed.
func ParseQuery(r *nethttp.Request, known ...string) *Query {
	q := new(Query)
	values, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		q.Err = Invalid("the query is not well formed: %v", err)
		return q
	}
	q.Values = values
	for name, values := range values {
		if !slices.Contains(known, name) {
			q.Fail(UnknownParameter(name, known))
		} else if len(values) > 1 {
			q.Fail(Invalid("%s is given %d times: give it once", name, len(values)))
		}
	}
	return q
}

func UnknownParameter(name string, known []string) error {
	if len(known) == 0 {
		return Invalid("unknown parameter %q: this request has none", name)
	}
	return Invalid("unknown parameter %q: use %s", name, strings.Join(known, ", "))
}

func (q *Query) Fail(err error) {
	if q.Err == nil {
		q.Err = err
	}
}

func (q *Query) Has(name string) bool { return q.Values.Has(name) }

// Stale reports whether the client accepts what this member knows without asking the others.
func (q *Query) Stale() bool { return q.Values.Get("consistency") == "stale" }

func (q *Query) Text(name string) string {
	value := q.Values.Get(name)
	q.Fail(CheckText(name, value))
	return value
}

// Number returns a parameter from low to high, or def if it is absent.
func (q *Query) Number(name string, low, high, def uint64) uint64 {
	if !q.Has(name) {
		return def
	}
	n, err := ParseNumber(name, q.Values.Get(name), low, high)
	q.Fail(err)
	return n
}

// Flag returns whether a parameter is on. It may be given without a value.
func (q *Query) Flag(name string) bool {
	if !q.Has(name) {
		return false
	}
	on, err := ParseFlag(name, q.Values.Get(name))
	q.Fail(err)
	return on
}

// Duration returns a parameter, or 0 if it is absent.
func (q *Query) Duration(name string, longest time.Duration) time.Duration {
	if !q.Has(name) {
		return 0
	}
	d, err := ParseDuration(name, q.Values.Get(name), longest)
	q.Fail(err)
	return d
}

// Period returns what the parameters since, until and tz say.
func (q *Query) Period(now time.Time) (audit.Period, *time.Location) {
	p, zone, err := audit.PeriodFromQuery(q.Values, now)
	q.Fail(AsInvalid(err))
	return p, zone
}

// MaxNumber is the largest id, index or seq that a client may send.
const MaxNumber = 1 << 63

func ParseNumber(name, value string, low, high uint64) (uint64, error) {
	n, err := strconv.ParseUint(value, 10, 64)
	switch {
	case err != nil:
		return 0, Invalid("%s must be a number, got %q", name, value)
	case high == MaxNumber && n < low:
		return 0, Invalid("%s must be at least %d, got %d", name, low, n)
	case n < low || n > high:
		return 0, Invalid("%s must be %d to %d, got %d", name, low, high, n)
	}
	return n, nil
}

// ParseFlag takes an empty value for true.
func ParseFlag(name, value string) (bool, error) {
	if value == "" {
		return true, nil
	}
	on, err := strconv.ParseBool(value)
	if err != nil {
		return false, Invalid("%s must be true or false, got %q", name, value)
	}
	return on, nil
}

// ParseDuration parses a positive duration.
func ParseDuration(name, value string, longest time.Duration) (time.Duration, error) {
	d, err := texts.DurationUpTo(name, value, longest)
	return d, AsInvalid(err)
}

// IsZero reports whether value is a duration of 0, in any unit.
func IsZero(value string) bool {
	d, err := texts.Duration(value)
	return err == nil && d == 0
}

// CheckText rejects text that cannot be stored (invalid UTF-8) or displayed (control characters).
func CheckText(name, value string) error {
	return AsInvalid(texts.CheckText(name, value, queue.MaxText))
}

const (
	DefaultList = 100
	MaxList     = 1000
)

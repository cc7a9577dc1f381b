package http

import (
	nethttp "net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"printq/internal/typed"
	"printq/queue"
)

// A query holds the parameters of a request. Its methods keep the first error in err, for the caller to check.
type query struct {
	values url.Values
	err    error
}

// parseQuery rejects parameters that are not known: with a misspelt one, something other than intended would be
// printed.
func parseQuery(r *nethttp.Request, known ...string) *query {
	q := new(query)
	values, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		q.err = invalid("the query is not well formed: %v", err)
		return q
	}
	q.values = values
	for name, values := range values {
		if !slices.Contains(known, name) {
			q.fail(unknownParameter(name, known))
		} else if len(values) > 1 {
			q.fail(invalid("%s is given %d times: give it once", name, len(values)))
		}
	}
	return q
}

func unknownParameter(name string, known []string) error {
	if len(known) == 0 {
		return invalid("unknown parameter %q: this request has none", name)
	}
	return invalid("unknown parameter %q: use %s", name, strings.Join(known, ", "))
}

func (q *query) fail(err error) {
	if q.err == nil {
		q.err = err
	}
}

func (q *query) has(name string) bool { return q.values.Has(name) }

// stale reports whether the client accepts what this member knows without asking the others.
func (q *query) stale() bool { return q.values.Get("consistency") == "stale" }

func (q *query) text(name string) string {
	value := q.values.Get(name)
	q.fail(checkText(name, value))
	return value
}

// number returns a parameter from low to high, or def if it is absent.
func (q *query) number(name string, low, high, def uint64) uint64 {
	if !q.has(name) {
		return def
	}
	n, err := parseNumber(name, q.values.Get(name), low, high)
	q.fail(err)
	return n
}

// flag returns whether a parameter is on. It may be given without a value.
func (q *query) flag(name string) bool {
	if !q.has(name) {
		return false
	}
	on, err := parseFlag(name, q.values.Get(name))
	q.fail(err)
	return on
}

// duration returns a parameter, or 0 if it is absent.
func (q *query) duration(name string, longest time.Duration) time.Duration {
	if !q.has(name) {
		return 0
	}
	d, err := parseDuration(name, q.values.Get(name), longest)
	q.fail(err)
	return d
}

// maxNumber is the largest id, index or seq that a client may send.
const maxNumber = 1 << 63

func parseNumber(name, value string, low, high uint64) (uint64, error) {
	n, err := strconv.ParseUint(value, 10, 64)
	switch {
	case err != nil:
		return 0, invalid("%s must be a number, got %q", name, value)
	case high == maxNumber && n < low:
		return 0, invalid("%s must be at least %d, got %d", name, low, n)
	case n < low || n > high:
		return 0, invalid("%s must be %d to %d, got %d", name, low, high, n)
	}
	return n, nil
}

// parseFlag takes an empty value for true.
func parseFlag(name, value string) (bool, error) {
	if value == "" {
		return true, nil
	}
	on, err := strconv.ParseBool(value)
	if err != nil {
		return false, invalid("%s must be true or false, got %q", name, value)
	}
	return on, nil
}

// parseDuration parses a positive duration.
func parseDuration(name, value string, longest time.Duration) (time.Duration, error) {
	d, err := typed.Duration(value)
	if err != nil || d <= 0 || d > longest {
		return 0, invalid("%s must be a duration such as 30s, 2h or 7d, at most %v, got %q", name, longest, value)
	}
	return d, nil
}

// isZero reports whether value is a duration of 0, in any unit.
func isZero(value string) bool {
	d, err := typed.Duration(value)
	return err == nil && d == 0
}

// checkText rejects text that cannot be stored (invalid UTF-8) or displayed (control characters).
func checkText(name, value string) error {
	if len(value) > queue.MaxText {
		return invalid("%s may have at most %d bytes, got %d", name, queue.MaxText, len(value))
	}
	for i := range len(value) {
		if value[i] < ' ' || value[i] == 0x7f {
			return invalid("%s must not contain control characters, got one at byte %d", name, i)
		}
	}
	if !utf8.ValidString(value) {
		return invalid("%s must be valid UTF-8", name)
	}
	return nil
}

const (
	defaultList = 100
	maxList     = 1000
)

func durabilityOf(value string) (queue.Durability, error) {
	d := queue.Durability(value)
	if value == "majority" {
		d = queue.ByMajority
	}
	if !d.Valid() {
		return d, invalid("durability must be majority, zones or all, got %q", value)
	}
	return d, nil
}

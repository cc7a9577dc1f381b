package call

import (
	"encoding/json"
	"errors"
	"io"
)

// The limits of a JSON body, beside its size. A value of three bytes can take hundreds in memory.
const (
	MaxValues   = 4096   // in all lists and objects of a body, unless its route needs more
	MaxElements = 50_000 // in any one of them
	maxNesting  = 16
)

// DecodeJSON reads a body that is one JSON value, with at most limit values in it, into v. All routes decode their bodies with it.
func DecodeJSON(body io.Reader, limit int, v any) error {
	// The decoder reads the whole value before it fills v, so nothing is built of a body that the counter refuses.
	counter := &valueCounter{r: body, limit: limit}
	d := json.NewDecoder(counter)
	d.DisallowUnknownFields() // a misspelled field must be an error, not an action other than the intended one
	err := d.Decode(v)
	if err == nil {
		if _, end := d.Token(); end != io.EOF {
			err = errors.New("there is more after the object")
		}
	}
	if counter.err != nil {
		return counter.err
	}
	if err != nil && err.Error() == `json: unknown field "by"` { // encoding/json has no type for this error
		return Invalid(`the field "by" is not accepted: use "for"`)
	}
	if err != nil {
		return Invalid("the body is not the JSON that this request needs: %v: see /openapi.json", err)
	}
	return nil
}

// A valueCounter passes JSON on until it exceeds a limit. It leaves the syntax to the decoder.
type valueCounter struct {
	r             io.Reader
	limit, values int
	open          []int // the numbers of values in the lists and objects that have not ended
	// Where the last byte was: in a string, after a backslash in it, or where a value of a list or object may begin.
	quoted, escaped, between bool
	err                      error // a limit is exceeded, or r has failed
}

func (c *valueCounter) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	if err != nil && err != io.EOF {
		c.err = err
	}
	for i := 0; i < n && c.err == nil; i++ {
		switch b := p[i]; {
		case c.escaped:
			c.escaped = false
		case c.quoted:
			c.quoted, c.escaped = b != '"', b == '\\'
		case b > ' ':
			c.err = c.count(b)
		}
	}
	if c.err != nil {
		return 0, c.err
	}
	return n, err
}

// count takes a byte that is neither white space nor in a string.
func (c *valueCounter) count(b byte) error {
	last := len(c.open) - 1
	if b == ']' || b == '}' {
		c.open, c.between = c.open[:max(last, 0)], false
		return nil
	}
	if c.between && last >= 0 {
		c.values++
		if c.open[last]++; c.open[last] > MaxElements {
			return Invalid("a list or object in the body may have at most %d elements", MaxElements)
		}
	}
	opens := b == '[' || b == '{'
	c.quoted, c.between = b == '"', opens || b == ','
	if opens {
		c.open = append(c.open, 0)
	}
	switch {
	case c.values > c.limit:
		return Invalid("the body may have at most %d values", c.limit)
	case len(c.open) > maxNesting:
		return Invalid("the body may nest lists and objects at most %d deep", maxNesting)
	}
	return nil
}

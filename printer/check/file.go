package check

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"printq/printer/codec/dialect"
)

// maxRecord is the most bytes of a record's file.
const maxRecord = 256 << 10

// maxNumber is above every time and every amount in a record, and far below overflow.
const maxNumber = 1 << 40

// Write writes the record as JSON with one event on a line, so that its owner can read it before sending it.
func (r Record) Write(to io.Writer) error {
	steps := r.Steps
	r.Steps = []Step{}
	// open returns a value's JSON without the end of its last field, which is an empty list.
	open := func(v any) []byte { return bytes.TrimSuffix(marshal(v), []byte("]}")) }
	text := open(r)
	for i, s := range steps {
		events := s.Events
		s.Events = []Event{}
		text = fmt.Appendf(text, "%s\n  %s", comma(i), open(s))
		for j, e := range events {
			text = fmt.Appendf(text, "%s\n    %s", comma(j), marshal(e))
		}
		text = append(text, "\n  ]}"...)
	}
	_, err := to.Write(append(text, "\n]}\n"...))
	return err
}

func comma(index int) string { return ","[:min(index, 1)] }

func marshal(v any) []byte {
	text, _ := json.Marshal(v) // a record has nothing that could fail
	return text
}

// Read reads a record. It accepts what editors and mail programs do to a file: a byte order mark, UTF-16 and other line ends.
func Read(from io.Reader) (Record, error) {
	r, err := read(from)
	if err != nil {
		return Record{}, fmt.Errorf("read the record of a printer check: %w", err)
	}
	return r, nil
}

func read(from io.Reader) (r Record, err error) {
	text, err := io.ReadAll(io.LimitReader(from, maxRecord+1))
	if err != nil {
		return r, err
	} else if len(text) > maxRecord {
		return r, fmt.Errorf("it has more than %d KiB, so it is not a record", maxRecord>>10)
	}
	if text, _, err = transform.Bytes(unicode.BOMOverride(transform.Nop), text); err != nil {
		return r, err
	}
	if len(bytes.TrimSpace(text)) == 0 {
		return r, errors.New("it is empty")
	}
	var head struct{ Version int }
	switch err := json.Unmarshal(text, &head); {
	case err != nil:
		return r, located(text, err)
	case head.Version < 1:
		return r, errors.New(`it has no "version", so it is not a record`)
	case head.Version > Version:
		return r, fmt.Errorf("it has version %d, and this printq reads up to %d: use a newer printq", head.Version, Version)
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields() // a misspelled field would change the verdict
	if err := decoder.Decode(&r); err != nil {
		return r, located(text, err)
	}
	return r, r.validate()
}

// located adds the line to an error of package json.
func located(text []byte, err error) error {
	line := func(offset int64) int { return 1 + bytes.Count(text[:min(offset, int64(len(text)))], []byte("\n")) }
	if e, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("line %d is not JSON: %w", line(e.Offset), err)
	}
	if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && e.Field != "" {
		return fmt.Errorf("line %d: %s cannot be a %.40s", line(e.Offset), e.Field, e.Value)
	} else if ok {
		return errors.New("it is not a JSON object, so it is not a record")
	}
	return err
}

// oneOf returns an error unless a field has one of the values.
func oneOf(field, value string, values ...string) error {
	if slices.Contains(values, value) {
		return nil
	}
	return fmt.Errorf("%s cannot be %.40q", field, value)
}

func (r Record) validate() error {
	if _, err := time.Parse(time.DateOnly, r.Date); err != nil {
		return fmt.Errorf("date must be like 2026-12-31, got %.40q", r.Date)
	}
	if err := oneOf("device", r.Device, "socket", "file", overIPP.Name); err != nil {
		return err
	}
	if dialectNamed(r.Language) == nil && (r.Language != "" || r.Finished) {
		return fmt.Errorf("language must be ipp or one of %s, got %.40q", strings.Join(dialect.Names(), ", "), r.Language)
	}
	if r.Language != "" && (r.Language == overIPP.Name) != (r.Device == overIPP.Name) {
		return fmt.Errorf("device cannot be %q with the language %s", r.Device, r.Language)
	}
	if r.Model != modelOf(r.Model, "") || r.Firmware != firmwareOf(r.Firmware) {
		return errors.New("model or firmware has more than a model's name and a version number: shorten or remove it")
	}
	left, now := stepNames, int64(0)
	for _, s := range r.Steps {
		i := slices.Index(left, s.Name)
		if i < 0 {
			return fmt.Errorf("step %.40q is unknown, repeated or out of order", s.Name)
		}
		left = left[i+1:]
		for j, e := range s.Events {
			if err := e.validate(now); err != nil {
				return fmt.Errorf("step %s, event %d: %w", s.Name, j+1, err)
			}
			now = e.Ms
		}
	}
	return nil
}

func (e Event) validate(after int64) error {
	switch sheets := slices.Concat(e.Sent, e.Seen); {
	case e.Ms < after || e.Ms > maxNumber:
		return fmt.Errorf("ms cannot be %d after %d", e.Ms, after)
	case len(sheets) > maxSeen || slices.ContainsFunc(sheets, func(n int) bool { return n < 1 || n > 99 }):
		return fmt.Errorf("sent and seen must have at most %d numbers from 1 to 99", maxSeen)
	case e.Confirmed < 0:
		return fmt.Errorf("confirmed cannot be %d", e.Confirmed)
	case e.RoundTripMs < 0 || e.RoundTripMs > maxNumber:
		return fmt.Errorf("round_trip_ms cannot be %d", e.RoundTripMs)
	case e.Uptime != nil && (*e.Uptime < 0 || *e.Uptime > maxNumber):
		return fmt.Errorf("uptime cannot be %d", *e.Uptime)
	}
	return errors.Join(
		oneOf("question", e.Question, "", askLanguage, askStart, askTurnOn, askAttend, askSeen, askStray, askTimed, askOut, askBothSides, askFeed,
			askPaperOut, askPaperIn, askOpen, askClose, askCameOut, askInterrupt, askUnplug, askPlugIn,
			askCopies, askDrawer, askRunOut, askSoFar, askInOrder, askRendered, askIntact, askRoll),
		oneOf("answer", e.Answer, append(dialect.Names(), "", done, skip, yes, no, speed)...),
		oneOf("state", e.State, "", ready, busy, coverOpen, mediaEmpty, stopped, silent, disconnected),
		oneOf("second", e.Second, "", secondRefused, secondWaits, secondReplaces, secondServed))
}

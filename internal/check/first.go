package check

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
)

// A Record is what happened in a check.
type Record struct {
	Version int `json:"version"`
}

// A Verdict is what a record shows.
type Verdict struct {
	Findings []Finding `json:"findings"`
	// Promise is the keyword of what printq can promise with Options, and Sentence says it in words.
	Promise  string `json:"promise"`
	Sentence string `json:"sentence"`
	// Options are the options of the URI to change. An empty value removes one.
	Options map[string]string `json:"options,omitempty"`
}

// A Finding is the answer to one question about the printer.
type Finding struct {
	Topic  string `json:"topic"`
	Result string `json:"result"`
	Text   string `json:"text"`
}

// URI returns the printer's URI with the options of the verdict.
func (v Verdict) URI(current string) string { return current }

// Run checks a printer. With an error it returns the record so far.
func Run(context.Context, Printer, Person) (Record, error) { return Record{Version: 1}, ErrUnsupported }

// Judge says what a record shows.
func Judge(Record) Verdict { return Verdict{} }

// Read reads a record.
func Read(from io.Reader) (r Record, err error) { return r, json.NewDecoder(from).Decode(&r) }

// Write writes a record as a file.
func (r Record) Write(to io.Writer) error { return json.NewEncoder(to).Encode(r) }

func deviceOf(uri string) (string, error) {
	if scheme, _, _ := strings.Cut(uri, ":"); scheme == "socket" || scheme == "file" {
		return scheme, nil
	}
	return "", fmt.Errorf("%w: the check is for socket: and file: devices", ErrUnsupported)
}

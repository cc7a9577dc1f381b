package compat

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// What the comparison of results leaves out.
var (
	// Sentences for people may change.
	sentence = oneOf("waits next_step why detail title message promise status-message job-state-message printer-state-message job-printer-state-message")
	// These differ from run to run: positions in the log, random values and clocks.
	accidental = oneOf("seq index term hash chain changed created etag token epoch identity cursor attempt number public_key software " +
		".*-uuid .*time-at-.* .*-(up|current|change|change-date)-time")
	// How many of these lines there are depends on timing. Those with a doubt are compared.
	timedLine = oneOf("term version claim resume intent printed report void seen")
	// These are masked inside of texts: times and loopback addresses.
	accidentalText = regexp.MustCompile(`\d{4}-\d\d-\d\d(T[\d:.]+(Z|[+-][\d:]+))?|127\.\d+\.\d+\.\d+(:\d+)?`)
	// These are masked in documents: the name of a PJL job, and the ID and date of a PDF that printq has cut.
	accidentalBytes = regexp.MustCompile(`NAME ?= ?"[^"]*"|/ID ?\[[^\]]*\]|/CreationDate ?\([^)]*\)`)
)

func oneOf(names string) *regexp.Regexp {
	return regexp.MustCompile("^(" + strings.ReplaceAll(names, " ", "|") + ")$")
}

// decode returns the value of JSON, or the digest of other data.
func decode(data []byte) (v any) {
	if json.Unmarshal(data, &v) != nil {
		return digest(data)
	}
	return v
}

// digest returns short data as quoted text, and the length and a hash of other data.
func digest(data []byte) string {
	data = accidentalBytes.ReplaceAll(data, []byte("~"))
	if quoted := fmt.Sprintf("%+q", data); len(quoted) <= 120 {
		return quoted
	}
	return fmt.Sprintf("%d bytes, %.6x", len(data), sha256.Sum256(data))
}

// normalize masks what is not compared, in place. A masked field must still be there.
func normalize(v any) any {
	switch v := v.(type) {
	case object:
		for name, child := range v {
			if doubt, ok := child.(object); ok && strings.HasSuffix(name, "doubt") && doubt["id"] != nil { // a position in the log
				doubt["id"] = "~"
			}
			if sentence.MatchString(name) || accidental.MatchString(name) {
				child = "~"
			}
			v[name] = normalize(child)
		}
	case []any:
		for i, child := range v {
			v[i] = normalize(child)
		}
	case string:
		return accidentalText.ReplaceAllString(v, "~")
	}
	return v
}

// A vocabulary has the JSON fields that a release knows.
type vocabulary struct {
	schemas []object            // the properties of each object in its openapi.json
	lines   map[string][]string // the fields of each type of log line
}

var logLineRow = regexp.MustCompile("(?m)^\\| `(.+?)` \\|.*\\|(.*)\\|$")

// vocabularyOf reads a release's openapi.json and log-lines.md.
func vocabularyOf(openAPI, logLines []byte) vocabulary {
	v := vocabulary{schemasOf(decode(openAPI)), map[string][]string{}}
	for _, row := range logLineRow.FindAllStringSubmatch(string(logLines), -1) {
		v.lines[row[1]] = strings.Fields(row[2])
	}
	return v
}

func schemasOf(v any) (s []object) {
	switch v := v.(type) {
	case object:
		if properties, ok := v["properties"].(object); ok {
			s = append(s, properties)
		}
		return append(s, schemasOf(slices.Collect(maps.Values(v)))...)
	case []any:
		for _, child := range v {
			s = append(s, schemasOf(child)...)
		}
	}
	return s
}

// added reports whether a name that an object of the release lacks is a new JSON field. It is not if the release has only omitted
// it, like the warnings of a job that has none, or if it is an option or an IPP attribute, which have hyphens.
func (v vocabulary) added(name string, to object) bool {
	if kind, _ := to["type"].(string); strings.Contains(name, "-") || slices.Contains(v.lines[kind], name) {
		return false
	}
	names := append(slices.Collect(maps.Keys(to)), name)
	return !slices.ContainsFunc(v.schemas, func(properties object) bool {
		return !slices.ContainsFunc(names, func(n string) bool { return properties[n] == nil })
	})
}

// differences returns a line "PATH: OLD => NEW" for each value that is not the same.
func (v vocabulary) differences(path string, old, current any) (lines []string) {
	switch a := old.(type) {
	case object:
		if b, ok := current.(object); ok {
			for _, name := range keysOf(a, b) {
				if _, had := a[name]; had || !v.added(name, a) {
					lines = append(lines, v.differences(path+" "+name, a[name], b[name])...)
				}
			}
			return lines
		}
	case []any:
		if b, ok := current.([]any); ok && len(a) == len(b) {
			for i := range a {
				lines = append(lines, v.differences(fmt.Sprint(path, " ", i), a[i], b[i])...)
			}
			return lines
		}
	default:
		if old == current {
			return nil
		}
	}
	return []string{fmt.Sprintf("%s: %s => %s", path, brief(old), brief(current))}
}

func keysOf(a, b object) []string {
	both := maps.Clone(a)
	maps.Copy(both, b)
	return slices.Sorted(maps.Keys(both))
}

func brief(v any) string {
	switch v := v.(type) {
	case nil:
		return "none"
	case object:
		return "{}"
	case []any:
		var items []string
		for _, item := range v {
			items = append(items, brief(item))
		}
		return "[" + strings.Join(items, ", ") + "]"
	}
	return fmt.Sprint(v)
}

func TestDifferences(t *testing.T) {
	known := vocabularyOf([]byte(`{"Job": {"properties": {"id": {}, "warnings": {}}}}`), []byte("| `done` | an attempt ended | state doubt |\n"))
	for _, c := range []struct{ old, current, want string }{
		{`{"id":1}`, `{"id":1,"progress":{"out":2}}`, ""},
		{`{"waits":"a","ended":"2026-01-02T03:04:05Z"}`, `{"waits":"b","ended":"2027-01-02T03:04:05.6+01:00"}`, ""},
		{`{"id":1}`, `{"id":2}`, "job id: 1 => 2"},
		{`{"id":1}`, `{"id":"1"}`, "job id: 1 => 1"},
		{`{"id":1,"seq":7}`, `{"id":1}`, "job seq: ~ => none"},
		{`{"id":1}`, `{"id":1,"warnings":[{}]}`, "job warnings: none => [{}]"},
		{`{}`, `{"print-color-mode":"monochrome"}`, "job print-color-mode: none => monochrome"},
		{`{"type":"done"}`, `{"type":"done","out":1,"doubt":{}}`, "job doubt: none => {}"},
		{`[1]`, `[1,2]`, "job: [1] => [1, 2]"},
		{`[{"id":1}]`, `[[1]]`, "job 0: {} => [1]"},
	} {
		got := known.differences("job", normalize(decode([]byte(c.old))), normalize(decode([]byte(c.current))))
		if strings.Join(got, "\n") != c.want {
			t.Errorf("%s and %s: got %q, want %q", c.old, c.current, got, c.want)
		}
	}
}

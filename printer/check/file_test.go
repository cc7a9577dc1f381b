package check

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func TestReadAsSaved(t *testing.T) {
	file := edited(t, "zpl")
	want := mustRead(t, file)
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(file)
	indented, _ := json.MarshalIndent(want, "", "\t")
	for name, saved := range map[string]string{
		"BOM": "\ufeff" + file, "CRLF": strings.ReplaceAll(file, "\n", "\r\n"), "UTF-16": utf16, "indented": string(indented),
	} {
		if got := mustRead(t, saved); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestReadErrors(t *testing.T) {
	with := func(old, new string) string { return edited(t, "zpl", old, new) }
	for want, file := range map[string]string{
		"it is empty":                           " \n",
		"more than 256 KiB":                     strings.Repeat(" ", maxRecord+1),
		"line 1 is not JSON":                    "Dear printq,",
		"line 3 is not JSON":                    "{\n\n",
		"not a JSON object":                     "[]",
		`no "version"`:                          "{}",
		"use a newer printq":                    `{"version":5,"steps":3}`,
		`unknown field "cont"`:                  with(`"count"`, `"cont"`),
		"line 4: steps.0.events.1.count cannot": with(`"count":0`, `"count":-1`),
		"date must be like":                     with(`"2000-01-01"`, `"1.1.2000"`),
		`device cannot be "ipp"`:                with(`"socket"`, `"ipp"`),
		"language must be":                      with(`"zpl"`, `"epl"`),
		"more than a model's name":              with(`200dpi"`, `200dpi SN 123456789"`),
		`step "first" is unknown, repeated`:     with(`"name":"feed"`, `"name":"first"`),
		`first, event 3: state cannot be "x`:    with(`"ready"`, `"x"`),
		"ms cannot be 1 after":                  with(`"sent":[1]}`, `"sent":[1]},{"ms":1}`),
		"numbers from 1 to 99":                  with(`"sent":[1]`, `"sent":[0]`),
	} {
		if _, err := Read(strings.NewReader(file)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

// TestLargestRecord checks that Read takes the most that Run can record.
func TestLargestRecord(t *testing.T) {
	r := mustRead(t, edited(t, "zpl"))
	r.Steps = nil
	for _, name := range stepNames {
		s := Step{Name: name}
		for range maxReports + 10*maxTries {
			s.Events = append(s.Events, Event{Ms: maxTime.Milliseconds(), State: disconnected, Count: new(uint64(1 << 63))})
		}
		r.Steps = append(r.Steps, s)
	}
	mustRead(t, written(t, r))
}

func FuzzRead(f *testing.F) {
	for _, file := range records(f) {
		f.Add([]byte(file))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		r, err := Read(bytes.NewReader(file))
		if err != nil {
			return
		}
		v := Judge(r)
		mustOpenFor(t, r, v)
		var again bytes.Buffer
		if _ = r.Write(&again); again.Len() <= maxRecord && !reflect.DeepEqual(Judge(mustRead(t, again.String())), v) {
			t.Errorf("the verdict changes when the record is written again:\n%s", &again)
		}
	})
}

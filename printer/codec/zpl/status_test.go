package zpl

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

const (
	well  = "\x02030,0,0,1245,000,0,0,0,000,0,0,0\x03\r\n"
	well2 = "\x02000,0,0,0,0,2,4,0,00000000,1,000\x03\r\n"
	well3 = "\x021234,0\x03\r\n"
)

func errorsText(flags string) string {
	return fmt.Sprintf("\x02\r\n\r\n%-44s\r\n   ERRORS:         %-25s\r\n   WARNINGS:       %-25s\r\n\x03", "  PRINTER STATUS", flags, "1 00000000 00000002")
}

func TestReader(t *testing.T) {
	for text, want := range map[string]Status{
		well + well2 + well3: {},
		"\x02030,1,1,1245,000,0,0,0,000,0,0,0\x03\r\n" + well2 + well3:                                         {NoLabels: true, Paused: true},
		"\x02030,0,0,1245,012,1,0,1,000,0,0,1\x03\r\n\x02000,0,1,1,1,2,4,1,00000007,1,000\x03\r\n" + well3:     {Formats: 12, Full: true, Partial: true, TooHot: true, HeadOpen: true, NoRibbon: true, Waiting: true, Labels: 7},
		"noise \x03" + well3 + "\x02no number\x03" + well + well2:                                              {},
		"\x02030,0,\x02030,0,0,1245,003,0,0,0,000,0,0,0\x03\r\n\x02 000, 0,0,0,0,2,4,0,00000001,1,000\x03\r\n": {Formats: 3, Labels: 1},
		strings.Repeat("\x02"+strings.Repeat("0", 10*maxLine), 3) + well + well2:                               {},
		well + well3 + well + well2: {},
		well + well + well2:         {}, // the first answer is incomplete

		well + "\x02000,0,0,0,0,K,4,0,00000002,1,000\x03": {Labels: 2},

		errorsText("0 00000000 00000000"): {ErrorsOnly: true},
		errorsText("1 00000000 00000005"): {ErrorsOnly: true, NoLabels: true, HeadOpen: true},
		errorsText("1 00000000 0001001A"): {ErrorsOnly: true, NoRibbon: true, TooHot: true},
		errorsText("1 00000000 00011000"): {ErrorsOnly: true, Jammed: true},
		errorsText("1 00000000 00010000"): {ErrorsOnly: true, Paused: true},
		errorsText("1 00000000 00010008"): {ErrorsOnly: true, Fault: true}, // the cutter
		errorsText("1 00000001 00000000"): {ErrorsOnly: true, Fault: true},
	} {
		r := NewReader(iotest.OneByteReader(strings.NewReader(text)))
		if got, err := r.Next(); err != nil || got != want {
			t.Errorf("%.60q: %+v, %v", text, got, err)
		}
		if got, err := r.Next(); !errors.Is(err, io.EOF) {
			t.Errorf("%.60q: second answer %+v, %v", text, got, err)
		}
	}
}

func TestReason(t *testing.T) {
	for s, want := range map[Status]string{
		{}:                             "",
		{ErrorsOnly: true}:             "",
		{Formats: 1}:                   "",
		{NoLabels: true, Paused: true}: "media-empty",
		{HeadOpen: true, Paused: true}: "cover-open",
		{NoRibbon: true}:               "marker-supply-empty",
		{Paused: true}:                 "paused",
		{Waiting: true}:                "output-area-full",
		{TooCold: true, Paused: true}:  "paused",
		{Jammed: true}:                 "media-jam",
		{Fault: true}:                  "other",
		{TooHot: true}:                 "other",
	} {
		if got := s.Reason(); got != want || s.Stopped() != (want != "") || s.Idle() && s != (Status{}) || s.String() == "" {
			t.Errorf("%+v: %q", s, got)
		}
	}
}

func FuzzReader(f *testing.F) {
	f.Add(well + well2 + well3)
	f.Add("\x02\x03\x02,\x03")
	f.Add(errorsText("1 00000000 00000005"))
	f.Fuzz(func(t *testing.T, text string) {
		r := NewReader(strings.NewReader(text + well + well2))
		last := Status{Paused: true}
		for {
			s, err := r.Next()
			if err != nil {
				break
			}
			_ = s.String()
			last = s
		}
		if last != (Status{}) {
			t.Fatalf("garbage hid or changed the last answer: %+v", last)
		}
	})
}

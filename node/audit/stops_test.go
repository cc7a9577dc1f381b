package audit

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestFaultEndsOnlyOnEvidence(t *testing.T) {
	lines := map[string]string{
		"jam":          `"report","reason":"media-jam"`,
		"open":         `"report","reason":"cover-open"`,
		"fixed":        `"report"`,
		"offline":      `"report","reason":"connecting-to-device"`,
		"lost":         `"report","reason":"other"`,
		"away":         `"report","reason":"waiting-for-site"`,
		"replaced":     `"stopped","reason":"identity-changed"`,
		"yield":        `"yield"`,
		"answer":       `"resume"`,
		"sent":         `"printed","printed":0,"sent":1`,
		"sent-rest":    `"printed","printed":0,"out":4,"sent":1`,
		"page":         `"printed","printed":1,"sent":1`,
		"completed":    `"done","state":"completed"`,
		"canceled":     `"done","state":"canceled"`,
		"poll-ready":   `"condition","reasons":["toner-low-warning"]`,
		"poll-empty":   `"condition","reasons":["media-empty"]`,
		"poll-offline": `"condition","reasons":["connecting-to-device"]`,
	}
	for story, want := range map[string]string{
		"jam answer":                   "media-jam",
		"jam answer answer canceled":   "media-jam",
		"jam lost offline answer":      "media-jam",
		"jam away fixed":               "media-jam", // the report says only that the site is back
		"jam replaced answer":          "media-jam",
		"jam yield":                    "media-jam",
		"jam answer sent sent-rest":    "media-jam",
		"jam answer poll-offline":      "media-jam connecting-to-device",
		"jam page":                     "media-jam", // a page from before the jam may be counted late
		"poll-empty sent":              "media-empty",
		"jam answer open":              "cover-open",
		"jam answer poll-empty":        "media-empty",
		"jam fixed":                    "",
		"jam answer jam fixed":         "",
		"jam answer page":              "",
		"jam answer completed":         "",
		"jam answer poll-ready":        "",
		"jam offline jam fixed":        "",
		"offline fixed":                "",
		"lost offline answer":          "",
		"replaced answer":              "",
		"poll-offline sent completed":  "",
		"poll-empty poll-offline page": "",
	} {
		var s Stops
		for name := range strings.FieldsSeq(story) {
			var l StopLine
			if err := json.Unmarshal([]byte(`{"printer":"p","device":1,"type":`+lines[name]+`}`), &l); err != nil {
				t.Fatal(err)
			}
			s, _ = s.After(&l)
		}
		if got := strings.Join(s.OfPrinter("p"), " "); got != want {
			t.Errorf("after %q, the reasons are %q, want %q", story, got, want)
		}
	}
}

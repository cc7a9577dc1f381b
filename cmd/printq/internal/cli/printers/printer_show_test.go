package printers

import (
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/printer/check"
	"printq/printer/device"
)

func TestShowHasLinesThatScriptsRead(t *testing.T) {
	var out strings.Builder
	printerFacts(&out, &api.Printer{Name: "p", ETag: `"abc"`, Status: []api.Device{{Class: "fenced"}}}, "")
	for _, want := range []string{"etag abc", "class fenced"} {
		if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
			t.Errorf("no %q in\n%s", want, &out)
		}
	}
}

func TestPromiseBehindAnAgentMentionsDoubts(t *testing.T) {
	for dev, want := range map[string]bool{"socket://till?status=escpos&site=shop": true, "head://till": true, "tray:/out": false} {
		p := &api.Printer{Devices: []string{dev}, Status: []api.Device{{URI: dev, PromiseKeyword: "exact"}}}
		found := &api.Detection{Device: dev, Candidates: []api.Candidate{{Device: dev, Promise: "exact", Note: device.PromiseExact.Sentence()}}}
		var shown, added strings.Builder
		printerFacts(&shown, p, "")
		addition{Printer: p, Detection: found}.write(&added)
		for _, out := range []string{shown.String(), added.String()} {
			if strings.Contains(out, "pages in doubt") != want || strings.Contains(out, "none is lost") == want {
				t.Errorf("%s:\n%s", dev, out)
			}
		}
	}
}

func TestCheckAtASiteMentionsDoubts(t *testing.T) {
	var out strings.Builder
	checkReport{Verdict: check.Verdict{Promise: "exact", Sentence: device.PromiseExact.Sentence()}}.write(&out)
	if got := out.String(); !strings.Contains(got, "pages in doubt") || strings.Contains(got, "exactly once") {
		t.Error(got)
	}
}

func TestIncompleteCheckSaysWhatToDo(t *testing.T) {
	for result, want := range map[string]bool{"incomplete": true, "passed": false} {
		got := lastCheck(&api.Printer{Name: "p"}, &api.Device{LastCheck: &api.LastCheck{Time: time.Now(), Result: result}})
		if strings.Contains(got, "printq printer check p") != want {
			t.Error(got)
		}
	}
}

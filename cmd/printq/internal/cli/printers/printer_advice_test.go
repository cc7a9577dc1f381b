package printers

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"printq/http/api"
	"printq/printer/check"
	"printq/printer/device"
)

func TestCountAdvice(t *testing.T) {
	for _, c := range []struct{ uri, about, want string }{
		{"file:/a?status=zpl&window=auto", "", "printq printer edit p --device 'file:/a?status=zpl&window=auto&count=on'"},
		{"socket://a?status=zpl", "", ""},
		{"socket://a?status=zpl&count=on", "", ""},
		{"socket://a?status=zpl&count=off", "", ""},
		{"socket://a?status=zpl&unit=job", "", ""},
		{"socket://a?speaks=zpl", "", ""},
		{"head://a", "a print head: " + device.UncountedLabels, "add it to the print agent's --device, and restart the agent. When the printer has no jobs, run printq printer adopt p"},
		{"head://a", "a print head: " + device.UncountedLabels + "; " + device.CountDistrusted, ""},
	} {
		if _, got, _ := strings.Cut(countAdvice(&api.Printer{Name: "p"}, &api.Device{URI: c.uri, About: c.about}), ": "); got != c.want {
			t.Errorf("%s, %s: got %q, want %q", c.uri, c.about, got, c.want)
		}
	}
}

func TestCountAdviceForReceipts(t *testing.T) {
	for _, c := range []struct{ uri, promise, want string }{
		{"socket://a?status=escpos", "confirmed", "printq printer edit p --device 'socket://a?status=escpos&count=on'"},
		{"socket://a?status=escpos&count=on", "confirmed", ""},
		{"socket://a?status=escpos&count=off", "confirmed", ""},
		{"socket://a?status=escpos&confirm=off", "watched", ""},
		{"socket://a?status=escpos&site=shop", "exact", "printq printer edit p --device 'socket://a?status=escpos&site=shop&count=on'"},
		{"socket://a?status=escpos&confirm=off&site=shop", "relayed", ""},
		{"socket://a?status=star", "confirmed", ""},
	} {
		if _, got, _ := strings.Cut(countAdvice(&api.Printer{Name: "p"}, &api.Device{URI: c.uri, PromiseKeyword: c.promise}), ": "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.uri, got, c.want)
		}
	}
}

func TestCheckReportAboutReceiptCounter(t *testing.T) {
	const doubt, advice, agent = "the page that was being printed is reported as in doubt", "count=on can confirm", "after a crash of the agent"
	for _, c := range []struct{ record, device, want, not string }{
		{"escpos", "socket://a?status=escpos", advice, agent},
		{"escpos", "socket://a?status=escpos", doubt, "nothing to change"},
		{"escpos", "socket://a?speaks=escpos", "status=escpos&count=on'", agent},
		{"escpos", "socket://a?status=escpos&site=shop", agent, "nothing to change"},
		{"escpos-early", "socket://a?status=escpos", "confirm=off", advice},
		{"escpos-counts", "socket://a?status=escpos&count=on", "nothing to change", advice},
		{"star", "socket://a?status=star", "is confirmed instead", "cannot be asked"},
	} {
		data, err := os.ReadFile("../../../../../printer/check/testdata/emulator-" + c.record + ".json")
		if err != nil {
			t.Fatal(err)
		}
		record, err := check.Read(bytes.NewReader(data))
		if err != nil {
			t.Fatal(err)
		}
		report := checkReport{Verdict: check.Judge(record), Device: c.device}
		report.Proposed = report.URI(c.device)
		report.recommend(&api.Printer{Name: "p"})
		var text strings.Builder
		report.write(&text)
		if got := text.String(); !strings.Contains(got, c.want) || strings.Contains(got, c.not) {
			t.Errorf("%s at %s: want %q and not %q in\n%s", c.record, c.device, c.want, c.not, got)
		}
	}
}

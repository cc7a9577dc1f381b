package check

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"printq/printer/codec/dialect"
)

// edited returns a record from testdata with texts replaced, each in one place.
func edited(t *testing.T, name string, edits ...string) string {
	t.Helper()
	file := records(t)["testdata/emulator-"+name+".json"]
	for edit := range slices.Chunk(edits, 2) {
		if !strings.Contains(file, edit[0]) {
			t.Fatalf("%s has no %s", name, edit[0])
		}
		file = strings.Replace(file, edit[0], edit[1], 1)
	}
	return file
}

// TestJudge has printers that no emulator imitates.
func TestJudge(t *testing.T) {
	for _, c := range []struct {
		name, record     string
		edits            []string
		promise, finding string
	}{
		{"boot ID survives", "zpl", []string{`"boot_id":false`, `"boot_id":true`}, "watched", "restart:bad"},
		{"uptime survives", "zpl-version-1", []string{`"boot_id":true`, `"boot_id":false`, "\n  ]}\n]}", `,{"ms":300000,"uptime":3900}]}]}`}, "watched", "restart:bad"},
		{"label is doubled", "zpl", []string{`"seen":[3,4]`, `"seen":[3,3,4]`}, "watched", "printing:bad"},
		{"label is lost after an error", "zpl", []string{`"seen":[8,9,9,10]`, `"seen":[8,10]`}, "watched", "repeat:bad"},
		{"counter goes too far", "zpl", []string{`"count":4}`, `"count":5}`, `"count":3}`, `"count":4}`}, "watched", "counter:bad"},
		{"counter moves without labels", "zpl", []string{`"sent":[6]`, `"sent":[6],"count":7`}, "watched", "counter:bad"},
		{"page is counted without paper", "pjl", []string{`"question":"came-out"`, `"count":99,"question":"came-out"`}, "sent", "without-paper:bad"},
		{"receipt is confirmed and lost", "escpos", []string{`"seen":[5]`, `"seen":[]`}, "watched", "confirmation:bad"},
		{"receipt with a pulse is lost", "escpos", []string{`"seen":[7]`, `"seen":[]`}, "watched", "drawer:bad"},
		{"job is lost at the end of the paper", "escpos", []string{`"seen":[8,9,10]`, `"seen":[8,10]`}, "watched", "run-out:bad"},
		{"ready without labels", "tspl", []string{`"media-empty"`, `"ready"`}, "sent", "paper:bad"},
		{"ready with the cover open", "tspl", []string{`"cover-open"`, `"ready"`}, "sent", "cover:bad"},
		{"too many reports", "zpl", []string{`"name":"feed"`, `"name":"feed","truncated":true`}, "", ""},
	} {
		v := Judge(mustRead(t, edited(t, c.record, c.edits...)))
		if v.Promise != c.promise || !strings.Contains(notGood(v), c.finding) {
			t.Errorf("%s: want %q and %s, got\n%s", c.name, c.promise, c.finding, shown(v))
		}
	}
}

func TestAdviceToStopQueriesNamesSpeaks(t *testing.T) {
	bad := Judge(mustRead(t, edited(t, "pjl", `"question":"came-out"`, `"count":99,"question":"came-out"`)))
	if bad.Options["pjl"] != "oneway" || !strings.Contains(bad.Sentence, "speaks=pcl") {
		t.Errorf("want pjl=oneway, and advice to name the language, got\n%s", shown(bad))
	}
	if good := Judge(mustRead(t, edited(t, "pjl"))); strings.Contains(good.Sentence, "speaks=") {
		t.Errorf("a printer that is still asked needs no such advice, got\n%s", shown(good))
	}
}

func TestNeverReady(t *testing.T) {
	v := Judge(mustRead(t, strings.ReplaceAll(edited(t, "tspl"), `"ready"`, `"stopped"`)))
	if got := v.URI(address + "?status=tspl"); got != address+"?speaks=tspl" {
		t.Errorf("got %s for a printer whose jobs would wait without end", got)
	}
}

// TestMissingStep checks that no step of a good record can be left out without weakening the promise, except for those that are optional.
func TestMissingStep(t *testing.T) {
	for _, name := range []string{"pjl", "zpl", "escpos"} {
		whole := mustRead(t, edited(t, name))
		for i, s := range whole.Steps {
			r := whole
			r.Steps = slices.Delete(slices.Clone(whole.Steps), i, i+1)
			optional := s.Name == stepCover || s.Name == stepInterrupt || s.Name == stepBatch || s.Name == stepConnections && name == "escpos" ||
				slices.Contains([]string{stepCopies, stepDrawer, stepRunOut, stepRendered}, s.Name)
			if same := Judge(r).Promise == Judge(whole).Promise; same != optional {
				t.Errorf("%s without %s: promise %q", name, s.Name, Judge(r).Promise)
			}
		}
	}
}

func TestURI(t *testing.T) {
	lagging := Judge(mustRead(t, edited(t, "pjl")))
	lagging.Options["start"] = ""
	uselessZPL := Judge(mustRead(t, strings.ReplaceAll(edited(t, "zpl"), `"ready"`, `"stopped"`)))
	verdict := func(name string) Verdict { return Judge(mustRead(t, edited(t, name))) }
	for _, c := range []struct {
		verdict       Verdict
		current, want string
	}{
		{verdict("pjl"), "socket://h?start=on&pjl=auto", "socket://h?start=on&pjl=auto"},
		{verdict("pjl"), "socket://h?pjl=off&dpi=600", "socket://h?pjl=on&dpi=600"},
		{verdict("pjl"), "file:/dev/usb/lp0", "file:/dev/usb/lp0?pjl=on"},
		{lagging, "socket://h?start=on", "socket://h"},
		{verdict("zpl"), "socket://[2001:db8::1]:9300?member=2&media=4x6in&unit=job", "socket://[2001:db8::1]:9300?member=2&media=4x6in&status=zpl&count=on"},
		{verdict("zpl"), "socket://h?status=zpl&window=auto", "socket://h?status=zpl&count=on"},
		{verdict("zpl"), "socket://h?status=zpl&window=1", "socket://h?status=zpl&window=1&count=on"},
		{verdict("zpl"), "socket://h?status=zpl&count=on&window=3", "socket://h?status=zpl&count=on&window=3"},
		{verdict("zpl"), "socket://h?pjl=off&speaks=ZPL%20II", "socket://h?pjl=off&speaks=ZPL%20II&status=zpl&count=on"},
		{verdict("zpl"), "socket://h?pjl=auto&count=off&status=zpl&count=off", "socket://h?count=on&status=zpl"},
		{verdict("zpl-counts-feeds"), "socket://h?status=zpl&count=on", "socket://h?status=zpl&count=off"},
		{verdict("escpos"), "file:/dev/ttyS0?baud=9600&status=escpos&confirm=off", "file:/dev/ttyS0?baud=9600&status=escpos"},
		{verdict("escpos-prints-all-queries"), "socket://h?status=escpos&media=58mm", "socket://h?media=58mm&speaks=escpos"},
		{uselessZPL, "socket://h?status=zpl", "socket://h?speaks=zpl&poll=off"},
		{uselessZPL, "file:/dev/usb/lp0?status=zpl", "file:/dev/usb/lp0?speaks=zpl"},
		{verdict("zpl-counts-feeds"), "socket://h?speaks=zpl&poll=off", "socket://h?speaks=zpl&status=zpl"},
		{verdict("zpl-counts-feeds"), "socket://h?status=zpl&poll=off", "socket://h?status=zpl&poll=off"},
		{Verdict{}, "socket://h?&dpi=300", "socket://h?&dpi=300"},
	} {
		got := c.verdict.URI(c.current)
		if got != c.want || c.verdict.URI(got) != got {
			t.Errorf("%s: got %s, want %s", c.current, got, c.want)
		}
		mustOpen(t, got)
	}
}

func TestSupports(t *testing.T) {
	for uri, want := range map[string]bool{
		"socket://h": true, "file:/dev/usb/lp0?speaks=epl,zpl": true,
		"socket://h?speaks=EPL2": false, "socket://h?%": false, "ipps://h/ipp/print": true, "lpd://h/q": false, "tray:/x": false, "head://h": false, "": false,
	} {
		if err := Supports(uri); (err == nil) != want || err != nil && !errors.Is(err, ErrUnsupported) {
			t.Errorf("%s: got %v", uri, err)
		}
	}
}

func TestIdentity(t *testing.T) {
	id := func(text string) string { return "@PJL INFO ID\r\n\"" + text + "\"\r\n\f" }
	for _, c := range []struct{ language, said, model, firmware string }{
		{"pjl", id("Brother HL-2270DW series:84U-F75:Ver.1.14"), "Brother HL-2270DW series", "1.14"},
		{"pjl", id("HP Color LaserJet MFP M477fdw"), "HP Color LaserJet MFP M477fdw", ""},
		{"pjl", id("Lexmark MS811 4063239906ABC"), "Lexmark MS811", ""},
		{"pjl", id("Lexmark MS811 A1234"), "Lexmark MS811", ""},
		{"pjl", id("Laser S/N 1234"), "Laser", ""},
		{"pjl", id("Laser SN1234"), "Laser", ""},
		{"pjl", id("Laser 192.0.2.7"), "Laser", ""},
		{"pjl", id("Laser fe80::1"), "Laser", ""},
		{"pjl", id("Laser 00:1b:a9:00:00:01"), "Laser", ""},
		{"pjl", id("Laser 00-1B-A9-00-00-01"), "Laser", ""},
		{"pjl", id("Laser NPI3A4B5C"), "Laser", ""},
		{"pjl", id("Laser WARD"), "Laser", ""},
		{"pjl", id("Laser (Smith)"), "Laser", ""},
		{"pjl", id("Laser smith@example.org"), "Laser", ""},
		{"zpl", "\x02ZD420-203dpi,V84.20.18Z,8,8176KB\x03\r\n", "ZD420-203dpi", "84.20.18Z"},
		{"zpl", "\x02030,0,0,1245,000\x03\r\n", "", ""},
		{"escpos", "_TM-T88V\x00_30.12 ESC/POS\x00\x12\x12", "TM-T88V", "30.12"},
		{"escpos", "_30.12\x00", "", ""},
		{"tspl", "TE210\r\n\x02@@@@\x03\r\n", "TE210", ""},
		{"tspl", "\x02@@@@\x03\r\n", "", ""},
	} {
		model, firmware := dialect.Named(c.language).Identity(c.said)
		if model, firmware = modelOf(model, "socket://ward.example"), firmwareOf(firmware); model != c.model || firmware != c.firmware {
			t.Errorf("%q: got %q and %q", c.said, model, firmware)
		}
	}
}

func TestResult(t *testing.T) {
	for want, file := range map[string]string{
		"passed counted ":       edited(t, "zpl"),
		"problems watched feed": edited(t, "zpl-counts-feeds"),
		"incomplete counted ":   edited(t, "zpl", `"name":"run-out"`, `"name":"run-out","skipped":true`),
		"incomplete  ":          edited(t, "zpl", `"seen":[1]`, `"seen":[]`),
	} {
		if r := Judge(mustRead(t, file)).summary(true); r.Result+" "+r.Promise+" "+strings.Join(r.Problems, ",") != want {
			t.Errorf("got %v, want %s", r, want)
		}
	}
}

func TestSilentReceiptPrinterIsAdvisedOfSecurePrinting(t *testing.T) {
	for _, seen := range [][]int{{1}, nil} {
		for device, want := range map[string]bool{"socket": true, "file": false} {
			first := Step{Name: stepFirst, Events: []Event{{Sent: []int{1}}, {Question: askSeen, Seen: seen}}}
			v := Judge(Record{Device: device, Language: "escpos", Finished: true, Steps: []Step{first}})
			if strings.Contains(shown(v), "Secure Printing") != want {
				t.Errorf("%s, seen %v: got\n%s", device, seen, shown(v))
			}
		}
	}
}

package stream

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"printq/printer/document"
	"printq/printer/reach"
)

func TestWindowsOfLabelPrinters(t *testing.T) {
	for query, want := range map[string]string{
		"":                     "1 unit, or 0 single labels",
		"window=8":             "8 unit, or 0 single labels",
		"window=Auto":          "1 unit, or 5 single labels",
		"count=on":             "1 unit, or 5 single labels",
		"count=on&window=1":    "1 unit, or 1 single labels",
		"count=on&window=9":    "1 unit, or 9 single labels",
		"count=on&unit=job":    "remove unit",
		"window=auto&unit=job": "contradict",
		"window=fast":          "1 to 64, or auto",
	} {
		options, _ := url.ParseQuery("status=zpl&" + query)
		o, err := parseOptions(options, Auto)
		got := fmt.Sprintf("%d unit, or %d single labels", New("", nil, o).window(), o.singleLabels())
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s", query, got)
		}
	}
}

func TestTLSOptions(t *testing.T) {
	key := strings.Repeat("aB", 32)
	for text, want := range map[string]string{
		":9143?tls=on&status=zpl&pin=" + key: "",
		":9143?tls=ON&status=escpos&pin=any": "",
		"?tls=on&status=zpl&pin=any":         "TLS port",
		":9100?tls=on&status=zpl&pin=any":    "TLS port",
		":9143?tls=on&status=zpl":            "needs pin",
		":9143?tls=on&status=zpl&pin=ab":     "64 hex digits",
		":9143?tls=on&pin=any":               "add status",
		":9143?tls=on&status=ql&pin=any":     "add status",
		":9143?tls=off&status=zpl":           "tls must be on",
		":9143?status=zpl&pin=" + key:        "pin needs tls=on",
	} {
		port, query, _ := strings.Cut(text, "?")
		options, _ := url.ParseQuery(query)
		d, err := Socket("//printer.invalid"+port, options, reach.Unlimited())
		if want == "" && (err != nil || d.p.TLS == nil) || want != "" && !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestStatusOptions(t *testing.T) {
	for query, want := range map[string]string{
		"status=star&confirm=off": "", "status=star&speaks=escpos": "contradict",
		"status=escpos": "", "status=ESCPOS&confirm=off": "", "status=tspl&pjl=off": "", "status=zpl&count=on": "",
		"status=epl": "must be one of escpos, ql, star, tspl, zpl", "confirm=on": "needs status=escpos", "status=tspl&confirm=on": "needs status=escpos",
		"status=escpos&count=on": "", "status=star&count=on": "needs status=zpl or status=escpos", "status=escpos&count=on&confirm=off": "contradict",
		"status=escpos&pjl=on": "contradict", "status=escpos&speaks=zpl": "contradict",
	} {
		values, _ := url.ParseQuery(query)
		o, err := parseOptions(values, Auto)
		if want == "" && (err != nil || o.PJL != Off || o.Speaks[0] != o.dialect().Name) || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: %+v, %v", query, o, err)
		}
	}
	if _, err := parseOptions(url.Values{"count": {"off"}, "confirm": {"off"}}, Auto); err != nil {
		t.Errorf("an option that opts out of detection needs no status: %v", err)
	}
}

// Only a printer that knows PCL prints text by itself. PostScript takes it for a program.
func TestTextForPostScript(t *testing.T) {
	for speaks, asItIs := range map[string]bool{"pclxl": true, "pcl": true, "ps": false, "pdf": true} {
		d := New("socket://printer", nil, Options{Speaks: []string{speaks}})
		d.p.Speaks = d.o.Speaks
		if slices.Contains(d.formats(), document.Text) != asItIs || d.o.drawing(d.p.Speaks).Format == "" {
			t.Errorf("speaks=%s: the printer gets %s as they are, and others as %+v", speaks, d.formats(), d.o.drawing(d.p.Speaks))
		}
	}
}

package stream

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"
)

// A serial or USB port stays open while the printer restarts, so only its variables show that.
func TestLabelPrinterRestartsOnOneConnection(t *testing.T) {
	now := time.Now()
	later := now.Add(time.Minute)
	for name, c := range map[string]struct {
		before, after labelReading
		out           bool
	}{
		"same boot ID":       {labelReading{bootID: "a"}, labelReading{bootID: "a"}, true},
		"boot ID is gone":    {labelReading{bootID: "a"}, labelReading{uptime: time.Hour}, false},
		"uptime keeps pace":  {labelReading{uptime: 20 * time.Second, at: now}, labelReading{uptime: 79 * time.Second, at: later}, true},
		"uptime falls short": {labelReading{uptime: 20 * time.Second, at: now}, labelReading{uptime: 30 * time.Second, at: later}, false},
	} {
		l := &labelCounter{labelPrinter: newLabelPrinter(new(Device), nil), base: c.before}
		l.bounds.Labels, c.after.count = 1, 1
		if out, err := l.judge(c.after, 0); out != c.out || (err == nil) != c.out {
			t.Errorf("%s: the label is out: %v, %v", name, out, err)
		}
	}
}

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

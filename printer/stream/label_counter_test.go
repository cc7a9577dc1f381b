package stream

import (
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
		l := &labelCounter{labelPrinter: new(labelPrinter), base: c.before}
		l.bounds.Labels, c.after.count = 1, 1
		if out, err := l.judge(c.after, 0); out != c.out || (err == nil) != c.out {
			t.Errorf("%s: the label is out: %v, %v", name, out, err)
		}
	}
}

func TestCountedLabelsHaveNoWindow(t *testing.T) {
	for _, option := range []string{"window=2", "unit=job"} {
		options, _ := url.ParseQuery("status=zpl&count=on&" + option)
		if _, err := parseOptions(options, Auto); err == nil || !strings.Contains(err.Error(), "one label format at a time") {
			t.Errorf("%s: %v", option, err)
		}
	}
}

package tsc_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/codec/dialect"
	"printq/printer/document"
	"printq/printer/stream/internal/send"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/tsc"
)

var marker = dialect.TSPL.Marker

// printerWithFiles returns a printer that lists its RAM. Without any delay, it loses that RAM at each line for which restarts is true.
func printerWithFiles(restarts func(p *slowLabelPrinter, line string) bool) *slowLabelPrinter {
	p, files := new(slowLabelPrinter), ""
	p.reply = func(line string) string {
		switch {
		case restarts(p, line), line == "KILL \"*\"\r\n":
			files = ""
		case strings.HasPrefix(line, "DOWNLOAD "):
			files = strings.Split(line, `"`)[1] + "\r"
		case line == "~!F\r\n":
			return "0.TTF\r" + files + "\x1a"
		}
		return ""
	}
	return p
}

func TestMarkerShowsARestartWithoutADelay(t *testing.T) {
	for name, c := range map[string]struct {
		before         int32 // labels before the restart; -1: there is none
		window         int
		prefix         string
		labels, intact int
	}{
		"no restart":          {before: -1, labels: 5},
		"first label":         {before: 0, labels: 1},
		"third label":         {before: 2, labels: 3, intact: 2},
		"last label":          {before: 4, labels: 5, intact: 4},
		"window=2":            {before: 2, window: 2, labels: 5},
		"job empties the RAM": {before: -1, prefix: "KILL \"*\"\r\n", labels: 5},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := printerWithFiles(func(p *slowLabelPrinter, line string) bool { return p.labels.Load() == c.before && line == "CLS\r\n" })
			d := p.atPort(fmt.Sprint("window=", max(c.window, 1)))
			sent, err := sendLabelFile(t, d, c.prefix+strings.Repeat(LongLabel, 5), 0, false)
			if sent.Unclear != (c.before >= 0) || int(p.labels.Load()) != c.labels || sent.Part != c.intact {
				t.Errorf("%s: got %d labels: %+v, %v", name, p.labels.Load(), sent, err)
			}
			if sent, err := sendLongLabels(t, d, 2, 0); c.before != 0 && (err != nil || sent.Out != 1) {
				t.Errorf("%s: the next job got %+v, %v", name, sent, err)
			}
		})
	}
}

func TestSecondCopyDoesNotHideARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := printerWithFiles(func(p *slowLabelPrinter, line string) bool { return p.labels.Load() == 0 && line == "CLS\r\n" })
		d, w := p.atPort("window=2"), DocumentWindow(document.TSPL, LongLabel)
		w.Job.Copies, w.To = 2, 2
		_, err := d.Ready(t.Context(), w.Job)
		Must(t, err)
		d.Printer.Conn().AtPort = true
		if sent, err := d.Send(t.Context(), w); !sent.Unclear || sent.Out != 0 || p.labels.Load() != 2 {
			t.Errorf("got %d labels: %+v, %v", p.labels.Load(), sent, err)
		}
	})
}

func TestPrinterWithoutAFileList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, markers, lists := printerWithFiles(func(*slowLabelPrinter, string) bool { return false }), 0, true
		reply := p.reply
		p.reply = func(line string) string {
			if markers += strings.Count(line, "DOWNLOAD"); !lists {
				return ""
			}
			return reply(line)
		}
		d := p.atPort()
		for i := range 8 { // another model replaces the printer after the first job
			began := time.Now()
			sent, err := sendLongLabels(t, d, 1, 0)
			if synctest.Wait(); sent.Unclear != (i == 1) || i != 1 && time.Since(began) >= send.StallTime {
				t.Errorf("job %d took %v: %+v, %v", i+1, time.Since(began), sent, err)
			}
			lists = false
		}
		if markers != 2+tsc.MaxMarkerTries {
			t.Errorf("got %d markers", markers)
		}
	})
}

func TestMarkerIsNotLeftInFlashMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var received strings.Builder
		p := &slowLabelPrinter{onLine: func(line string, _ bool) { received.WriteString(line) }}
		_, err := sendLabelFile(t, p.atPort(), LongLabel+"MOVE\r\n", 0, false)
		if synctest.Wait(); err != nil || !strings.Contains(received.String(), "MOVE\r\n"+marker.Unstore) {
			t.Errorf("the marker stays: %v", err)
		}
	})
}

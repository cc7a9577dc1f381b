package stream

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/document"
	"printq/printer/internal/risk"
)

func TestLabelBoundaries(t *testing.T) {
	want := []string{
		"BITMAP 0,0,1,10,0,\nPRINT 1\r\n\r\nPRINT 1\r\n\r\n", "CLS\rprint 2,3\r", "CLS\nPRINT 1\n",
		"DOWNLOAD \"A.BAS\"\r\nPRINT 1\r\nEOP\r\nA\r\n",
	}
	doc := strings.Join(want, "")
	for size := 1; size <= len(doc); size++ {
		f, got := labelFile{tracker: document.NewLabelTracker(document.TSPL)}, []string{""}
		var commands []string
		for part := range slices.Chunk([]byte(doc), size) {
			for len(part) > 0 {
				n, command, ended := f.next(part)
				if command >= 0 {
					commands = append(commands, string(part[command:n]))
				}
				if got[len(got)-1] += string(part[:n]); ended {
					got = append(got, "")
				}
				part = part[n:]
			}
		}
		if !slices.Equal(got, want) {
			t.Fatalf("in parts of %d bytes: got %q", size, got)
		}
		if want := []string{"PRINT 1\r\n\r\n", "print 2,3\r", "PRINT 1\n"}; size == len(doc) && !slices.Equal(commands, want) {
			t.Errorf("got the commands %q", commands)
		}
	}
}

func TestOnlyASerialLineWaitsBetweenLabels(t *testing.T) {
	for name, c := range map[string]struct {
		labels, window int
		usb, waits     bool
	}{
		"serial line":    {labels: 4, waits: true},
		"file in chunks": {labels: 40, waits: true},
		"USB":            {labels: 4, usb: true},
		"window=2":       {labels: 4, window: 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			var received strings.Builder
			overlaps := false
			p := &slowLabelPrinter{onLine: func(line string, busy bool) {
				overlaps = overlaps || busy && line == "CLS\r\n"
				received.WriteString(line)
			}}
			d, doc := p.atPort(), strings.Repeat(longLabel, c.labels)+"END\r\n"
			d.o.Window = c.window
			sent, err := sendLabelFile(t, d, doc, 0, c.usb)
			if synctest.Wait(); err != nil || sent.Out != 1 || sent.Risk != risk.None || overlaps == c.waits {
				t.Errorf("%s: got %+v, %v; labels overlap: %t", name, sent, err, overlaps)
			}
			got := strings.ReplaceAll(received.String(), "\x1b!S", "")
			if got != doc || !c.waits && !strings.Contains(received.String(), doc) {
				t.Errorf("%s: the document has changed", name)
			}
		})
	}
}

func TestPrinterThatReadsNothingWhileItPrints(t *testing.T) {
	for third, want := range map[time.Duration]int32{2500 * time.Millisecond: 6, 4 * time.Second: 3, 9 * time.Second: 3} {
		synctest.Test(t, func(t *testing.T) {
			p := &slowLabelPrinter{afterLabel: func(n int32) time.Duration {
				time.Sleep(map[bool]time.Duration{true: third, false: 2 * time.Second}[n == 3])
				return 0
			}}
			if sent, err := sendLongLabels(t, p.atPort(), 6, 0); p.labels.Load() != want || sent.Unclear != (want < 6) {
				t.Errorf("silent for %v: got %d labels: %+v, %v", third, p.labels.Load(), sent, err)
			}
		})
	}
}

func TestAccidentsInAFileOfLabels(t *testing.T) {
	const idle, busy, empty, paused, unread = "@@@@", "P@@@", "E@@A", "`@@@", "?"
	long := func(state string) []string { return slices.Repeat([]string{state}, 500) }
	for name, c := range map[string]struct {
		stall   time.Duration // in the transfer of the third label
		answers []string      // after that label: a state, or for how long the printer is silent before it is idle
		doubt   bool
	}{
		"new roll":                   {answers: append(long(empty), busy)},
		"new roll at a full printer": {answers: []string{"busy after 1m"}},
		"pause":                      {answers: append([]string{busy}, long(paused)...)},
		"restart hides the label":    {answers: []string{"3s"}, doubt: true},
		"cleared at the panel":       {answers: append(long(empty), idle), doubt: true},
		"restart in the transfer":    {stall: 2 * time.Second, doubt: true},
		"restart while printing":     {answers: []string{busy, "2s"}, doubt: true},
		"restart before any answer":  {answers: []string{"6s"}, doubt: true},
		"restart erases the query":   {answers: []string{unread, idle}, doubt: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := new(slowLabelPrinter)
			p.onLine = func(line string, _ bool) {
				if p.labels.Load() == 2 && line == "CLS\r\n" {
					time.Sleep(c.stall)
				}
			}
			p.state = func() (state string) {
				if p.labels.Load() == 3 && len(c.answers) > 0 {
					state, c.answers = c.answers[0], c.answers[1:]
				}
				if state == "busy after 1m" {
					time.Sleep(time.Minute)
					return busy
				} else if silence, err := time.ParseDuration(state); err == nil {
					time.Sleep(silence)
					return idle
				}
				return state
			}
			want := map[bool]int32{true: 3, false: 6}[c.doubt] // no label may follow a gap
			if c.stall > 0 {
				want = 2 // the damaged label gets no print command
			}
			if sent, err := sendLongLabels(t, p.atPort(), 6, 0); sent.Unclear != c.doubt || p.labels.Load() != want {
				t.Errorf("%s: got %d labels: %+v, %v", name, p.labels.Load(), sent, err)
			}
		})
	}
}

// A bufferedPort accepts all data at once, like a serial adapter that hides its queue.
type bufferedPort struct {
	Conn
	queue chan []byte
}

func (p bufferedPort) SetWriteDeadline(time.Time) error { return nil }

func (p bufferedPort) Write(data []byte) (int, error) {
	p.queue <- slices.Clone(data)
	return len(data), nil
}

func (p bufferedPort) Close() error {
	close(p.queue)
	return p.Conn.Close()
}

func TestRestartBehindABuffer(t *testing.T) {
	const short, medium = "CLS\r\nPRINT 1\r\n", "CLS\r\nREM a much larger label than the one before it\r\nPRINT 1\r\n"
	for name, c := range map[string]struct {
		jobs   []string
		before int32 // the labels before the stall
		stall  time.Duration
		doubt  bool
		labels int32
	}{
		"in a file":                {[]string{strings.Repeat(longLabel, 5)}, 2, 2 * time.Second, true, 2},
		"in the third job":         {[]string{longLabel, longLabel, longLabel}, 2, 2 * time.Second, true, 2},
		"short delay":              {[]string{strings.Repeat(longLabel, 3)}, 2, time.Second / 2, false, 3},
		"much larger label":        {[]string{short + short + medium}, 2, 2 * time.Second, false, 3},
		"first label":              {[]string{short}, 0, 6 * time.Second, true, 0},
		"first label at 9600 baud": {[]string{longLabel}, 0, 7 * time.Second, false, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := new(slowLabelPrinter)
			p.onLine = func(line string, _ bool) {
				if p.labels.Load() == c.before && line == "CLS\r\n" {
					time.Sleep(c.stall)
				}
			}
			d := p.atPort()
			dial := d.dial
			d.dial = func(ctx context.Context) (Conn, error) {
				conn, err := dial(ctx)
				port := bufferedPort{conn, make(chan []byte, 100)}
				go func() {
					for data := range port.queue {
						conn.Write(data)
					}
				}()
				return port, err
			}
			for i, job := range c.jobs {
				if sent, err := sendLabelFile(t, d, job, 0, false); sent.Unclear != (c.doubt && i == len(c.jobs)-1) || sent.Risk != risk.None {
					t.Errorf("%s, job %d: got %+v, %v", name, i+1, sent, err)
				}
			}
			if got := p.labels.Load(); got != c.labels {
				t.Errorf("%s: got %d labels", name, got)
			}
		})
	}
}

package tsc_test

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/internal/risk"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/transport"
	"printq/printer/stream/winport"
)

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
			d, doc := p.atPort(fmt.Sprint("window=", max(c.window, 1))), strings.Repeat(LongLabel, c.labels)+"END\r\n"
			sent, err := sendLabelFile(t, d, doc, 0, c.usb)
			if synctest.Wait(); err != nil || sent.Out != 1 || sent.Risk != risk.None || overlaps == c.waits {
				t.Errorf("%s: got %+v, %v; labels overlap: %t", name, sent, err, overlaps)
			}
			got := strings.NewReplacer("\x1b!S\r\n", "", "\x1b!S", "").Replace(strings.Replace(received.String(), marker.Set+marker.Ask, "", 1))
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
		"new roll":                          {answers: append(long(empty), busy)},
		"new roll at a full printer":        {answers: []string{"busy after 1m"}},
		"pause":                             {answers: append([]string{busy}, long(paused)...)},
		"restart before it shows the label": {answers: []string{idle, idle, "2s"}, doubt: true},
		"roll ends inside the label":        {answers: slices.Concat(slices.Repeat([]string{busy}, 15), long(empty), []string{idle}), doubt: true},
		"restart hides the label":           {answers: []string{"3s"}, doubt: true},
		"cleared at the panel":              {answers: append(long(empty), idle), doubt: true},
		"restart in the transfer":           {stall: 2 * time.Second, doubt: true},
		"restart while printing":            {answers: []string{busy, "2s"}, doubt: true},
		"restart before any answer":         {answers: []string{"6s"}, doubt: true},
		"restart erases the query":          {answers: []string{unread, idle}, doubt: true},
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
			sent, err := sendLongLabels(t, p.atPort(), 6, 0)
			if sent.Unclear != c.doubt || p.labels.Load() != want || c.doubt && sent.Part != 2 {
				t.Errorf("%s: got %d labels: %+v, %v", name, p.labels.Load(), sent, err)
			}
		})
	}
}

// A bufferedPort accepts all data at once, like a serial adapter that hides its queue.
type bufferedPort struct {
	stream.Conn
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

func (p *slowLabelPrinter) behindBuffer() *Device {
	d := p.atPort()
	dial := d.Dialer
	d.Dialer = func(ctx context.Context) (stream.Conn, error) {
		conn, err := dial(ctx)
		port := bufferedPort{conn, make(chan []byte, 100)}
		go func() {
			for data := range port.queue {
				if n := bytes.Count(data, []byte{0}); n == len(data) { // padding, at 9600 baud
					time.Sleep(time.Duration(n) * transport.SlowByteTime)
				} else {
					conn.Write(data)
				}
			}
		}()
		return port, err
	}
	return d
}

func TestSlowLineIsLearned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := new(slowLabelPrinter).behindBuffer()
		d.Printer.Port = &transport.Port{Line: transport.SerialLine{Baud: 230400}} // six times as fast as the printer reads
		for i, doubt := range []bool{true, true, false, false} {
			if sent, err := sendLongLabels(t, d, 2, 0); sent.Unclear != doubt {
				t.Errorf("try %d: got %+v, %v", i+1, sent, err)
			}
		}
	})
}

func TestPaddingBehindABuffer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := new(slowLabelPrinter).behindBuffer(), DocumentWindow(document.TSPL, LongLabel)
		d.Printer.Speaks, w.Waits = []string{"tspl"}, func(string, string) {}
		w.Job.Torn, w.Job.TornBytes = true, 30_000
		_, err := d.Ready(t.Context(), w.Job)
		Must(t, err)
		d.Printer.Conn().AtPort = true
		began := time.Now()
		if sent, err := d.Send(t.Context(), w); err != nil || time.Since(began) < 30_000*transport.SlowByteTime {
			t.Errorf("after %v: got %+v, %v", time.Since(began), sent, err)
		}
	})
}

func TestRestartBehindABuffer(t *testing.T) {
	const short = "CLS\r\nPRINT 1\r\n"
	for name, c := range map[string]struct {
		jobs   []string
		before int32 // the labels before the stall
		stall  time.Duration
		doubt  bool
		labels int32
	}{
		"in a file":                {[]string{strings.Repeat(LongLabel, 5)}, 2, 2 * time.Second, true, 2},
		"in the third job":         {[]string{LongLabel, LongLabel, LongLabel}, 2, 2 * time.Second, true, 2},
		"short delay":              {[]string{strings.Repeat(LongLabel, 3)}, 2, time.Second / 2, false, 3},
		"much larger label":        {[]string{short + short + LongLabel}, 2, 2 * time.Second, false, 3},
		"first label":              {[]string{short}, 0, 2 * time.Second, true, 0},
		"first label at 9600 baud": {[]string{LongLabel}, 0, 7 * time.Second, false, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := new(slowLabelPrinter)
			p.onLine = func(line string, _ bool) {
				if p.labels.Load() == c.before && line == "CLS\r\n" {
					time.Sleep(c.stall)
				}
			}
			d := p.behindBuffer()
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

func TestRollEndsRightAfterALabel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var printed time.Time
		p := &slowLabelPrinter{afterLabel: func(int32) time.Duration {
			printed = time.Now().Add(time.Second)
			return time.Second
		}}
		p.state = func() string {
			if since := time.Since(printed); p.labels.Load() == 3 && since >= 0 && since < time.Minute {
				return "E@@A"
			}
			return ""
		}
		sent, err := sendLongLabels(t, p.atPort(), 6, 0)
		if err != nil || p.labels.Load() != 6 || sent.Risk != risk.Unwatched {
			t.Errorf("got %d labels: %+v, %v", p.labels.Load(), sent, err)
		}
	})
}

// A burstyPort accepts data in large blocks, and then nothing until the line has sent them.
type burstyPort struct {
	stream.Conn
	block int
	pause time.Duration
	taken int
	until time.Time
}

func (p *burstyPort) Write(data []byte) (int, error) {
	if time.Now().Before(p.until) {
		time.Sleep(transport.WriteSlice)
		return 0, nil
	}
	n, err := p.Conn.Write(data[:min(len(data), p.block-p.taken)])
	if p.taken += n; p.taken == p.block {
		p.taken, p.until = 0, time.Now().Add(p.pause)
	}
	return n, err
}

func TestSlowLineExplainsAPause(t *testing.T) {
	const block, lineTime = 6720, 7 * time.Second // at 9600 baud
	for pause, doubt := range map[time.Duration]bool{lineTime: false, lineTime * 11 / 10: false, lineTime + 2*time.Second: true} {
		synctest.Test(t, func(t *testing.T) {
			p := new(slowLabelPrinter)
			p.hurries.Store(true)
			d := p.atPort()
			dial := d.Dialer
			d.Printer.Port = &transport.Port{Line: transport.SerialLine{Baud: 9600}}
			d.Dialer = func(ctx context.Context) (stream.Conn, error) {
				conn, err := dial(ctx)
				return &burstyPort{Conn: conn, block: block, pause: pause}, err
			}
			if sent, err := sendLongLabels(t, d, 1, 0); sent.Unclear != doubt || !doubt && sent.Risk != risk.None {
				t.Errorf("after a pause of %v: got %+v, %v", pause, sent, err)
			}
		})
	}
}

func TestProgressEndsWithItsCopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := new(slowLabelPrinter).atPort(), DocumentWindow(document.TSPL, strings.Repeat(LongLabel, 3))
		var got [][2]int
		w.Job.Copies = 2
		w.Progress = func(s device.Sent) { got = slices.Compact(append(got, [2]int{s.Out, s.Part})) }
		_, err := d.Ready(t.Context(), w.Job)
		Must(t, err)
		defer d.Printer.Abort()
		d.Printer.Conn().AtPort = true
		sent, err := d.Send(t.Context(), w)
		if want := [][2]int{{0, 1}, {0, 2}, {1, 0}}; err != nil || sent.Part != 0 || !slices.Equal(got, want) {
			t.Errorf("got %v copies and labels, want %v: %+v, %v", got, want, sent, err)
		}
	})
}

func TestRestartRightBeforeThePrintCommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, previous := new(slowLabelPrinter), ""
		p.onLine = func(line string, _ bool) {
			if p.labels.Load() == 2 && line == "\x1b!S" && strings.HasPrefix(previous, "REM") {
				time.Sleep(2 * time.Second)
			}
			previous = line
		}
		if sent, err := sendLongLabels(t, p.behindBuffer(), 5, 0); !sent.Unclear || sent.Part != 2 || p.labels.Load() != 3 {
			t.Errorf("got %d labels: %+v, %v", p.labels.Load(), sent, err)
		}
	})
}

// Some ports ignore the baud rate. The time that the rate allows for a label must not excuse a silence after the label has arrived.
func TestLineThatIsFasterThanItsBaud(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := (&slowLabelPrinter{afterLabel: func(int32) time.Duration {
			time.Sleep(9 * time.Second)
			return 0
		}}).atPort()
		d.Printer.Port = &transport.Port{Line: transport.SerialLine{Baud: 1200}}
		if sent, err := sendLongLabels(t, d, 1, 0); !sent.Unclear {
			t.Errorf("got %+v, %v", sent, err)
		}
	})
}

// A bufferedLine hides up to 20 KB, and accepts more data only when 4 KB are left, as a pseudo-terminal does.
type bufferedLine struct {
	stream.Conn
	hidden atomic.Int64
	queue  chan []byte
	full   bool
}

func (l *bufferedLine) SetWriteDeadline(time.Time) error { return nil }

func (l *bufferedLine) Write(data []byte) (int, error) {
	if l.full = l.full && l.hidden.Load() > 4000; l.full {
		time.Sleep(transport.WriteSlice)
		return 0, nil
	}
	n := min(len(data), 20_000-int(l.hidden.Load()))
	l.full = l.hidden.Add(int64(n)) == 20_000
	l.queue <- slices.Clone(data[:n])
	return n, nil
}

func (l *bufferedLine) Close() error {
	close(l.queue)
	return l.Conn.Close()
}

// send passes the data on, and stops for the outage once the given number of bytes has been sent.
func (l *bufferedLine) send(byteTime time.Duration, at int, outage time.Duration) {
	for data := range l.queue {
		for part := range slices.Chunk(data, 100) {
			if at -= len(part); at <= 0 {
				time.Sleep(outage)
				outage = 0
			}
			time.Sleep(time.Duration(len(part)) * byteTime)
			l.Conn.Write(part)
			l.hidden.Add(-int64(len(part)))
		}
	}
}

func TestRestartInALongTransfer(t *testing.T) {
	const byteTime = time.Second / 1920 // each label takes a minute
	for _, c := range []struct {
		at     int
		outage time.Duration
		slower time.Duration // than the baud rate, in percent
	}{{0, 0, 0}, {0, 0, 2}, {5_000, 3 * time.Second, 0}, {60_000, 4 * time.Second, 0}, {118_000, 3 * time.Second, 0}, {180_000, 3 * time.Second, 2}} {
		synctest.Test(t, func(t *testing.T) {
			p := new(slowLabelPrinter)
			p.hurries.Store(true)
			d := p.atPort()
			dial := d.Dialer
			d.Printer.Port = &transport.Port{Line: transport.SerialLine{Baud: 19200}}
			d.Dialer = func(ctx context.Context) (stream.Conn, error) {
				conn, err := dial(ctx)
				line := &bufferedLine{Conn: conn, queue: make(chan []byte, 100)}
				go line.send(byteTime+byteTime*c.slower/100, c.at, c.outage)
				return line, err
			}
			label := strings.Repeat("REM "+strings.Repeat("x", 194)+"\r\n", 600) + "PRINT 1\r\n"
			if sent, err := sendLabelFile(t, d, label+label, 0, false); sent.Unclear != (c.outage > 0) || c.outage == 0 && sent.Risk != risk.None {
				t.Errorf("%+v: got %d labels: %v", c, p.labels.Load(), err)
			}
			time.Sleep(time.Second) // the line sends its last queries
		})
	}
}

func TestInheritedLabelIsNotTheWholeFile(t *testing.T) {
	for _, serial := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			busyUntil := time.Now().Add(time.Second)
			d := (&slowLabelPrinter{state: func() string { return map[bool]string{true: "P@@@"}[time.Now().Before(busyUntil)] }}).atPort()
			if serial {
				d.Printer.Port = &transport.Port{Path: "/COM3", Shared: new(winport.Shared)}
			}
			state, err := d.Open(t.Context(), device.Opening{Discard: make(chan struct{})})
			if err != nil || state.Drain.First != 1 || state.Drain.OneByOne != serial {
				t.Errorf("serial line %t: got %+v, %v", serial, state.Drain, err)
			}
		})
	}
}

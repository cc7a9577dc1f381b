package send_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/codec/zpl"
	"printq/printer/device"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/transport"
)

// insideImage returns a device whose printer answers only after it has read the missing bytes. It also returns the number still missing.
func insideImage(query string, bytes int64) (*Device, *atomic.Int64) {
	missing := new(atomic.Int64)
	missing.Store(bytes)
	d := NewFromQuery("file:port", func(context.Context) (stream.Conn, error) {
		here, there := net.Pipe()
		go answerAfterImage(there, missing)
		return here, nil
	}, query)
	d.Printer.Port = new(transport.Port)
	return d, missing
}

func answerAfterImage(conn net.Conn, missing *atomic.Int64) {
	for r, line := bufio.NewReader(conn), ""; ; {
		b, err := r.ReadByte()
		if err != nil {
			return
		} else if missing.Add(-1) >= 0 || b == 0 {
			continue
		}
		switch line += string(b); {
		case line == "\x1b!S":
			io.WriteString(conn, "\x02@@@@\x03")
		case b != '\n':
			continue
		case line == zpl.HostStatus:
			io.WriteString(conn, HostStatusText(zpl.Status{}))
		case strings.HasPrefix(line, "@PJL ECHO"):
			io.WriteString(conn, line+"\f")
		}
		line = ""
	}
}

func TestPaddingEndsTheSilence(t *testing.T) {
	const image, limit = 30_000, 1 << 20
	for _, o := range []string{"status=tspl", "status=zpl", "pjl=on"} {
		for _, opening := range []device.Opening{{TornBytes: limit}, {MayLack: limit, Discard: make(chan struct{})}} {
			synctest.Test(t, func(t *testing.T) {
				d, missing := insideImage(o, image)
				if _, err := d.Open(t.Context(), device.Opening{MayLack: limit}); err == nil || missing.Load() < image-100 {
					t.Errorf("%+v without a torn job: %v, and %d bytes are missing", o, err, missing.Load())
				}
				if _, err := d.Open(t.Context(), opening); err != nil || -missing.Load() > 16<<10 {
					t.Errorf("%+v: %v, after %d needless bytes", o, err, -missing.Load())
				}
			})
		}
	}
}

func TestUselessPaddingIsLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, missing := insideImage("status=tspl", 1<<40)
		for _, c := range []struct {
			after       time.Duration
			pads, moves bool
		}{{0, true, true}, {0, false, false}, {time.Minute, true, false}} {
			time.Sleep(c.after)
			motions, before := new(atomic.Int64), missing.Load()
			_, err := d.Open(device.CountMotion(t.Context(), motions), device.Opening{TornBytes: 30_000})
			if !errors.Is(err, device.ErrUsed) || !strings.Contains(err.Error(), "off and on") {
				t.Error(err)
			}
			if sent := before - missing.Load(); (sent > 30_000) != c.pads || (motions.Load() > 0) != c.moves {
				t.Errorf("%+v: got %d bytes and %d motions", c, sent, motions.Load())
			}
		}
	})
}

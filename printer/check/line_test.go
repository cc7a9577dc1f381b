package check

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/integration/emulator"
)

// A longLine delays all that a printer says by the round trip, and can stall or be cut.
type longLine struct {
	roundTrip time.Duration
	resumes   atomic.Int64 // the end of a stall, in Unix ns
	cut       atomic.Bool
}

func (l *longLine) stall(d time.Duration) { l.resumes.Store(time.Now().Add(d).UnixNano()) }

// arrival returns when an answer that is sent now arrives.
func (l *longLine) arrival() time.Time {
	return time.Unix(0, max(time.Now().UnixNano(), l.resumes.Load())).Add(l.roundTrip)
}

func (l *longLine) ping(ctx context.Context) error {
	if l.cut.Load() {
		return io.ErrUnexpectedEOF
	}
	select {
	case <-time.After(time.Until(l.arrival())):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

type delayed struct {
	io.Reader
	io.WriteCloser
}

// delay returns a connection whose answers take the line.
func (l *longLine) delay(conn io.ReadWriteCloser) io.ReadWriteCloser {
	type packet struct {
		data []byte
		at   time.Time
	}
	underway := make(chan packet, 1000)
	go func() {
		defer close(underway)
		for {
			data := make([]byte, 4096)
			n, err := conn.Read(data)
			if err != nil {
				return
			}
			underway <- packet{data[:n], l.arrival()}
		}
	}()
	r, w := io.Pipe()
	go func() {
		defer w.Close()
		for p := range underway {
			time.Sleep(time.Until(p.at))
			w.Write(p.data)
		}
	}()
	return delayed{r, conn}
}

// atSite puts the owner's printer at the end of a line.
func atSite(o *owner, roundTrip time.Duration) *longLine {
	l, dial := &longLine{roundTrip: roundTrip}, o.printer.Dial
	o.printer.URI, o.printer.Ping = o.printer.URI+"&site=shop-17", l.ping
	o.printer.Dial = func(ctx context.Context) (io.ReadWriteCloser, error) {
		conn, err := dial(ctx)
		if err != nil {
			return nil, err
		}
		return l.delay(conn), nil
	}
	return l
}

// An ordinary line changes no finding and no option, but the promise is that of a head.
func TestVariantsAtASite(t *testing.T) {
	promises := map[string]string{"counted": "exact", "confirmed": "exact", "watched": "relayed", "sent": "relayed"}
	for _, v := range variants {
		t.Run(v.name, func(t *testing.T) {
			printer := goodPrinters[v.uri]
			if v.printer != nil {
				v.printer(&printer)
			}
			withOwner(t, printer, v.uri, func(t *testing.T, o *owner) {
				if v.owner != nil {
					v.owner(o)
				}
				atSite(o, 300*time.Millisecond)
				record, err := o.run(t)
				file := written(t, record)
				verdict := Judge(mustRead(t, file))
				uri, kept := verdict.URI(o.printer.URI), "&site=shop-17"
				if got := notGood(verdict); err != nil || verdict.Promise != promises[v.promise] || got != v.findings ||
					!strings.Contains(uri, kept) || strings.Replace(uri, kept, "", 1) != address+"?"+v.query {
					t.Errorf("got %v, %s\n%s\n%s", err, uri, shown(verdict), file)
				}
				if strings.Contains(file, "shop") || record.Version != Version {
					t.Errorf("the record names the site, or has another version:\n%s", file)
				}
			})
		})
	}
}

func TestSlowLineIsNotALateCounter(t *testing.T) {
	withOwner(t, emulator.ZebraZT410, zebra, func(t *testing.T, o *owner) {
		atSite(o, 1200*time.Millisecond)
		record, err := o.run(t)
		v := Judge(record)
		if err != nil || v.Promise != "relayed" || !strings.HasPrefix(notGood(v), "timing:unknown lag:unknown") || strings.Contains(notGood(v), bad) ||
			!strings.Contains(shown(v), "took up to 1.2 seconds") {
			t.Errorf("got %v\n%s", err, shown(v))
		}
	})
}

// Whenever the line fails, the check blames it and judges nothing.
func TestLineFails(t *testing.T) {
	for says, fault := range map[string]func(*longLine){
		"no answer for 2.5 seconds": func(l *longLine) { l.stall(silentTime) },
		"was cut":                   func(l *longLine) { l.cut.Store(true) },
	} {
		for after := time.Second; after < 2*time.Minute; after += 7 * time.Second {
			withOwner(t, emulator.ZebraZT410, zebra, func(t *testing.T, o *owner) {
				l := atSite(o, 50*time.Millisecond)
				time.AfterFunc(after, func() { fault(l) })
				record, err := o.run(t)
				if v := Judge(record); err == nil || !strings.Contains(err.Error(), says) || errors.Is(err, context.Canceled) || v.Promise != "" || len(v.Findings) > 0 {
					t.Errorf("after %v: got %v\n%s", after, err, shown(v))
				}
			})
		}
	}
}

// A printer that has hung up between two pings may have done so with the line.
func TestLineFailsAtTheEnd(t *testing.T) {
	withOwner(t, emulator.ZebraZT410, tsc, func(t *testing.T, o *owner) {
		l := atSite(o, 0)
		o.instead[askStray] = func(context.Context) (string, error) { l.cut.Store(true); return "no", nil }
		if record, err := o.run(t); err == nil || record.Finished {
			t.Errorf("got %v, %+v", err, record)
		}
	})
}

package transport_test

import (
	"context"
	"io"
	"net"
	"net/url"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/transport"
)

// Each letter of want is a job: ? is in doubt, c is completed, and s is completed after printq has delayed its close.
func TestPromptResetUnderDefaults(t *testing.T) {
	t.Parallel()
	drops := func(printer *net.TCPConn) bool {
		n, _ := io.CopyN(io.Discard, printer, 10)
		time.Sleep(transport.SettleTime / 10)
		return n > 0
	}
	reads := func(printer *net.TCPConn) bool {
		n, _ := io.Copy(io.Discard, printer)
		return n > 0
	}
	for name, c := range map[string]struct {
		resets        func(*net.TCPConn) bool
		waitEOF, want string
	}{
		"drops jobs":                {resets: drops, want: "???"},
		"drops jobs, always resets": {resets: func(p *net.TCPConn) bool { return drops(p) || true }, want: "???"},
		"resets after each job":     {resets: reads, want: "?scc"},
		"always resets":             {resets: func(p *net.TCPConn) bool { return reads(p) || true }, want: "scc"},
		"closes":                    {resets: func(p *net.TCPConn) bool { return reads(p) && false }, want: "cc"},
		"waiteof=false":             {resets: drops, waitEOF: "false", want: "cc"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			options := url.Values{"speaks": {"zpl"}, "snmp": {"off"}}
			if c.waitEOF != "" {
				options.Set("waiteof", c.waitEOF)
			}
			d := ServedSocket(t, options, func(printer *net.TCPConn) {
				if c.resets(printer) {
					printer.SetLinger(0)
				}
			})
			ctx := device.WithWitness(t.Context(), device.Witness{LateReset: func(uint64) { t.Error("a job got a warning") }})
			got := ""
			for i := range len(c.want) {
				if i == 0 || got[i-1] == '?' { // a doubt ends the claim
					_, err := d.Open(ctx, device.Opening{})
					Must(t, err)
				}
				w, completed := DocumentWindow(document.ZPL, "^XA^FDlabel^FS^XZ"), false
				w.Job.Attempt += uint64(i)
				w.Progress = func(s device.Sent) { completed = completed || s.Out > 0 }
				_, err := d.Ready(ctx, w.Job)
				Must(t, err)
				begun := time.Now()
				sent, _ := d.Send(ctx, w)
				switch w.Progress(sent); {
				case !completed && sent.Unclear:
					got += "?"
				case time.Since(begun) >= transport.SettleTime:
					got += "s"
				default:
					got += "c"
				}
			}
			if got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

// A slowReader imitates a busy machine: Read returns the connection's error only after CloseWrite has returned.
type slowReader struct {
	*net.TCPConn
	ended, closed chan struct{}
}

func (c *slowReader) Read(p []byte) (int, error) {
	n, err := c.TCPConn.Read(p)
	if err != nil {
		close(c.ended)
		<-c.closed
		time.Sleep(transport.SettleTime / 10)
	}
	return n, err
}

func (c *slowReader) CloseWrite() error {
	defer close(c.closed)
	<-c.ended
	return c.TCPConn.CloseWrite()
}

func TestResetJustBeforeTheClose(t *testing.T) {
	t.Parallel()
	d := ServedSocket(t, url.Values{"speaks": {"zpl"}, "snmp": {"off"}}, func(printer *net.TCPConn) {
		if n, _ := io.CopyN(io.Discard, printer, 10); n > 0 {
			time.Sleep(transport.SettleTime / 10)
			printer.SetLinger(0)
		}
	})
	_, err := d.Open(t.Context(), device.Opening{})
	Must(t, err)
	dial := d.Printer.Dial
	d.Printer.Dial = func(ctx context.Context) (transport.Raw, error) {
		d.Printer.Dial = dial // the next connection only checks that the printer is on
		conn, err := dial(ctx)
		Must(t, err)
		return &slowReader{TCPConn: conn.(*net.TCPConn), ended: make(chan struct{}), closed: make(chan struct{})}, nil
	}
	w := DocumentWindow(document.ZPL, "^XA^FDlabel^FS^XZ")
	_, err = d.Ready(t.Context(), w.Job)
	Must(t, err)
	if sent, err := d.Send(t.Context(), w); sent.Out > 0 || !sent.Unclear {
		t.Errorf("the job is not in doubt: %+v, %v", sent, err)
	}
}

package stream_test

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/printer/stream/internal/send"
	"printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/transport"
	"printq/printer/ticket"
)

// The emulated TSC's own speed is 2.5.
func TestOwnSpeedIsRead(t *testing.T) {
	const label = "CLS\r\nTEXT 9,9,\"3\",0,1,1,\"<a>\"\r\nPRINT 1\r\n"
	for name, c := range map[string]struct{ serial, torn bool }{
		"on a serial line":         {serial: true},
		"after an interrupted job": {torn: true},
	} {
		for _, query := range []string{"speaks=tspl", "speaks=tspl&status=tspl"} {
			t.Run(name+"/"+query, func(t *testing.T) {
				streamtest.WithEmulator(t, emulator.TSCTE210, query, func(x *streamtest.LabelRig) {
					p := x.Device.Printer
					wrap := p.Wrap
					p.Socket, p.Wrap = !c.serial, func(conn *transport.Conn, s send.Conversation) send.Conversation {
						conn.AtPort = c.serial
						return wrap(conn, s)
					}
					first := device.Job{Attempt: 1, Format: document.TSPL, Units: 1, Copies: 1, Options: map[string]string{ticket.Speed: "7620"}}
					if c.torn {
						first.Torn, first.TornBytes, first.TornFormat = true, 5000, document.TSPL
						conn, err := x.Device.Dialer(context.Background())
						streamtest.Must(x.T, err)
						_, err = conn.Write([]byte("CLS\r\nTEXT 9,9,\"3\",0,1,1,\"<b>\"\r\nBITMAP 0,0,50,100,0,xxx"))
						streamtest.Must(x.T, err)
						conn.Close()
					}
					for _, j := range []device.Job{first, {Attempt: 2, Format: document.TSPL, Units: 1, Copies: 1}} {
						_, err := x.Device.Ready(x.T.Context(), j)
						streamtest.Must(x.T, err)
						_, err = x.Device.Send(x.T.Context(), streamtest.Window(j, 0, 1, func(int) (device.Piece, error) { return streamtest.Piece(label), nil }))
						streamtest.Must(x.T, err)
					}
					paper := []string{x.Paper()}
					for _, page := range x.Pages() {
						paper = append(paper, page.Speed)
					}
					if got, want := strings.Join(paper, " "), "<a> <a> 3 2.5"; got != want {
						x.T.Errorf("got labels and speeds %s, want %s", got, want)
					}
				})
			})
		}
	}
}

// serveEPL imitates an EPL printer. It answers ^ee at once. It answers UQ with report after the channel printed is closed, or never if
// report is empty.
func serveEPL(conn net.Conn, printed <-chan struct{}, report string) {
	defer conn.Close()
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		switch {
		case lines.Text() == "^ee":
			go io.WriteString(conn, "00\r\n")
		case lines.Text() == "UQ" && report != "":
			go func() {
				<-printed
				io.WriteString(conn, report)
			}()
		}
	}
}

// The batch is from an earlier leader, so the driver knows nothing about it. EPL has no code for "printing".
func TestOwnSpeedOfAPrintingEPLPrinter(t *testing.T) {
	const batch = 5 * time.Minute
	for name, c := range map[string]struct {
		report, restores string
		wait             time.Duration
	}{
		"late report":       {"I8,0,001 rN JF WN\r\nS4 D12 R008,000 ZT UN\r\n", "\nS4\n", batch},
		"unreadable report": {"Speed: 4\r\n", "\nS2\n", batch},
		"no report":         {"", "\nS2\n", transport.LingerLimit},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				printed, began := make(chan struct{}), time.Now()
				time.AfterFunc(batch, func() { close(printed) })
				d := streamtest.NewFromQuery("labels", func(context.Context) (stream.Conn, error) {
					here, there := net.Pipe()
					go serveEPL(there, printed, c.report)
					return here, nil
				}, "speaks=epl")
				defer d.Printer.Abort()
				d.Printer.Socket = true
				ready := func(j device.Job) {
					_, err := d.Ready(t.Context(), j)
					for errors.As(err, new(device.Underway)) {
						_, err = d.Ready(t.Context(), j)
					}
					streamtest.Must(t, err)
				}
				ready(device.Job{Attempt: 1, Format: document.EPL, Units: 1, Copies: 1, Options: map[string]string{ticket.Speed: "7620"}})
				waited := time.Since(began).Truncate(time.Minute)
				ready(device.Job{Attempt: 2, Format: document.EPL, Units: 1, Copies: 1})
				if waited != c.wait || d.Printer.Restore != c.restores {
					t.Errorf("waited %v and restores with %q, want %v and %q", waited, d.Printer.Restore, c.wait, c.restores)
				}
				<-printed
			})
		})
	}
}

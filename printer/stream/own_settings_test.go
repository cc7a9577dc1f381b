package stream_test

import (
	"context"
	"strings"
	"testing"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/document"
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

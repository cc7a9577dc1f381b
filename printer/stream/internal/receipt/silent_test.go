package receipt_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"

	"printq/printer/device"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
)

func TestSilenceNamesSecurePrintingFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := NewFromQuery("socket://till", func(context.Context) (stream.Conn, error) {
			here, there := net.Pipe()
			go io.Copy(io.Discard, there)
			t.Cleanup(func() { there.Close() })
			return PipeConn{Conn: here}, nil
		}, "status=escpos")
		defer d.Printer.Abort()
		d.Printer.Socket = true
		_, err := d.Open(t.Context(), device.Opening{})
		if before, _, found := strings.Cut(fmt.Sprint(err), "remove status=escpos"); !found || !strings.Contains(before, "Secure Printing") {
			t.Errorf("got %v", err)
		}
	})
}

package streamtest

import (
	"context"
	"net"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/stream"
)

// A LabelRig is a device with an emulated label printer, in virtual time.
type LabelRig struct {
	*emulator.JetDirect
	T         *testing.T
	Device    *Device
	CalledOff chan struct{}
	Motions   atomic.Int64
}

type labelPort struct {
	conns  chan net.Conn
	closed context.Context
	close  func()
}

func (p labelPort) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.closed.Done():
		return nil, net.ErrClosed
	}
}

func (p labelPort) Close() error { p.close(); return nil }

func (p labelPort) Addr() net.Addr { return nil }

func WithLabelRig(t *testing.T, query string, test func(x *LabelRig)) {
	model := emulator.ZebraZT410
	if strings.Contains(query, "tspl") {
		model = emulator.TSCTE210
	}
	WithEmulator(t, model, query, test)
}

// WithEmulator runs a test in virtual time, with an emulated printer and a device whose URI has the options in query.
func WithEmulator(t *testing.T, model emulator.Options, query string, test func(x *LabelRig)) {
	synctest.Test(t, func(t *testing.T) {
		model.PageTime = 300 * time.Millisecond
		x, port := &LabelRig{JetDirect: emulator.NewJetDirect(model), T: t, CalledOff: make(chan struct{})}, labelPort{conns: make(chan net.Conn, 8)}
		port.closed, port.close = context.WithCancel(t.Context())
		go x.Serve(&port)
		defer x.Close()
		x.Device = NewFromQuery("labels", func(context.Context) (stream.Conn, error) {
			here, there := net.Pipe()
			port.conns <- there
			return here, nil
		}, query)
		defer x.Device.Printer.Abort()
		test(x)
	})
}

// Print sends a job with one window for each unit. It times out after a minute.
func (x *LabelRig) Print(format string, units ...string) (sent device.Sent, err error) {
	ctx, cancel := context.WithTimeout(device.CountMotion(x.T.Context(), &x.Motions), time.Minute)
	defer cancel()
	job := device.Job{Attempt: 1, Format: format, Units: len(units), Copies: 1}
	_, err = x.Device.Ready(ctx, job)
	for n := 0; n < len(units) && err == nil; n++ {
		w := Window(job, n, n+1, func(int) (device.Piece, error) { return Piece(units[n]), nil })
		w.Stop, w.Discard = x.CalledOff, x.CalledOff
		sent, err = x.Device.Send(ctx, w)
	}
	return sent, err
}

// Paper waits until the printer has finished. It returns the markers, such as <a>, on the printed labels, with a space between labels.
func (x *LabelRig) Paper() string {
	time.Sleep(5 * time.Minute)
	var labels []string
	for _, p := range x.Pages() {
		data := string(p.Data)
		labels = append(labels, strings.Join(regexp.MustCompile(`<\w>`).FindAllString(data[max(0, strings.LastIndex(data, "\nCLS")):], -1), ""))
	}
	return strings.Join(labels, " ")
}

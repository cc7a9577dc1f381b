package socket

import (
	"context"
	"net"
	"testing"
	"testing/synctest"

	"printq/integration/emulator"
	"printq/printer/stream"
)

// pipes is a listener whose connections work in virtual time.
type pipes struct {
	conns chan net.Conn
	ctx   context.Context
	stop  func()
}

func (p pipes) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.ctx.Done():
		return nil, net.ErrClosed
	}
}

func (p pipes) Close() error {
	p.stop()
	return nil
}

func (pipes) Addr() net.Addr { return nil }

func (p pipes) dial(ctx context.Context) (stream.Conn, error) {
	here, there := net.Pipe()
	select {
	case p.conns <- there:
		return here, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// inVirtualTime runs a subtest with a printer whose device is open.
func inVirtualTime(t *testing.T, name string, model emulator.Options, o stream.Options, test func(*testing.T, *jet)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			p := pipes{conns: make(chan net.Conn)}
			p.ctx, p.stop = context.WithCancel(t.Context())
			j := &jet{
				JetDirect: emulator.NewJetDirect(model), t: t, device: stream.New("socket://printer", p.dial, o), dial: p.dial,
				text: func(int) string { return "page\f" }, wait: make(chan string, 100),
			}
			go j.Serve(&p)
			defer j.Close()
			defer j.device.Release()
			j.open()
			test(t, j)
		})
	})
}

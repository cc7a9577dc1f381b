package stream

import (
	"context"
	"net"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/internal/risk"
)

// A tappedListener also passes its connections to the test.
type tappedListener struct {
	net.Listener
	conns chan *net.TCPConn
}

func (l tappedListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err == nil {
		l.conns <- c.(*net.TCPConn)
	}
	return c, err
}

// A printer says nothing when its power fails. If its job stops meanwhile, only the fate of the last bytes shows the loss.
func TestStopAfterSilentPowerCut(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]func(*net.TCPConn) error{
		"none": nil,
		"still off": func(c *net.TCPConn) error {
			dropAll := unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET}}
			return control(c, func(fd int) error {
				return unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &dropAll)
			})
		},
		"on again": func(c *net.TCPConn) error { // in repair mode, a socket closes without a packet
			defer c.Close()
			return control(c, func(fd int) error { return unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_REPAIR, 1) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			port, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			l := tappedListener{port, make(chan *net.TCPConn, 8)}
			p := emulator.NewJetDirect(emulator.Options{NoPageCount: true, NoStatus: true})
			go p.Serve(l)
			defer p.Close()
			d := New("printer", func(context.Context) (Conn, error) { return net.Dial("tcp", l.Addr().String()) }, Options{PJL: On, Probe: time.Minute})
			if _, err := d.Open(t.Context(), device.Opening{}); err != nil {
				t.Fatal(err)
			}
			<-l.conns
			job := textJob(4)
			if b, _ := buffersOf(sendFirst(t, d, job)); b.window == 0 {
				t.Skip("this system does not tell the printer's TCP window")
			}
			want := risk.None
			if fault != nil {
				if want, err = risk.Dropped, fault(<-l.conns); err != nil {
					t.Skip("the fault needs more privileges:", err)
				}
			}
			if _ = d.Release(); d.hangUp.Of(job.Attempt) != want {
				t.Errorf("%+v, want the level %d", d.hangUp, want)
			}
		})
	}
}

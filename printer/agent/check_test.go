package agent

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"printq/printer/check"
	"printq/printer/device"
)

// A talkingPrinter is a fakePrinter that a check can dial.
type talkingPrinter struct {
	fakePrinter
	port net.Listener
}

func (p *talkingPrinter) Dial(context.Context) (io.ReadWriteCloser, error) {
	return net.Dial("tcp", p.port.Addr().String())
}
func (p *talkingPrinter) Languages() []string                  { return []string{"zpl"} }
func (p *talkingPrinter) Uptime(context.Context) time.Duration { return time.Hour }
func (p *talkingPrinter) QLStatus(context.Context) []byte      { return []byte("\x80 B") }

// A toServer sends requests to a test server, whatever their URL says.
type toServer struct{ *httptest.Server }

func (s toServer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.URL.Scheme, r.URL.Host = "https", s.Listener.Addr().String()
	return s.Client().Transport.RoundTrip(r)
}

// A lender is the head of a printer at a site, opened with the token of index 1.
type lender struct {
	*Device
	t       *testing.T
	printer *talkingPrinter
	line    *httptest.Server
	state   device.State
}

func newLender(t *testing.T) *lender {
	const uri = "socket://printer.invalid"
	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := &lender{t: t, printer: &talkingPrinter{port: port}}
	s, err := NewServer("id", Options{Dir: t.TempDir(), Printer: l.printer, URI: uri, Open: func(string) (device.Stream, error) { return l.printer, nil }})
	if err != nil {
		t.Fatal(err)
	}
	l.line = httptest.NewUnstartedServer(s)
	l.line.EnableHTTP2 = true
	l.line.StartTLS()
	t.Cleanup(func() { l.line.Close(); s.Close(); port.Close() })
	l.Device = AtSite(Site{Name: "shop", Agent: toServer{l.line}, URI: uri, Describe: func([]string, string) device.State { return device.State{} }})
	if l.state, err = l.Open(t.Context(), opening(1)); err != nil {
		t.Fatal(err)
	}
	return l
}

func (l *lender) check(run func(check.Printer)) {
	l.t.Helper()
	if err := l.Check(l.t.Context(), opening(1).Token, l.state.Epoch, func(p check.Printer) error { run(p); return nil }); err != nil {
		l.t.Fatal(err)
	}
}

// dial returns both ends of a connection.
func (l *lender) dial(p check.Printer) (here io.ReadWriteCloser, there net.Conn) {
	l.t.Helper()
	here, err := p.Dial(l.t.Context())
	if err == nil {
		there, err = l.printer.port.Accept()
	}
	if err != nil {
		l.t.Fatal(err)
	}
	there.SetDeadline(time.Now().Add(time.Minute))
	l.t.Cleanup(func() { there.Close() })
	return here, there
}

// printsNext checks that the mark is as before the check, and that a later claim prints.
func (l *lender) printsNext() {
	l.t.Helper()
	state, err := l.Open(l.t.Context(), opening(2))
	if err == nil {
		err = l.Print(l.t.Context(), page(state, 2, 9, 1, "next"))
	}
	if err != nil || state.Mark != l.state.Mark || !slices.Equal(l.printer.out(), []string{"next"}) {
		l.t.Errorf("the mark is %+v, and the paper %q: %v", state.Mark, l.printer.out(), err)
	}
}

func TestCheckHasThePrinterAlone(t *testing.T) {
	l := newLender(t)
	l.check(func(p check.Printer) {
		if err := p.Ping(t.Context()); err != nil || !slices.Equal(p.Speaks, []string{"zpl"}) || p.Uptime(t.Context()) != time.Hour {
			t.Errorf("got %v, %v", p.Speaks, err)
		}
		if got := p.QLStatus(t.Context()); string(got) != "\x80 B" {
			t.Errorf("the status is %q", got)
		}
		if err := l.Print(t.Context(), page(l.state, 1, 5, 1, "between")); err == nil {
			t.Error("a page has printed during the check")
		}
		if _, err := l.Poll(t.Context()); !errors.Is(err, device.ErrUsed) {
			t.Errorf("a poll: %v", err)
		}
		if err := l.Check(t.Context(), opening(1).Token, l.state.Epoch, nil); err == nil || !strings.Contains(err.Error(), "busy") {
			t.Errorf("a second check: %v", err)
		}
		here, there := l.dial(p)
		there.Write([]byte("!"))
		if _, err := io.ReadFull(here, make([]byte, 1)); err != nil {
			t.Error(err)
		}
		io.WriteString(here, "sheet")
		here.Close()
		if got, err := io.ReadAll(there); string(got) != "sheet" || err != nil {
			t.Errorf("the printer got %q, %v", got, err)
		}
		for range maxUses {
			l.dial(p)
		}
		if _, err := p.Dial(t.Context()); err == nil || !strings.Contains(err.Error(), "at most") {
			t.Errorf("one connection too many: %v", err)
		}
	})
	l.printsNext()
}

func TestCheckNeedsTheClaim(t *testing.T) {
	l := newLender(t)
	l.printsNext()
	for index, epoch := range map[uint64]string{1: l.state.Epoch, 2: "other", 3: l.state.Epoch} {
		if err := l.Check(t.Context(), opening(index).Token, epoch, func(check.Printer) error { return nil }); err == nil {
			t.Errorf("token %d and epoch %s have got the printer", index, epoch)
		}
	}
}

func TestCheckIsCutOff(t *testing.T) {
	for name, cut := range map[string]func(*lender){
		"by a later token": func(l *lender) { l.Open(l.t.Context(), opening(2)) },
		"with the line":    func(l *lender) { l.line.CloseClientConnections() },
	} {
		t.Run(name, func(t *testing.T) {
			l := newLender(t)
			l.check(func(p check.Printer) {
				_, there := l.dial(p)
				cut(l)
				if _, err := io.ReadAll(there); errors.Is(err, os.ErrDeadlineExceeded) || err == nil || !errors.As(err, new(syscall.Errno)) {
					t.Errorf("the printer's connection was not reset: %v", err)
				}
				if p.Ping(t.Context()) == nil {
					t.Error("the check does not notice")
				}
			})
			l.printsNext()
		})
	}
}

package raw_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"

	"printq/http/intake"
	"printq/http/nodetest"
	"printq/http/raw"
	"printq/http/tcpserver/tcpservertest"
	"printq/node"
	"printq/queue/queuepb"
)

func newServer(t *testing.T, n *tcpservertest.Node, printer string) *raw.Server {
	t.Helper()
	s, err := raw.New(raw.Options{Node: n, Access: nodetest.Open(n), Printer: printer, DrainTimeout: time.Nanosecond, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestRefusalsAreCounted(t *testing.T) {
	for _, c := range []struct {
		name, printer, sent string
		err                 error
		cause               string // empty: nothing was refused
	}{
		{name: "a job", printer: "labels", sent: "^XA^XZ"},
		{name: "a probe", printer: "lables"},
		{name: "a question", printer: "labels", sent: "~HS", err: node.ErrNoQuorum},
		{name: "a browser", printer: "labels", sent: "GET / HTTP/1.1\r\n\r\n"},
		{name: "no quorum", printer: "labels", sent: "^XA^XZ", err: node.ErrNoQuorum, cause: "no quorum"},
		{name: "no printer", printer: "lables", sent: "^XA^XZ", cause: "lables"},
		{name: "PROXY version 1", printer: "labels", sent: "PROXY TCP4 10.0.0.7 10.0.0.5 40000 9100\r\n^XA^XZ", cause: "--proxy"},
		{name: "PROXY version 2", printer: "labels", sent: "\r\n\r\n\x00\r\nQUIT\n\x20\x00\x00\x00^XA^XZ", cause: "--proxy"},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := tcpservertest.New("labels")
			n.Fail("Propose", c.err)
			s := newServer(t, n, c.printer)
			addr, _ := tcpservertest.Serve(t, s.Serve)
			_, _ = print(t, addr, []byte(c.sent))
			switch r := s.Refusals(); {
			case c.cause == "" && r.Count != 0:
				t.Errorf("counted %+v", r)
			case c.cause != "" && (r.Count != 1 || r.Host != "127.0.0.1" || !strings.Contains(r.Cause.Error(), c.cause) || n.Count() != 0):
				t.Errorf("%+v and %d jobs, want one refusal with %q", r, n.Count(), c.cause)
			}
		})
	}
}

// When the port closes, an idle client is sent away. A job that has arrived is still committed, since its client will not repeat it.
func TestClosedPortKeepsJobs(t *testing.T) {
	t.Parallel()
	n := tcpservertest.New("labels")
	proposed, commit := make(chan bool), make(chan bool)
	n.OnPropose = func(ctx context.Context, _ *queuepb.Command, do func() (node.Answer, error)) (node.Answer, error) {
		proposed <- true
		if <-commit; ctx.Err() != nil {
			return node.Answer{}, ctx.Err()
		}
		return do()
	}
	l, wait := tcpservertest.ServeListener(t, newServer(t, n, "labels").Serve)
	idle, busy := dial(t, l.Addr().String()), dial(t, l.Addr().String())
	io.WriteString(busy, "x")
	busy.CloseWrite()
	<-proposed
	l.Close()
	if _, err := idle.Read(make([]byte, 1)); !isReset(err) {
		t.Errorf("the idle client: %v", err)
	}
	close(commit)
	if _, err := busy.Read(make([]byte, 1)); !errors.Is(err, io.EOF) || n.Count() != 1 {
		t.Errorf("the busy client: %v, %d jobs", err, n.Count())
	}
	wait()
}

func TestCancelWhileWaitingForSpace(t *testing.T) {
	for name, c := range map[string]struct {
		printer, user string
		jobs          int
	}{
		"all senders": {"labels", "", 0}, "this sender": {"labels", "127.0.0.1", 0},
		"another sender": {"labels", "127.0.0.2", 1}, "another printer": {"bands", "", 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, full := tcpservertest.New("labels", "bands"), true
			cancel := func(printer, user string) {
				n.Commit(&queuepb.Command{Body: &queuepb.Command_CancelUnstored{CancelUnstored: &queuepb.CancelUnstored{Printer: printer, User: user}}})
			}
			cancel("labels", "") // before the job, so it does not count
			n.OnPropose = func(_ context.Context, _ *queuepb.Command, do func() (node.Answer, error)) (node.Answer, error) {
				if !full {
					return do()
				}
				full = false
				cancel(c.printer, c.user)
				cancel("labels", "127.0.0.3")
				return node.Answer{}, node.ErrDiskFull
			}
			addr, _ := tcpservertest.Serve(t, newServer(t, n, "labels").Serve)
			if _, err := print(t, addr, []byte("^XA^XZ")); n.Count() != c.jobs || (err == nil) != (c.jobs == 1) {
				t.Errorf("%d jobs, want %d; the sender saw %v", n.Count(), c.jobs, err)
			}
		})
	}
}

func TestWaitForSpaceCountsTowardsTheTTL(t *testing.T) {
	t.Parallel()
	for ttl, jobs := range map[time.Duration]int{time.Second: 0, time.Hour: 1} {
		n, full := tcpservertest.New("labels"), true
		n.Commit(&queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{
			Name: "labels", Settings: &queuepb.PrinterSettings{Ttl: int64(ttl)},
		}}})
		n.OnPropose = func(_ context.Context, cmd *queuepb.Command, do func() (node.Answer, error)) (node.Answer, error) {
			if full {
				full = false
				return node.Answer{}, node.ErrDiskFull
			}
			if left := time.Duration(cmd.GetSubmit().Ttl); left <= 0 || left > ttl-time.Second {
				t.Errorf("%v are left of %v", left, ttl)
			}
			return do()
		}
		addr, _ := tcpservertest.Serve(t, newServer(t, n, "labels").Serve)
		if _, err := print(t, addr, []byte("^XA^XZ")); n.Count() != jobs {
			t.Errorf("ttl %v: %d jobs; the sender saw %v", ttl, n.Count(), err)
		}
	}
}

type failures chan error

func (f failures) Track(_, _ string) func(error) { return func(err error) { f <- err } }

func TestFailureCoversLaterJobs(t *testing.T) {
	const label, receipt = "^XA^FDx^FS^XZ", "\x1b@x\n\x1dV\x00"
	for _, c := range []struct {
		end           raw.End
		printer, sent string
		want          bool
	}{
		{"", "labels", label + label, false},
		{"", "labels", label + "~HS" + label, true},
		{raw.EndAtLabel, "labels", label + label, true},
		{raw.EndAtLabel, "missing", label + label, true},
		{raw.EndAtCut, "labels", receipt + receipt, true},
	} {
		n, failed := tcpservertest.New("labels"), make(failures, 1)
		n.Fail("Propose", node.ErrUnknown)
		addr, _ := serve(t, n, func(o *raw.Options) { o.End, o.Printer, o.Tracker = c.end, c.printer, failed })
		_, _ = print(t, addr, []byte(c.sent))
		if errors.Is(<-failed, intake.ErrLaterJobs) != c.want {
			t.Errorf("end=%s, %q for %s: want %t", c.end, c.sent, c.printer, c.want)
		}
	}
}

package raw_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"syscall"
	"testing"
	"time"

	"printq/http/nodetest"
	"printq/http/raw"
	"printq/http/tcpserver/tcpservertest"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// serve runs a server for the printer "labels". The returned function stops it and waits for its end.
func serve(t *testing.T, n *tcpservertest.Node, change func(*raw.Options)) (addr string, stop func()) {
	t.Helper()
	o := raw.Options{Node: n, Access: nodetest.Open(n), Printer: "labels", DrainTimeout: time.Second, Logger: slog.New(slog.DiscardHandler)}
	if change != nil {
		change(&o)
	}
	s, err := raw.New(o)
	if err != nil {
		t.Fatal(err)
	}
	return tcpservertest.Serve(t, s.Serve)
}

func dial(t *testing.T, addr string) *net.TCPConn {
	t.Helper()
	c, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	if err := c.SetDeadline(time.Now().Add(20 * time.Second)); err != nil {
		t.Fatal(err)
	}
	return c.(*net.TCPConn)
}

// print sends a document, closes its side, and returns the answer. The error is nil if the server closes its side in
// good order.
func print(t *testing.T, addr string, document []byte) (back []byte, err error) {
	t.Helper()
	c := dial(t, addr)
	if _, err := c.Write(document); err != nil {
		return nil, err
	}
	if err := c.CloseWrite(); err != nil {
		return nil, err
	}
	return io.ReadAll(c)
}

func isReset(err error) bool {
	return errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) || errors.Is(err, syscall.ENOTCONN)
}

func TestJobs(t *testing.T) {
	large := bytes.Repeat([]byte("a line of text\r\n"), 60_000)
	const exit = "\x1b%-12345X"
	for _, c := range []struct {
		name     string
		document string
		// Of the job: empty where it is the same.
		left, title, format string
	}{
		{name: "text", document: "hello\f", format: "text/plain"},
		{name: "a label", document: "^XA^FDx^FS^XZ", format: "application/vnd.zebra-zpl"},
		{name: "large", document: string(large), format: "text/plain"},
		{
			name: "a PJL job", document: exit + "@PJL JOB NAME = \"Rechnung 7\"\r\n@PJL SET COPIES=1\r\n@PJL ENTER LANGUAGE=PCL\r\n\x1bE...",
			title: "Rechnung 7", format: "application/vnd.hp-pcl",
		},
		{
			name: "the other name", document: exit + "@PJL SET JOBNAME=\"wie \xfcblich\"\n@PJL ENTER LANGUAGE=POSTSCRIPT\n%!PS\n",
			title: "wie üblich", format: "application/postscript",
		},
		{
			name: "questions in front", document: exit + "@PJL ECHO 42\r\n" + exit + exit + "@PJL JOB NAME=x DISPLAY=\"y\"\r\n@PJL ENTER LANGUAGE=PDF\r\n%PDF-1.4\n",
			left: exit + "@PJL JOB NAME=x DISPLAY=\"y\"\r\n@PJL ENTER LANGUAGE=PDF\r\n%PDF-1.4\n", title: "x", format: "application/pdf",
		},
		{name: "an escape that is no exit", document: "\x1bE\x1b&l0O", format: "application/vnd.hp-pcl"},
		{name: "an at sign", document: "@PJ, she wrote", format: "text/plain"},
		{name: "what sets the printer up", document: exit + "@PJL RDYMSG DISPLAY=\"hello\"\r\n" + exit},
		{name: "a line without end", document: "@PJL " + strings.Repeat("x", 10_000)},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := tcpservertest.New("labels")
			addr, _ := serve(t, n, nil)
			if _, err := print(t, addr, []byte(c.document)); err != nil {
				t.Fatal(err)
			}
			// The server has ended its side: the job is there.
			if n.Count() != 1 {
				t.Fatalf("%d jobs", n.Count())
			}
			j, _ := n.Job(1)
			if c.left == "" {
				c.left = c.document
			}
			if c.title == "" {
				c.title = "raw from 127.0.0.1"
			}
			if got := string(n.Document(1)); got != c.left {
				t.Errorf("the document is %.200q, want %.200q", got, c.left)
			}
			if j.Name != c.title || j.User != "127.0.0.1" || j.Printer != "labels" || j.Copies != 1 || c.format != "" && j.Format != c.format {
				t.Errorf("the job is %q of %q to %q, %d times, %s", j.Name, j.User, j.Printer, j.Copies, j.Format)
			}
		})
	}
}

func TestNoJob(t *testing.T) {
	const exit = "\x1b%-12345X"
	for _, document := range []string{"", exit, exit + "@PJL\r\n@PJL INFO STATUS\r\n" + exit, exit + "@PJL JOB\r\n@PJL ECHO x\r\n@PJL EOJ\r\n" + exit, "@PJL ECHO end"} {
		n := tcpservertest.New("labels")
		addr, _ := serve(t, n, nil)
		if _, err := print(t, addr, []byte(document)); err != nil || n.Count() != 0 {
			t.Errorf("%q: %d jobs, %v", document, n.Count(), err)
		}
	}
}

// TestAnswers: a client asks questions and waits for the answers before it sends a document.
func TestAnswers(t *testing.T) {
	n := tcpservertest.New("labels")
	addr, _ := serve(t, n, nil)
	c := dial(t, addr)
	for _, turn := range []struct{ ask, answer string }{
		{"\x1b%-12345X@PJL ECHO 17:05 x\r\n", "@PJL ECHO 17:05 x\r\n\f"},
		{"@PJL INFO ID\r\n", "@PJL INFO ID\r\n\"printq\"\r\n\f"},
	} {
		if _, err := io.WriteString(c, turn.ask); err != nil {
			t.Fatal(err)
		}
		back := make([]byte, len(turn.answer))
		if _, err := io.ReadFull(c, back); err != nil || string(back) != turn.answer {
			t.Fatalf("%q is answered %q, %v", turn.ask, back, err)
		}
	}
	if _, err := io.WriteString(c, "@PJL INFO STATUS\n@PJL INQUIRE COPIES\n\x1b%-12345Xdata"); err != nil {
		t.Fatal(err)
	}
	c.CloseWrite()
	back, err := io.ReadAll(c)
	want := "@PJL INFO STATUS\r\nCODE=10001\r\nDISPLAY=\"READY\"\r\nONLINE=TRUE\r\n\f@PJL INQUIRE COPIES\r\n\"?\"\r\n\f"
	if err != nil || string(back) != want {
		t.Errorf("answered %q, %v", back, err)
	}
	if got := string(n.Document(1)); got != "\x1b%-12345Xdata" {
		t.Errorf("the document is %q", got)
	}
}

// TestRefused: if a job is refused, the connection does not end in good order.
func TestRefused(t *testing.T) {
	for _, c := range []struct {
		name   string
		err    error
		commit bool
		change func(*raw.Options)
	}{
		{name: "no quorum", err: node.ErrNoQuorum},
		{name: "full", err: node.ErrFull},
		{name: "outcome unknown", err: node.ErrUnknown, commit: true},
		{name: "no such printer", change: func(o *raw.Options) { o.Printer = "lables" }},
		{name: "too large", change: func(o *raw.Options) { o.MaxDocument = 10 }},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := tcpservertest.New("labels")
			if c.err != nil {
				n.OnPropose = func(_ context.Context, _ *queuepb.Command, commit func() (node.Answer, error)) (node.Answer, error) {
					if c.commit {
						_, _ = commit()
					}
					return node.Answer{}, fmt.Errorf("planted: %w", c.err)
				}
			}
			addr, _ := serve(t, n, c.change)
			if back, err := print(t, addr, []byte("twelve bytes")); !isReset(err) {
				t.Errorf("%q, %v", back, err)
			}
			if got := n.Count() == 1; got != c.commit {
				t.Errorf("%d jobs", n.Count())
			}
		})
	}
}

// A job waits for disk space. The port closes meanwhile, and the next job of the connection is not lost either.
func TestJobsWaitForSpace(t *testing.T) {
	t.Parallel()
	n := tcpservertest.New("labels")
	refusing, closed := make(chan bool), make(chan bool)
	first := true
	n.OnPropose = func(_ context.Context, _ *queuepb.Command, commit func() (node.Answer, error)) (node.Answer, error) {
		if !first {
			return commit()
		}
		first = false
		close(refusing)
		<-closed
		return node.Answer{}, node.ErrDiskFull
	}
	s, err := raw.New(raw.Options{Node: n, Access: nodetest.Open(n), Printer: "labels", End: raw.EndAtLabel})
	if err != nil {
		t.Fatal(err)
	}
	l, wait := tcpservertest.ServeListener(t, s.Serve)
	c := dial(t, l.Addr().String())
	io.WriteString(c, "^XA^FD1^FS^XZ")
	<-refusing
	io.WriteString(c, "^XA^FD2^FS^XZ")
	c.Close()
	l.Close()
	close(closed)
	if wait(); n.Count() != 2 {
		t.Errorf("%d of 2 jobs were accepted", n.Count())
	}
}

// TestEndAfterCommit: the server does not close its side before the job is committed.
func TestEndAfterCommit(t *testing.T) {
	n := tcpservertest.New("labels")
	proposed, commit := make(chan bool), make(chan bool)
	n.OnPropose = func(_ context.Context, _ *queuepb.Command, do func() (node.Answer, error)) (node.Answer, error) {
		proposed <- true
		<-commit
		return do()
	}
	addr, _ := serve(t, n, nil)
	c := dial(t, addr)
	io.WriteString(c, "x")
	c.CloseWrite()
	<-proposed
	c.SetReadDeadline(time.Now().Add(50 * time.Millisecond))
	var timeout net.Error
	if _, err := c.Read(make([]byte, 1)); !errors.As(err, &timeout) || !timeout.Timeout() {
		t.Errorf("before the commit: %v", err)
	}
	close(commit)
	c.SetReadDeadline(time.Now().Add(20 * time.Second))
	if _, err := c.Read(make([]byte, 1)); err != io.EOF {
		t.Errorf("after the commit: %v", err)
	}
}

// TestCut: a connection that breaks or stalls makes no job, whatever the size of the document.
func TestCut(t *testing.T) {
	for _, size := range []int{3, 100, queue.MaxInline - 1, queue.MaxInline, queue.MaxInline + 1, 3 * queue.MaxInline} {
		for _, how := range []string{"reset", "idle"} {
			t.Run(fmt.Sprint(how, size), func(t *testing.T) {
				n := tcpservertest.New("labels")
				addr, stop := serve(t, n, func(o *raw.Options) {
					if how == "idle" {
						o.IdleTimeout = 50 * time.Millisecond
					}
				})
				if err := cut(addr, size, how == "idle"); how == "idle" && !isReset(err) || how == "reset" && err != nil {
					t.Errorf("the client sees %v", err)
				}
				stop()
				if n.Count() != 0 {
					t.Errorf("%d jobs of %d bytes", n.Count(), len(n.Document(1)))
				}
			})
		}
	}
}

// cut sends part of a document and resets the connection. With idle, it first waits for the server to give up.
// It returns the first error, because the server's reset can arrive during the dial, the write or the read.
func cut(addr string, size int, idle bool) error {
	c, err := net.Dial("tcp", addr)
	if err != nil {
		return err
	}
	defer c.Close()
	c.(*net.TCPConn).SetLinger(0)
	c.SetDeadline(time.Now().Add(20 * time.Second))
	if _, err = c.Write(bytes.Repeat([]byte("x"), size)); err == nil && idle {
		_, err = io.ReadAll(c)
	}
	return err
}

// TestStop: a stopping server lets a document in progress finish and resets idle connections.
func TestStop(t *testing.T) {
	n := tcpservertest.New("labels")
	addr, stop := serve(t, n, func(o *raw.Options) { o.DrainTimeout = 20 * time.Second })
	begun, idle := dial(t, addr), dial(t, addr)
	// The answer says that the document has begun.
	io.WriteString(begun, "@PJL ECHO\n")
	if _, err := io.ReadFull(begun, make([]byte, 5)); err != nil {
		t.Fatal(err)
	}
	stopped := make(chan bool)
	go func() { stop(); close(stopped) }()
	if _, err := io.ReadAll(idle); !isReset(err) {
		t.Errorf("the idle one sees %v", err)
	}
	io.WriteString(begun, "document")
	begun.CloseWrite()
	if _, err := io.ReadAll(begun); err != nil {
		t.Errorf("the one that had begun sees %v", err)
	}
	<-stopped
	if n.Count() != 1 {
		t.Errorf("%d jobs", n.Count())
	}
}

// TestStopCuts: a document that does not finish within DrainTimeout makes no job.
func TestStopCuts(t *testing.T) {
	n := tcpservertest.New("labels")
	addr, stop := serve(t, n, func(o *raw.Options) { o.DrainTimeout = 50 * time.Millisecond })
	c := dial(t, addr)
	io.WriteString(c, "@PJL ECHO\n")
	if _, err := io.ReadFull(c, make([]byte, 5)); err != nil {
		t.Fatal(err)
	}
	io.WriteString(c, "half a docu")
	stop()
	if _, err := io.ReadAll(c); !isReset(err) || n.Count() != 0 {
		t.Errorf("%d jobs, %v", n.Count(), err)
	}
}

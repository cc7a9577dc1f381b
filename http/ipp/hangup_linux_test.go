package ipp_test

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"log/slog"
	"net"
	nethttp "net/http"
	"strings"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/ipp"
	"printq/http/nodetest"
	"printq/http/wire"
	"printq/node"
)

// A pausedNode finds a printer only after its client has left. It also counts alarms.
type pausedNode struct {
	*nodetest.Node
	left   chan struct{}
	alarms int
}

func (n *pausedNode) Printer(name string) (*node.PrinterStatus, error) {
	<-n.left
	return n.Node.Printer(name)
}

func (*pausedNode) ResultIgnored(string) {}

func (*pausedNode) Waiting(_, _ string, _ time.Time) func() { return func() {} }

func (n *pausedNode) Track(_, _ string) func(error) { return func(error) { n.alarms++ } }

// A client announces a document with "Expect: 100-continue", and never reads the result.
func TestWriteAndClose(t *testing.T) {
	const small, large = 20_000, 200_000
	for name, c := range map[string]struct {
		size, missing         int
		reset, awaitsContinue bool
		compression           string
		jobs, alarms          int
	}{
		"large":           {size: large, jobs: 1},
		"awaits continue": {size: small, awaitsContinue: true, jobs: 1},
		"reset":           {size: small, reset: true, jobs: 1},
		"cut off":         {size: small, missing: 1, reset: true, alarms: 1},
		"canceled":        {size: small, missing: 1},
		"refused unread":  {size: large, compression: "unknown", alarms: 1},
	} {
		t.Run(name, func(t *testing.T) {
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			n, served := &pausedNode{Node: nodetest.New("office"), left: make(chan struct{})}, make(chan struct{})
			h, err := ipp.New(ipp.Options{Node: n, Access: nodetest.Open(n.Node), Tracker: n, Logger: slog.New(slog.DiscardHandler)})
			must(err)
			l, err := net.Listen("tcp", "127.0.0.1:0")
			must(err)
			server := &nethttp.Server{ConnContext: wire.WithConn, Handler: nethttp.HandlerFunc(func(w nethttp.ResponseWriter, r *nethttp.Request) {
				defer close(served)
				h.ServeIPP(w, r, wire.Client{Hangup: wire.From(r.Context()).Hangup})
			})}
			defer server.Close()
			go func() { _ = server.Serve(&wire.Listener{Listener: l, Limiter: wire.NewLimiter(0)}) }()

			m := goipp.NewRequest(goipp.MakeVersion(2, 0), goipp.OpPrintJob, 1)
			m.Operation = goipp.Attributes{
				goipp.MakeAttr("attributes-charset", goipp.TagCharset, goipp.String("utf-8")),
				goipp.MakeAttr("attributes-natural-language", goipp.TagLanguage, goipp.String("en")),
				goipp.MakeAttr("printer-uri", goipp.TagURI, goipp.String("ipp://localhost/printers/office")),
				goipp.MakeAttr("compression", goipp.TagKeyword, goipp.String(cmp.Or(c.compression, "none"))),
			}
			attributes, err := m.EncodeBytes()
			must(err)
			head := fmt.Sprintf("POST / HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: %d\r\n\r\n%s", len(attributes)+c.size, attributes)
			client, err := net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr))
			must(err)
			defer client.Close()
			must(client.SetDeadline(time.Now().Add(time.Minute)))
			must(client.SetWriteBuffer(large))
			if c.awaitsContinue { // after the attributes, as libcups does
				close(n.left)
				_, err = io.WriteString(client, head)
				must(err)
				line, err := bufio.NewReader(client).ReadString('\n')
				if head = ""; !strings.Contains(line, "100 Continue") {
					t.Fatalf("got %q, %v", line, err)
				}
			}
			_, err = io.WriteString(client, head+strings.Repeat("x", c.size-c.missing))
			must(err)
			if c.reset {
				must(client.SetLinger(0))
			}
			if must(client.Close()); !c.awaitsContinue {
				close(n.left)
			}
			<-served
			if jobs, _ := n.Jobs(node.JobFilter{Limit: 2}); len(jobs) != c.jobs || n.alarms != c.alarms {
				t.Errorf("%d jobs and %d alarms, want %d and %d", len(jobs), n.alarms, c.jobs, c.alarms)
			}
		})
	}
}

package raw_test

import (
	"context"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/nodetest"
	"printq/http/raw"
	"printq/http/tcpserver/tcpservertest"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

const (
	label   = "^XA^FDa^FS^XZ\r\n"
	receipt = "\x1b@Tea\n\x1dVA\x03"
	pulse   = "\x1bp\x00\x19\xfa"
)

// A pipeListener accepts one connection in memory, so that a test can use virtual time.
type pipeListener struct {
	conns chan net.Conn
	once  sync.Once
}

type loopbackConn struct{ net.Conn }

func (loopbackConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }

func (l *pipeListener) Accept() (net.Conn, error) {
	if c, ok := <-l.conns; ok {
		return loopbackConn{c}, nil
	}
	return nil, net.ErrClosed
}

func (l *pipeListener) Close() error   { l.once.Do(func() { close(l.conns) }); return nil }
func (l *pipeListener) Addr() net.Addr { return loopbackConn{}.RemoteAddr() }

// A sender keeps its connection to a port without options.
type sender struct {
	*testing.T
	conn   net.Conn
	node   *tcpservertest.Node
	server *raw.Server
}

func withSender(t *testing.T, test func(s sender)) {
	synctest.Test(t, func(t *testing.T) {
		n := tcpservertest.New("labels")
		server, err := raw.New(raw.Options{Node: n, Access: nodetest.Open(n), Printer: "labels", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		near, far := net.Pipe()
		l := &pipeListener{conns: make(chan net.Conn, 1)}
		l.conns <- far
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = server.Serve(ctx, l) })
		running.Go(func() { _, _ = io.Copy(io.Discard, near) })
		defer running.Wait()
		defer cancel()
		defer near.Close()
		test(sender{t, near, n, server})
	})
}

// send writes data, and is then silent.
func (s sender) send(data string, silence time.Duration) {
	s.Helper()
	if _, err := io.WriteString(s.conn, data); err != nil {
		s.Fatalf("send %q: %v", data, err)
	}
	time.Sleep(silence)
	synctest.Wait()
}

func (s sender) wantDocuments(want ...string) {
	s.Helper()
	var got []string
	for id := range s.node.Count() {
		got = append(got, string(s.node.Document(uint64(id+1))))
	}
	if !slices.Equal(got, want) {
		s.Errorf("the documents are %q, want %q", got, want)
	}
}

// wantJob checks which job a document is part of, and whether it keeps the device free for more.
func (s sender) wantJob(id, partOf uint64, more bool) {
	s.Helper()
	j, err := s.node.Job(id)
	if err != nil {
		s.Fatal(err)
	}
	if j.PartOf != partOf || j.More != more {
		s.Errorf("job %d is part of %d with more=%v, want %d and %v", id, j.PartOf, j.More, partOf, more)
	}
}

// escpos-php and python-escpos send ESC @ only when they connect.
func TestConnectionKeepsItsLanguage(t *testing.T) {
	const sale = "Sale" + pulse + "Thanks\n\x1dVA\x03"
	for name, c := range map[string]struct{ first, later, format string }{
		"till":       {"\x1b@" + sale, sale, document.ESCPOS},
		"labels":     {label, "Label 2\r\n" + label, document.ZPL},
		"plain text": {sale, sale, ""},
	} {
		t.Run(name, func(t *testing.T) {
			withSender(t, func(s sender) {
				s.send(c.first, time.Minute)
				s.send(c.later, time.Minute)
				s.wantDocuments(c.first, c.later)
				j, _ := s.node.Job(2)
				if isRaw := queue.OptionValue(j.Options, "raw") == "true"; isRaw != (c.format != "") || isRaw && j.Format != c.format {
					t.Errorf("the later job is %s with %v", j.Format, j.Options)
				}
			})
		})
	}
}

func TestLaterLabelInLinesIsNoText(t *testing.T) {
	withSender(t, func(s sender) {
		s.send("N\nA50,50,0,3,1,1,N,\"a\"\nP1\n", time.Minute)
		s.send("P1\n", time.Minute)
		if j, err := s.node.Job(2); err != nil || j.Format != document.EPL {
			t.Errorf("the later job is %v, %v", j, err)
		}
	})
}

func TestSilenceEndsADocument(t *testing.T) {
	const (
		download = "~DGR:A.GRF,2,1,FF"
		setUp    = "^XA^MMT^XZ"
		feed     = "\x1bd\x03\n"
		epl      = "N\nA50,50,0,3,1,1,N,\"Size\"\nP1\n"
		tspl     = "SIZE 4,6\r\nCLS\r\nTEXT 9,9,\"3\",0,1,1,\"a\"\r\nPRINT 1,1\r\n"
		cpcl     = "! 0 200 200 210 1\r\nTEXT 4 0 30 40 a\r\nFORM\r\nPRINT\r\n"
		quoting  = "Order 12 from the web shop, with a note\n" + label
	)
	bitmap := func(dots string) string {
		return "CLS\r\nBITMAP 0,0,100,90,0," + strings.Repeat(dots, 4500) + "\r\nPRINT 1\r\n"
	}
	for name, c := range map[string]struct{ sent, want []string }{
		"EPL":                         {[]string{epl + epl, epl, "P2\n"}, []string{epl + epl, epl, "P2\n"}},
		"TSPL":                        {[]string{tspl, tspl}, []string{tspl, tspl}},
		"CPCL":                        {[]string{cpcl, cpcl}, []string{cpcl, cpcl}},
		"bitmaps in TSPL":             {[]string{bitmap("\xff\xfe"), bitmap("\x1b\n")}, []string{bitmap("\xff\xfe"), bitmap("\x1b\n")}},
		"bitmap with commands":        {[]string{bitmap("\x1b\n")}, []string{bitmap("\x1b\n")}},
		"pause in EPL":                {[]string{epl + epl[:9], epl[9 : len(epl)-1], "\n"}, []string{epl, epl}},
		"a text with a print command": {[]string{"Seats\nP1\n"}, nil},
		"labels":                      {[]string{label + label, label}, []string{label + label, label}},
		"receipts":                    {[]string{receipt, "Tea\n\x1dV\x00"}, []string{receipt, "Tea\n\x1dV\x00"}},
		"feed and pulse":              {[]string{receipt + feed + pulse}, []string{receipt + feed + pulse}},
		"late feed and pulse":         {[]string{receipt, feed, pulse}, []string{receipt, feed + pulse}},
		"heading after the cut":       {[]string{receipt + "\x1ba\x01Shop\n", receipt}, []string{receipt, "\x1ba\x01Shop\n" + receipt}},
		"pause in a label":            {[]string{"^XA^FD", "a^FS^XZ"}, []string{"^XA^FDa^FS^XZ"}},
		"pause in a second label":     {[]string{label + "^XA", "^FDb^FS^XZ"}, []string{label, "^XA^FDb^FS^XZ"}},
		"pause in a receipt":          {[]string{"\x1b@Tea\n", "\x1dV", "A\x03"}, []string{receipt}},
		"pause in an image":           {[]string{"^XA^GFB,6,6,1,^XZ", "abc^XZ"}, []string{"^XA^GFB,6,6,1,^XZabc^XZ"}},
		"download":                    {[]string{download, "FF\n", label}, []string{download + "FF\n" + label}},
		"settings":                    {[]string{setUp, label}, []string{setUp, label}},
		"questions":                   {[]string{"~HS", label, "~HS", label + "~HS"}, []string{label, label}},
		"a text with a label":         {[]string{"Note\n" + label, quoting}, nil},
		"a comment":                   {[]string{"# shipping\n" + label}, []string{"# shipping\n" + label}},
		"an order number":             {[]string{"#12\n" + label + "thanks"}, nil},
		"a text with a cut":           {[]string{"Note: \x1dV\x00" + pulse + " thanks\n"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			withSender(t, func(s sender) {
				for _, data := range c.sent {
					s.send(data, 10*time.Second)
				}
				s.wantDocuments(c.want...)
			})
		})
	}
}

func TestOpenConnectionStaysUsable(t *testing.T) {
	withSender(t, func(s sender) {
		time.Sleep(time.Hour)
		s.send("\x1bt\x00", time.Hour)
		s.send(receipt+"\x1ba\x00", 900*time.Millisecond)
		s.wantDocuments()
		time.Sleep(time.Hour)
		s.send(receipt, 1100*time.Millisecond)
		s.wantDocuments("\x1bt\x00"+receipt, "\x1ba\x00"+receipt)
	})
}

func TestBatchKeepsItsDevice(t *testing.T) {
	withSender(t, func(s sender) {
		s.send(label, 3*time.Second)
		s.send(label, 2*time.Second)
		s.wantJob(1, 0, true)
		s.wantJob(2, 1, false)
		for range 3 { // questions do not prolong the wait
			s.send("~HS", time.Second)
		}
		s.wantJob(1, 0, false)

		s.send(label, 2*time.Second)
		s.wantJob(3, 0, true)
		s.conn.Close()
		synctest.Wait()
		s.wantJob(3, 0, false)
	})
}

func TestLongBatchLetsOthersPrint(t *testing.T) {
	withSender(t, func(s sender) {
		for range queue.MaxParts + 2 {
			s.send(label, 2*time.Second)
		}
		s.wantJob(1, 0, false)
		s.wantJob(queue.MaxParts+2, 0, true)
	})
}

func TestLabelAfterCanceledBatch(t *testing.T) {
	withSender(t, func(s sender) {
		s.send(label, 2*time.Second)
		if _, err := s.node.Propose(s.Context(), &queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 1}}}, nil); err != nil {
			s.Fatal(err)
		}
		s.send(label, 2*time.Second)
		s.wantJob(2, 0, true)
	})
}

func TestSenderThatNeverPausesForLong(t *testing.T) {
	withSender(t, func(s sender) {
		for range 8 {
			s.send(label, 700*time.Millisecond)
		}
		s.wantDocuments(strings.Repeat(label, 8))
	})
}

func TestSenderIsCutOffAfterCompleteLabels(t *testing.T) {
	withSender(t, func(s sender) {
		s.send(label+label+"^XA^FDhalf", raw.BetweenJobs+time.Minute)
		s.wantDocuments(label + label)
		if r := s.server.Refusals(); r.Count != 1 || !strings.Contains(r.Cause.Error(), "before its last pause was accepted") {
			s.Errorf("the refusals are %+v", r)
		}
	})
}

func TestLaterLabelBringsItsStoredFormat(t *testing.T) {
	withSender(t, func(s sender) {
		s.send("^XA^DFR:A.ZPL^FN1^FS^XZ", time.Minute)
		s.send("^XA^XFR:A.ZPL^FN1^FDa^FS^XZ", time.Minute)
		if got := string(s.node.Document(2)); !strings.Contains(got, "^DFR:A.ZPL") {
			s.Errorf("the label is %q", got)
		}
	})
}

package raw

import (
	"bufio"
	"io"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/iotest"
	"time"

	"printq/http/nodetest"
	"printq/node"
	"printq/printer/codec/pjl"
	"printq/printer/codec/zpl"
	"printq/printer/document"
	"printq/queue"
)

// converse returns the complete jobs that a client sends, and the answers that it gets.
func converse(client io.Reader, end End, s status) (jobs []string, answers string) {
	var w strings.Builder
	n := &session{finder: nodetest.New(), r: bufio.NewReaderSize(client, maxLine), w: &w, end: end, known: s, status: func() status { return s }, idle: func(bool) {}}
	n.batch, n.mayRest = new(batch), func(bool) {}
	n.within = func(_ time.Duration, read func()) bool { read(); return false }
	for {
		body, _, err := n.nextJob()
		var job []byte
		if err == nil {
			job, err = io.ReadAll(body)
		}
		if err != nil {
			return jobs, w.String()
		}
		jobs = append(jobs, string(job))
		n.submitted(uint64(len(jobs)))
	}
}

const (
	label   = "^XA^FDa^FS^XZ\r\n"
	receipt = "\x1b@Tea\n\x1dVA\x03"
	pulse   = "\x1bp\x00\x19\xfa"
	// The data of these images looks like an end and a question.
	labelImage   = "^XA^GFB,6,6,1,^XZ~HS^XZ"
	receiptImage = "\x1dv0\x00\x06\x00\x01\x00\x1dV\x00\x10\x04\x01\x1dV\x00"
	// A logo as a BMP file of 9 bytes, and characters for the printer's memory.
	receiptLogo  = "\x1ba\x01\x1dD0C0AB01BM\x09\x00\x00\x00\x1dV\x00\x1dV\x00"
	receiptFont  = "\x1ba\x01\x1cg1\x00\x00\x60\x00\x00\x02\x00\x1bi\x1dV\x00"
	clearBuffers = "\x10\x14\x08\x01\x03\x14\x01\x06\x02\x08"
)

func TestSession(t *testing.T) {
	ready := status{formats: []string{document.ZPL, document.ESCPOS}}
	hs := hostStatus(ready, "")
	for _, c := range []struct {
		sent    string
		end     End
		reset   bool // the connection does not end in good order
		jobs    []string
		answers string
	}{
		{sent: "\r\n~HS\r\n~hs", answers: hs + hs},
		{sent: "! U1 getvar \"device.languages\"\r\n! U1 getvar \"x\"\r\n", answers: `"zpl""?"`},
		{sent: "\x1b@\x1b=\x01\x10\x04\x01\x1dr1\x1dIC", answers: "\x12\x00_printq\x00"},
		{sent: "~HS\r\n" + label + label + "~HS" + label + "~HS\n", jobs: []string{label + label, label}, answers: hs + hs + hs},
		{sent: receipt + pulse + "\x10\x04\x04", jobs: []string{receipt + pulse}, answers: "\x12"},
		{sent: "Tea\n\x10\x04\x01" + receipt, jobs: []string{"Tea\n\x10\x04\x01" + receipt}, answers: "\x12"},
		{sent: "Note: \x1dV\x00\x10\x04\x01" + pulse + "\n", jobs: []string{"Note: \x1dV\x00\x10\x04\x01" + pulse + "\n"}, answers: "\x12"},
		{sent: "~HIGH PRIORITY~", jobs: []string{"~HIGH PRIORITY~"}},
		{sent: "Send " + label + "~HS", end: EndAtLabel, jobs: []string{"Send " + label + "~HS"}},
		{sent: "%PDF-1.4\n" + receipt + "\x10\x04\x01", end: EndAtCut, jobs: []string{"%PDF-1.4\n" + receipt + "\x10\x04\x01"}},
		{sent: "\x10CT~~CD,~CC^~CT~" + label + labelImage + "^XA", end: EndAtLabel, reset: true, jobs: []string{"\x10CT~~CD,~CC^~CT~" + label, labelImage}},
		{sent: pulse + receipt + pulse + receiptImage + "Te", end: EndAtCut, reset: true, jobs: []string{pulse + receipt + pulse, receiptImage}},
		{sent: "\x1b@" + pulse, end: EndAtCut, reset: true, jobs: []string{"\x1b@" + pulse}},
		{sent: receipt + "\x1b@", end: EndAtCut, jobs: []string{receipt}},
		{sent: receiptLogo + receiptFont + receipt, end: EndAtCut, jobs: []string{receiptLogo, receiptFont, receipt}},
		{sent: clearBuffers + receipt + clearBuffers, end: EndAtCut, jobs: []string{receipt}, answers: "7%\x007%\x00"},
		{sent: label, reset: true},
		{sent: "~HS" + label, reset: true, jobs: []string{label}, answers: hs},
		{sent: "~HS" + label + "^XA", reset: true, answers: hs},
	} {
		client := io.Reader(strings.NewReader(c.sent))
		if c.reset {
			client = io.MultiReader(client, iotest.ErrReader(syscall.ECONNRESET))
		}
		if jobs, answers := converse(client, c.end, ready); !slices.Equal(jobs, c.jobs) || answers != c.answers {
			t.Errorf("%q: got jobs %q and answers %q, want %q and %q", c.sent, jobs, answers, c.jobs, c.answers)
		}
	}
}

func TestAnswersFollowDevices(t *testing.T) {
	p := &node.PrinterStatus{Printer: &queue.Printer{}, Pending: 2, Devices: []*queue.Device{{Reason: "media-empty"}}}
	_, answers := converse(strings.NewReader("~HS~HQES\x10\x04\x01\x10\x04\x04"), "", statusOf(p))
	r := zpl.NewReader(strings.NewReader(answers))
	for _, want := range []zpl.Status{{NoLabels: true, Paused: true, Formats: 2}, {NoLabels: true, ErrorsOnly: true}} {
		if got, err := r.Next(); got != want {
			t.Errorf("got %#v, %v; want %#v", got, err, want)
		}
	}
	if !strings.HasSuffix(answers, "\x1a\x72") {
		t.Errorf("%q does not end with offline and out of paper", answers)
	}
	if p.Devices = append(p.Devices, &queue.Device{}); statusOf(p).stopped {
		t.Error("a printer with a working device has stopped")
	}
	if p.Devices, p.Route.OnlyHolds = nil, true; statusOf(p).stopped {
		t.Error("a printer that only holds jobs for release has stopped")
	}
}

// FuzzSession checks that a document without questions is one job with the same bytes, and that cutting it changes no byte.
func FuzzSession(f *testing.F) {
	for _, s := range []string{label + labelImage + "~HQES", receipt + pulse + receiptImage, "! U1 getvar \"a", "\x1cq\x01\x01\x00\x01\x00", "\x1b&\x03AA\x01abc"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, sent string) {
		for _, end := range []End{"", EndAtCut, EndAtLabel} {
			for _, client := range []io.Reader{strings.NewReader(sent), iotest.OneByteReader(strings.NewReader(sent))} {
				jobs, answers := converse(client, end, status{})
				if answers != "" || strings.Contains(sent, pjl.Prefix) || strings.Contains(sent, pjl.UEL) || strings.Contains(sent, "\x1da\x00") {
					continue
				}
				if all := strings.Join(jobs, ""); !strings.HasPrefix(sent, all) || end == "" && (all != sent || len(jobs) > 1) {
					t.Errorf("with end %q, %q became %q", end, sent, jobs)
				}
			}
		}
	})
}

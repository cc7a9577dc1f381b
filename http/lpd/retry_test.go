package lpd_test

import (
	"testing"

	"printq/http/tcpserver/tcpservertest"
	"printq/queue/queuepb"
)

// A job that is sent again is acknowledged although the printer no longer reads it. A new one prints none of its files.
func TestSentAgainToAnotherDevice(t *testing.T) {
	t.Parallel()
	const label = "^XA^FDone^FS^XZ"
	n := tcpservertest.New("labels")
	speak := func(language string) {
		n.SetPrinter("labels", &queuepb.PrinterSettings{Devices: []string{"socket://labels.invalid?speaks=" + language}})
	}
	var line lossyLine
	addr, _ := line.serve(t, n)
	speak("zpl")
	line.send(t, addr, 7, labelControl(7), label)
	speak("pcl")
	again := dial(t, addr)
	if octet := again.label(7, label); octet != 0 {
		t.Errorf("the retry is answered with %d", octet)
	}
	again.end()
	c := dial(t, addr)
	c.begin("labels")
	c.wantFile(2, "cfA008host", "Hhost\nPada\nldfA008host\nldfB008host\n")
	c.wantFile(3, "dfA008host", "text")
	if octet := c.file(3, "dfB008host", label); octet == 0 || n.Count() != 1 {
		t.Errorf("a new job with an unreadable file: octet %d, and there are %d jobs, want 1", octet, n.Count())
	}
}

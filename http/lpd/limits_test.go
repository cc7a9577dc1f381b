package lpd_test

import (
	"io"
	"strings"
	"testing"

	"printq/http/tcpserver/tcpservertest"
	"printq/queue"
	"printq/queue/queuepb"
)

// The raw port makes its jobs in the same way.
func TestLimitsBindLPD(t *testing.T) {
	const wrapped = "\x1b%-12345X@PJL SET RENDERMODE=COLOR\r\n@PJL SET QTY=2\r\n@PJL ENTER LANGUAGE=PDF\r\n%PDF-1.4\n%%EOF\n"
	n := tcpservertest.New("p")
	n.SetPrinter("p", &queuepb.PrinterSettings{
		Devices: []string{"socket://127.0.0.9?speaks=pcl&pjl=oneway"}, Enforce: "offers", MaxCopies: 3, Offers: []*queuepb.Option{{Name: "print-color-mode", Value: "monochrome"}},
	})
	addr, _ := serve(t, n, nil)
	send := func(document, control string) (*client, int) {
		c := dial(t, addr)
		c.begin("p")
		c.wantFile(3, "dfA", document)
		return c, c.file(2, "cfA", "Hhost\nPada\n"+control)
	}
	for i, job := range [][2]string{{wrapped, "ldfA\n"}, {"a page", "Zprint-color-mode=color\nldfA\n"}} {
		send(job[0], job[1])
		j, err := n.Job(uint64(i + 1))
		if err != nil || queue.OptionValue(j.Options, "print-color-mode") != "monochrome" || !strings.Contains(j.String(), "allows only") {
			t.Errorf("%q made %v, %v: want monochrome, and a warning", job, j, err)
		}
	}
	c, octet := send(wrapped, "ldfA\nldfA\n")
	if octet == 0 {
		t.Fatal("twice two copies are accepted")
	}
	if reason, _ := io.ReadAll(c); !strings.Contains(string(reason), "is 3, and the job has 4") {
		t.Errorf("twice two copies: %d, %q", octet, reason)
	}
}

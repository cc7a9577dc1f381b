package lpd_test

import (
	"io"
	"strings"
	"testing"

	"printq/http/tcpserver/tcpservertest"
)

func TestJobWithPINIsRefused(t *testing.T) {
	n := tcpservertest.New("labels")
	addr, _ := serve(t, n, nil)
	c := dial(t, addr)
	c.begin("labels")
	c.wantFile(3, "dfA", "a page")
	octet := c.file(2, "cfA", "Hhost\nPada\nZjob-password=97531\nldfA\n")
	if reason, err := io.ReadAll(c); octet == 0 || err != nil || !strings.Contains(string(reason), "for a PIN") {
		t.Errorf("got %d, %q, %v", octet, reason, err)
	}
	if j, err := n.Job(1); err == nil {
		t.Errorf("it made the job %v", j)
	}
}

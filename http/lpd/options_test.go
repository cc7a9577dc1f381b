package lpd_test

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"printq/http/tcpserver/tcpservertest"
	"printq/queue"
)

func TestControlOptions(t *testing.T) {
	n := tcpservertest.New("labels")
	addr, _ := serve(t, n, nil)
	for i, c := range []struct{ lines, option, value, warning string }{
		{lines: "l", option: "raw"},
		{lines: "W132\nf", option: "columns", value: "132"},
		{lines: "r", option: "carriage-control", value: "asa"},
		{lines: "Zpages=1,3,duplex\nf", option: "page-ranges", value: "1,3"},
		{lines: "Wwide\nf", option: "columns", warning: "columns"},
		{lines: "Zraw\nf", option: "raw", warning: "raw"},
		{lines: "Lroot\nf", warning: "job-sheets"},
		{lines: "I8\nf", warning: "indent"},
		{lines: "p", warning: "filter"},
	} {
		client := dial(t, addr)
		client.begin("LABELS")
		client.wantFile(3, "dfA", "one\ftwo\fthree")
		client.wantFile(2, fmt.Sprint("cfA", i), c.lines+"dfA\n")
		client.end()
		j, err := n.Job(uint64(i + 1))
		if err != nil {
			t.Fatal(err)
		}
		var warnings []string
		for _, w := range j.Warnings {
			warnings = append(warnings, w.Option)
		}
		if queue.OptionValue(j.Options, c.option) != c.value || c.warning != "" && !slices.Contains(warnings, c.warning) {
			t.Errorf("%q: options %v, warnings %v", c.lines, j.Options, j.Warnings)
		}
	}
}

func TestRefusalReachesClient(t *testing.T) {
	addr, _ := serve(t, tcpservertest.New("labels"), nil)
	c := dial(t, addr)
	c.begin("labels")
	c.wantFile(3, "dfA", "JVBERi0xLjQK"+strings.Repeat("A", 1<<20)) // only the control file shows that it is no retry
	octet := c.file(2, "cfA", "Hhost\nPada\nldfA\n")
	if reason, err := io.ReadAll(c); octet != 1 || err != nil || !strings.Contains(string(reason), "base64") {
		t.Errorf("got %d, %q, %v", octet, reason, err)
	}
}

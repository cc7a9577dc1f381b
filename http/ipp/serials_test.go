package ipp

import (
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

// The driver holds a job that has the warning.
func TestCopiesOfSerialNumbersWarn(t *testing.T) {
	for data, numbered := range map[string]bool{
		"^XA^SN001,1,Y^FS^PQ3^XZ": true,
		"^XA^FD001^FS^XZ":         false,
		"SIZE 2,1\r\nSET COUNTER @1 1\r\n@1=\"001\"\r\nCLS\r\nTEXT 1,1,\"3\",0,1,1,@1\r\nPRINT 1\r\n": true,
		"SIZE 2,1\r\nCLS\r\nTEXT 1,1,\"3\",0,1,1,\"ann@1.example\"\r\nPRINT 1\r\n":                    false,
		"\nFK\"F\"\nFS\"F\"\nC0,3,N,+1,\"first\"\nA50,50,0,3,1,1,N,C0\nFE\nFR\"F\"\n?\n001\nP3\n":     true,
		"\nN\nA50,50,0,3,1,1,N,\"C0,\"\nP1\n":                                                         false,
	} {
		n := newNode("office")
		h := handler(t, n)
		check := func(copies int) {
			t.Helper()
			j := jobs(n)[0]
			warns := slices.ContainsFunc(j.Warnings, func(w *queuepb.Warning) bool { return w.Code == queue.MisprintSerials })
			if int(j.Copies) != copies || warns != (numbered && copies > 1) {
				t.Errorf("%q with %d copies, want %d: warnings %v", data, j.Copies, copies, j.Warnings)
			}
		}
		m := message(goipp.OpPrintJob, "office")
		m.Job.Add(integers("copies", 2))
		if strings.HasPrefix(data, "SIZE") { // this printer is not known to read TSPL
			m.Operation.Add(goipp.MakeAttribute("document-format", goipp.TagMimeType, goipp.String(document.TSPL)))
		}
		post(t, h, m, data)
		check(2)
		for _, copies := range []int{1, 3} {
			m = message(goipp.OpSetJobAttributes, "office", integers("job-id", 1))
			m.Job.Add(integers("copies", copies))
			post(t, h, m, "")
			check(copies)
		}
	}
}

package ipp

import (
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/nodetest"
)

func TestPrinterNameInAnotherCase(t *testing.T) {
	n := newNode("office", "lab", "LAB")
	h, err := New(Options{Node: n, Access: nodetest.Open(n)})
	if err != nil {
		t.Fatal(err)
	}
	wantStatus(t, send(t, h, goipp.OpPrintJob, "OFFICE", "x"), goipp.StatusOk)
	wantStatus(t, send(t, h, goipp.OpPrintJob, "Lab", "x"), goipp.StatusErrorNotFound)
}

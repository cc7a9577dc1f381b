package ipp

import (
	"fmt"
	nethttp "net/http"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/http/nodetest"
	"printq/http/wire"
	"printq/node"
)

// TestRefused: a busy server answers in IPP, with the status after which clients try again.
func TestRefused(t *testing.T) {
	n := newNode("office")
	h, err := New(Options{Node: n, Access: nodetest.Open(n)})
	if err != nil {
		t.Fatal(err)
	}
	busy := nethttp.HandlerFunc(func(w nethttp.ResponseWriter, r *nethttp.Request) {
		h.ServeIPP(w, r, wire.Client{Refused: fmt.Errorf("planted: %w", node.ErrFull)})
	})
	wantStatus(t, send(t, busy, goipp.OpPrintJob, "office", "x"), goipp.StatusErrorBusy)
	if len(jobs(n)) > 0 {
		t.Error("it printed nevertheless")
	}
}

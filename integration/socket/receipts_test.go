package socket

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/printer/codec/escpos"
	"printq/printer/device"
	formats "printq/printer/document"
)

// receiptOf returns a receipt with an image of 18 KiB, more than the printer's buffer holds.
func receiptOf(n int) string {
	return fmt.Sprintf("%sreceipt %d\n\x1dv0\x00\x48\x00\x00\x01%s%s", escpos.Reset, n, strings.Repeat("\xaa", 72*256), escpos.Cut)
}

func receiptJob(attempt uint64, copies int) device.Job {
	return device.Job{Cluster: "c", ID: attempt, Attempt: attempt, Format: formats.ESCPOS, Units: 1, Copies: copies}
}

func newTill(t *testing.T, o emulator.Options, options string) *jet {
	o.Buffer = 4 << 10
	j := newJet(t, o, "status=escpos&"+options)
	j.text = receiptOf
	j.open()
	return j
}

// wantReceipts prints n receipts, and checks that they are the last on the paper as soon as the device says so.
func (j *jet) wantReceipts(attempt uint64, n int) {
	j.t.Helper()
	j.told = nil
	sent, err := j.print(harness.Within(j.t, time.Minute), receiptJob(attempt, n))
	paper := j.Pages()
	if err != nil || sent.Out != n || len(paper) < n {
		j.t.Fatalf("%+v, %v, %d receipts", sent, err, len(paper))
	}
	for i, p := range paper[len(paper)-n:] {
		if p.Torn || !bytes.Equal(p.Data, []byte(receiptOf(i+1))) {
			j.t.Errorf("receipt %d is %.40q, torn: %v", i+1, p.Data, p.Torn)
		}
	}
}

func TestReceiptsWaitForTheRoll(t *testing.T) {
	t.Parallel()
	for _, options := range []string{"", "window=2", "unit=job"} {
		j := newTill(t, emulator.EpsonTMT88V, options)
		j.LoadRoll(2)
		refilled := make(chan int, 1)
		go func() {
			for {
				select {
				case reason := <-j.wait:
					if reason == "media-empty" {
						refilled <- len(j.Pages())
						j.PaperIn()
						return
					}
				case <-t.Context().Done():
					return
				}
			}
		}()
		if j.wantReceipts(1, 5); len(refilled) == 0 || <-refilled != 2 || len(j.Pages()) != 5 {
			t.Errorf("%q: %d receipts, or it did not wait after the second", options, len(j.Pages()))
		}
	}
}

func TestReceiptIsInDoubtAfterAPowerCut(t *testing.T) {
	t.Parallel()
	j := newTill(t, emulator.EpsonTMT88V, "")
	j.DuringPage(2, j.PowerOff)
	if sent, err := j.print(t.Context(), receiptJob(1, 3)); !errors.Is(err, device.ErrUnclear) || !sent.Unclear || sent.Out != 1 {
		t.Fatalf("%+v, %v", sent, err)
	}
}

func TestReceiptAfterATornImage(t *testing.T) {
	t.Parallel()
	j := newTill(t, emulator.EpsonTMT88V, "probe=1s")
	j.text = func(n int) string { return receiptOf(n)[:12<<10] }
	if _, err := j.device.Ready(t.Context(), receiptJob(1, 1)); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	w := j.window(receiptJob(1, 1), 0, 1)
	w.Job.Format = "application/x-other"        // so that it is not filled up
	w.Progress = func(device.Sent) { cancel() } // the printer has all of it
	if sent, err := j.device.Send(ctx, w); !errors.Is(err, device.ErrUnclear) || sent.Out != 0 {
		t.Fatalf("%+v, %v", sent, err)
	}
	j.text = receiptOf
	j.open()
	if j.wantReceipts(2, 1); len(j.Pages()) != 2 || !j.Pages()[0].Torn {
		t.Errorf("%d receipts, want a torn one and a whole one", len(j.Pages()))
	}
}

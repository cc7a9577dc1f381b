package send_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/printer/stream/internal/send"
	. "printq/printer/stream/internal/streamtest"
)

// heldReader closes stop when a document is first read.
type heldReader struct{ stop chan struct{} }

func (r heldReader) Read([]byte) (int, error) {
	close(r.stop)
	return 0, io.EOF
}

// wantHoldAfter holds a job while its long document is written, and checks when the doubt comes.
func wantHoldAfter(t *testing.T, d *Device, job device.Job, text string, refill time.Duration) {
	t.Helper()
	stop, begun := make(chan struct{}), time.Now()
	w := Window(job, 0, 1, func(int) (device.Piece, error) {
		return device.Piece{Size: int64(len(text)), Body: io.MultiReader(heldReader{stop}, strings.NewReader(text))}, nil
	})
	w.Stop, w.Holding, w.Waits = stop, func() bool { return true }, func(string, string) {}
	sent, err := d.Send(t.Context(), w)
	if took := time.Since(begun); err != nil || !sent.Unclear || took < refill || took > refill+2*send.StopTimeout {
		t.Errorf("after %v: %+v, %v", took, sent, err)
	}
}

func TestHoldInsideALongReceiptWaits(t *testing.T) {
	for query, small := range map[string]bool{"status=escpos": false, "status=escpos&confirm=off": true, "speaks=escpos": true} {
		p := &FakeReceiptPrinter{RunsOut: true, Small: small}
		WithReceiptPrinter(t, p, query, func(t *testing.T, d *Device) {
			w, _ := Receipts(t, d, 1, "")
			time.AfterFunc(time.Minute, func() {
				p.Set(func() {
					if p.Status.NoPaper = false; p.Automatic {
						p.Answers <- "\x10\x00\x00\x00"
					}
				})
			})
			wantHoldAfter(t, d, w.Job, string(make([]byte, send.ChunkSize-2000))+strings.Repeat(ImageStart+strings.Repeat("a", ImageSize), 20), time.Minute)
		})
	}
}

func TestHoldInsideALongDocumentWaits(t *testing.T) {
	p := &FakePrinter{Status: Ready}
	WithPrinter(t, p, stream.Options{}, TextJob(1), func(t *testing.T, d *Device) {
		conn := p.Conns[len(p.Conns)-1]
		for after, status := range map[time.Duration]string{time.Second: Jammed, time.Minute: Ready} {
			time.AfterFunc(after, func() { io.WriteString(conn, "@PJL USTATUS DEVICE\r\n"+status+"\r\n\f") })
		}
		wantHoldAfter(t, d, TextJob(1), strings.Repeat("a line\n", send.MaxWholeUnit/4), time.Minute)
	})
}

func TestHoldAsksAPrinterWithoutAutomaticStatus(t *testing.T) {
	for query, deaf := range map[string]bool{"status=escpos": false, "status=escpos&confirm=off": false, "confirm=off&status=escpos": true} {
		p := &FakeReceiptPrinter{RunsOut: true, Deaf: deaf}
		WithReceiptPrinter(t, p, query, func(t *testing.T, d *Device) {
			w, _ := Receipts(t, d, 1, "")
			w.Job.Format = document.ESCPOS
			p.RefillAfter(time.Minute)
			wantHoldAfter(t, d, w.Job, string(make([]byte, send.ChunkSize-ImageSize+3))+strings.Repeat(ImageReceipt, 20), time.Minute)
			p.WantPaper(t, "#") // and no part of a question
		})
	}
}

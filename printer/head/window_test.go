package head

import (
	"context"
	"encoding/json"
	"io"
	"testing"

	"go.etcd.io/bbolt"

	"printq/printer/device"
)

// A framingPrinter reports the document that it makes of a window, and then loses its connection.
type framingPrinter struct {
	fakePrinter
	got chan string
}

func (p *framingPrinter) Send(ctx context.Context, w device.Window) (device.Sent, error) {
	text, _ := io.ReadAll(device.Piece{Body: device.Join(ctx, w.To-w.From, w.Next)}.Within(w.Job.Frame, true, true).Body)
	p.got <- string(text)
	return device.Sent{Whole: w.To, Out: 1, Unclear: true}, device.ErrUnclear
}

func TestWindowIsOneDocumentAndOneDoubt(t *testing.T) {
	p, dir := &framingPrinter{got: make(chan string, 1)}, t.TempDir()
	s, d := start(t, dir, p)
	state, err := d.Open(t.Context(), opening(5))
	if err != nil {
		t.Fatal(err)
	}
	for n, text := range []string{"<<a>", "<<b>", "<<c>"} {
		u := page(state, 5, 7, n+1, text)
		u.Run = device.Run{Copies: 1, Begin: 2, End: 1}
		if err := d.Print(t.Context(), u); err != nil && !u.Last {
			t.Fatal(err)
		}
	}
	if got := <-p.got; got != "<<abc>" {
		t.Errorf("the printer got %q", got)
	}
	s.Finish(t.Context())
	var older struct{ Epoch string }
	err = s.store.db.View(func(tx *bbolt.Tx) error { return json.Unmarshal(tx.Bucket(bucket).Get(key), &older) })
	if err != nil || older.Epoch == state.Epoch {
		t.Errorf("an older head would trust the record: %v", err)
	}
	s.Close()
	_, d = start(t, dir, p)
	want := device.Mark{Attempt: 7, Copy: 1, Page: 1, Unclear: true, Further: 1}
	if now, err := d.Open(t.Context(), opening(8)); err != nil || now.Mark != want || now.Epoch != state.Epoch {
		t.Errorf("after a restart: %+v, %v", now, err)
	}
}

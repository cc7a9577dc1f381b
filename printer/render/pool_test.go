package render_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/rendertest"
)

// until waits for a condition. The timeout of the test binary ends a wait in vain.
func until(condition func() bool) {
	for !condition() {
		time.Sleep(time.Millisecond)
	}
}

// A stuckReader keeps the child that reads it until the test ends.
type stuckReader struct {
	test context.Context
	read chan<- struct{}
}

func (r stuckReader) ReadAt([]byte, int64) (int, error) {
	r.read <- struct{}{}
	<-r.test.Done()
	return 0, r.test.Err()
}

// occupy asks for n documents that never end, and returns when so many of them have a child.
func occupy(t *testing.T, r *render.Renderer, label bool, n, served int) {
	read := make(chan struct{}, n)
	var asking sync.WaitGroup
	t.Cleanup(asking.Wait)
	for range n {
		d := r.Document(stuckReader{t.Context(), read}, 1000)
		d.Label = label
		asking.Go(func() { _, _ = d.Pages(t.Context()) })
	}
	for range served {
		<-read
	}
}

func drawHalf(t *testing.T, r *render.Renderer, label bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	d := open(r, rendertest.PDF(half))
	d.Label = label
	if _, err := d.Draw(ctx, 1, render.Look{DPI: 72}); err != nil {
		t.Fatal(err)
	}
}

// Previews, also those of labels, leave a child for printing. Nothing takes the one for labels.
func TestLabelOvertakes(t *testing.T) {
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 2, PageTimeout: time.Hour})
	occupy(t, r.ForPreviews(), true, 5, 1)
	drawHalf(t, r, false)
	occupy(t, r, false, 5, 1)
	drawHalf(t, r, true)
}

// A slow document for a label printer loses the child for labels, and waits with the other documents.
func TestSlowLabelIsEvicted(t *testing.T) {
	testsize.SkipQuick(t, "it waits for slow pages")
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 1, PageTimeout: time.Hour})
	occupy(t, r, false, 1, 1)
	slow := &signalingReader{Reader: bytes.NewReader(rendertest.PDF(rendertest.Slow)), read: make(chan struct{}, 1)}
	d := r.Document(slow, slow.Size())
	d.Label = true
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() {
		_, err := d.Draw(ctx, 1, render.Look{DPI: 600})
		ended <- err
	}()
	<-slow.read
	drawHalf(t, r, true)
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("the slow document did not wait for its turn: %v", err)
	}
}

// After a quiet time a child is ready, and it is not one that has seen a document.
func TestSpare(t *testing.T) {
	t.Parallel()
	r := rendertest.New(t, render.Options{Spare: true, IdleTimeout: time.Nanosecond})
	if err := r.Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	var spares []int
	for range 2 {
		until(func() bool {
			used, unused := r.Idle()
			if used > 0 || len(unused) != 1 {
				return false
			}
			spares = append(spares, unused[0])
			return true
		})
		drawHalf(t, r, true)
	}
	if len(slices.Compact(spares)) != 2 {
		t.Error("the spare was not used, or was kept with a document")
	}
}

// A child that always has a little work does not keep its documents forever.
func TestOldChildEnds(t *testing.T) {
	t.Parallel()
	r := rendertest.New(t, render.Options{IdleTimeout: time.Hour})
	drawHalf(t, r, false)
	r.Age()
	drawHalf(t, r, false)
	if used, _ := r.Idle(); used != 0 {
		t.Error("the child is kept")
	}
}

// Work that can wait gets neither the spare, nor a child that has yet to start, nor the one for labels.
func TestAvailable(t *testing.T) {
	testsize.SkipQuick(t, "it starts several renderers")
	t.Parallel()
	r := rendertest.New(t, render.Options{Children: 2, Spare: true, PageTimeout: time.Hour, IdleTimeout: time.Hour})
	if err := r.Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	if n := r.Available(false); n != 0 {
		t.Errorf("%d are available beside the spare", n)
	}
	until(func() bool { return r.Available(true) == 2 })
	occupy(t, r, false, 2, 2)
	if _, unused := r.Idle(); len(unused) == 0 {
		t.Error("the spare is gone")
	}
	drawHalf(t, r, true)
	until(func() bool { return len(r.Processes()) >= 2 })
	if n := r.Available(true); n != 0 {
		t.Errorf("%d are available while all slots are taken", n)
	}
}

package wait

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestSleep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := Sleep(ctx, time.Second); err != nil || time.Since(began) != time.Second {
			t.Errorf("a short sleep returned %v after %v", err, time.Since(began))
		}
		if err := Sleep(ctx, time.Hour); !errors.Is(err, context.DeadlineExceeded) || time.Since(began) != time.Minute {
			t.Errorf("a long sleep returned %v after %v", err, time.Since(began))
		}
	})
}

func TestNowAndEvery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		var got []float64
		NowAndEvery(ctx, 2*time.Second, func() { got = append(got, time.Since(began).Seconds()) })
		if want := []float64{0, 2, 4}; !slices.Equal(got, want) {
			t.Errorf("called after %v seconds, want %v", got, want)
		}
	})
}

func TestClosed(t *testing.T) {
	c := make(chan struct{})
	if Closed(c) || Closed(nil) {
		t.Error("an open or nil channel counts as closed")
	}
	if close(c); !Closed(c) {
		t.Error("a closed channel counts as open")
	}
}

func TestSignal(t *testing.T) {
	c := make(chan struct{}, 1)
	Signal(c)
	Signal(c)
	if len(c) != 1 {
		t.Errorf("%d signals are pending, want 1", len(c))
	}
}

func TestReader(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	r, b := Reader(ctx, strings.NewReader("ab")), make([]byte, 1)
	if n, err := r.Read(b); n != 1 || err != nil {
		t.Errorf("read %d bytes: %v", n, err)
	}
	cancel()
	if n, err := r.Read(b); n != 0 || !errors.Is(err, context.Canceled) {
		t.Errorf("read %d bytes after the end: %v", n, err)
	}
}

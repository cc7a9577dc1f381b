package rendertest

import (
	"log/slog"
	"testing"

	"printq/printer/render"
)

// This file passes renderers on from test to test, because starting a child takes longer than most tests.

// idle holds the renderers that no test has borrowed. Their children end with the test binary.
var idle = make(chan *render.Renderer, 4)

// Borrow returns a renderer with the default options, which no other test uses until this one ends. Its children may have drawn other
// documents: a test of their memory or their lifetime needs [rendertest.New].
func Borrow(t *testing.T) (r *render.Renderer) {
	t.Helper()
	select {
	case r = <-idle:
	default:
		var err error
		if r, err = render.New(render.Options{Command: Command(t), Logger: slog.New(slog.DiscardHandler)}); err != nil {
			t.Fatal(err)
		}
	}
	t.Cleanup(func() {
		select {
		case idle <- r:
		default:
			r.Close()
		}
	})
	return r
}

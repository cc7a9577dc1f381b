package queue

import (
	"slices"
	"strings"
	"testing"
)

// Whichever byte of a stored key is damaged, its retry makes no second job and gets no other job's number.
func TestDamagedKeyStopsTheMember(t *testing.T) {
	name := ownedKey("ann", "k")
	for _, restarted := range []bool{false, true} {
		for at, size := 0, 1; at < size; at++ {
			w := setUp(t, nil)
			w.submitAs("ann", "x")
			w.done(1, 1, false, "")
			if w.store.write(w.Drain()); restarted {
				w.drain()
			}
			if o := w.submitAs("ann", "x"); !o.Repeated {
				t.Fatalf("a retry without damage: %+v", o)
			}
			record := slices.Concat([]byte(name), w.store[Keys][name])
			size = len(record)
			record[at] ^= 1
			w.store[Keys] = map[string][]byte{string(record[:len(name)]): record[len(name):]}
			if failure := w.failureOf(func() { w.submitAs("ann", "x") }); !strings.Contains(failure, "state.db is damaged") {
				t.Fatalf("a retry after damage to byte %d: Apply returns %q", at, failure)
			}
		}
	}
}

// failureOf returns the error with which Apply fails in f, or "".
func (w *world) failureOf(f func()) (text string) {
	defer func(tb testing.TB) {
		w.TB = tb
		if err, ok := recover().(error); ok {
			text = err.Error()
		}
	}(w.TB)
	w.TB = panicOnFatal{w.TB}
	f()
	return ""
}

type panicOnFatal struct{ testing.TB }

func (panicOnFatal) Fatal(args ...any) { panic(args[0]) }

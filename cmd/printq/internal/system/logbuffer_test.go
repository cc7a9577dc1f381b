package system

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A collector blocks each write until it is given the result, or results is closed.
type collector struct {
	results chan error
	text    string
}

func (c *collector) Write(p []byte) (int, error) {
	if err := <-c.results; err != nil {
		return 0, err
	}
	c.text += strings.TrimSpace(string(p)) + " "
	return len(p), nil
}

// stalled returns a buffer that is blocked in writing the message "first".
func stalled() (*LogBuffer, *collector) {
	c := &collector{results: make(chan error)}
	b := NewLogBuffer(c, func(n uint64) []byte { return fmt.Appendf(nil, "dropped=%d ", n) })
	fmt.Fprint(b, "first")
	synctest.Wait()
	return b, c
}

func TestDropsOldest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, c := stalled()
		for i := range 10 {
			fmt.Fprintf(b, "%-*d", maxBytes/4, i)
		}
		close(c.results)
		if b.Close(); c.text != "first dropped=6 6 7 8 9 " || b.Dropped() != 6 {
			t.Errorf("wrote %q, and dropped %d", c.text, b.Dropped())
		}
	})
}

func TestCountsFailedWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, c := stalled()
		fmt.Fprint(b, "second")
		fmt.Fprint(b, "third")
		c.results <- io.ErrClosedPipe
		c.results <- io.ErrClosedPipe
		close(c.results)
		if b.Close(); c.text != "dropped=2 third " {
			t.Errorf("wrote %q", c.text)
		}
	})
}

func TestCloseIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, c := stalled()
		defer close(c.results)
		began := time.Now()
		if b.Close(); time.Since(began) != flushTimeout {
			t.Errorf("Close took %v", time.Since(began))
		}
	})
}

package check

import (
	"context"
	"fmt"
	"io"
	"regexp"
	"strings"
	"sync"
	"testing"
)

type tappedConn struct {
	io.ReadWriteCloser
	tap func([]byte)
}

func (c tappedConn) Write(p []byte) (int, error) {
	c.tap(p)
	return c.ReadWriteCloser.Write(p)
}

// TestTranscript shows each job and query that a check sends, at its first use.
func TestTranscript(t *testing.T) {
	bootID := regexp.MustCompile("[A-Z2-7]{26}")
	var mu sync.Mutex
	var sent strings.Builder
	tap := func(p []byte) {
		mu.Lock()
		defer mu.Unlock()
		if line := fmt.Sprintf("%.600q\n", bootID.ReplaceAllString(string(p), "ID")); !strings.Contains(sent.String(), line) {
			sent.WriteString(line)
		}
	}
	for _, uri := range []string{laser, zebra, epson, tsc} {
		fmt.Fprintln(&sent, "#", uri)
		withOwner(t, goodPrinters[uri], uri, func(t *testing.T, o *owner) {
			dial := o.printer.Dial
			o.printer.Dial = func(ctx context.Context) (io.ReadWriteCloser, error) {
				conn, err := dial(ctx)
				return tappedConn{conn, tap}, err
			}
			if _, err := o.run(t); err != nil {
				t.Fatal(err)
			}
		})
	}
	golden(t, "testdata/transcript.txt", sent.String())
}

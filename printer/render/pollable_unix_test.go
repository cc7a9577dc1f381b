//go:build unix

package render

import (
	"errors"
	"os"
	"syscall"
	"testing"
	"time"
)

// Only a file that the poller watches has deadlines.
func TestStandardInputIsPolled(t *testing.T) {
	var ends [2]int
	if err := syscall.Pipe(ends[:]); err != nil { // blocking, as a child inherits it
		t.Fatal(err)
	}
	inherited := os.NewFile(uintptr(ends[0]), "stdin")
	defer inherited.Close()
	defer syscall.Close(ends[1])
	if err := inherited.SetReadDeadline(time.Now()); !errors.Is(err, os.ErrNoDeadline) {
		t.Fatalf("a blocking pipe takes a deadline: %v", err)
	}
	polled := pollable(inherited).(*os.File)
	defer polled.Close()
	if err := polled.SetReadDeadline(time.Now()); err != nil {
		t.Error(err)
	}
}

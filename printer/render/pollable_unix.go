//go:build unix

package render

import (
	"io"
	"os"
	"syscall"
)

// pollable returns a reader that waits in Go's poller instead of in a system call. In Go 1.26, a garbage collection that starts
// just as a goroutine enters a blocking read can stop an otherwise idle process for a minute.
func pollable(in io.Reader) io.Reader {
	f, ok := in.(*os.File)
	if !ok {
		return in
	}
	fd, err := syscall.Dup(int(f.Fd()))
	if err != nil {
		return in
	}
	_ = syscall.SetNonblock(fd, true) // or else it blocks, as f does
	return os.NewFile(uintptr(fd), f.Name())
}

package press

import (
	"path/filepath"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// FIFO stands in for a printer on USB or a serial line that says nothing. It is a FIFO in dir, from which 4 KiB are read at each step.
func FIFO(t *testing.T, name, dir string, step time.Duration) *Press {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := unix.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	fd, err := unix.Open(path, unix.O_RDONLY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex // guards reading, text and piece
	var text []byte
	piece := make([]byte, 4<<10)
	read := func() (more bool) {
		mu.Lock()
		defer mu.Unlock()
		n, _ := unix.Read(fd, piece) // it fails while a writer is silent
		text = append(text, piece[:max(n, 0)]...)
		return n > 0
	}
	var reading sync.WaitGroup
	reading.Go(func() {
		for ctx := t.Context(); ctx.Err() == nil; harness.Sleep(ctx, step) {
			read()
		}
	})
	t.Cleanup(func() { reading.Wait(); unix.Close(fd) })
	return &Press{
		Name: name, URI: "file:" + path, Rests: func() bool { return !read() },
		Pages: func() []emulator.Page {
			mu.Lock()
			defer mu.Unlock()
			return sheetsOf(text)
		},
	}
}

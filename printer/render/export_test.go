package render

import (
	"bytes"
	"context"
	"image"
	"io"
	"os"
	"time"

	"github.com/klippa-app/go-pdfium/requests"
)

// Processes returns the children that have no work.
func (r *Renderer) Processes() (list []*os.Process) {
	r.pool.mu.Lock()
	defer r.pool.mu.Unlock()
	for _, c := range r.pool.idle {
		list = append(list, c.command.Process)
	}
	return list
}

// Idle returns how many of the children that have no work have seen a document, and the IDs of the others.
func (r *Renderer) Idle() (used int, unused []int) {
	r.pool.mu.Lock()
	defer r.pool.mu.Unlock()
	for _, c := range r.pool.idle {
		if c.unused() {
			unused = append(unused, c.command.Process.Pid)
		} else {
			used++
		}
	}
	return used, unused
}

// Age makes the children that have no work as old as they may get.
func (r *Renderer) Age() {
	r.pool.mu.Lock()
	defer r.pool.mu.Unlock()
	for _, c := range r.pool.idle {
		c.firstUse = c.firstUse.Add(-maxAge)
	}
}

// Worked returns how long the children that have no work have worked before.
func (r *Renderer) Worked() (total time.Duration) {
	r.pool.mu.Lock()
	defer r.pool.mu.Unlock()
	for _, c := range r.pool.idle {
		total += c.worked()
	}
	return total
}

// OpenPath lets PDFium open a file by its path.
func OpenPath(cache, path string) error {
	e, err := newEngine(cache)
	if err != nil {
		return err
	}
	_, err = e.pdfium.OpenDocument(&requests.OpenDocument{FilePath: &path})
	return err
}

// Abandon lets a child draw a page, and does what the system does when the parent dies then: it closes the pipe. It returns
// when the child has ended.
func Abandon(command []string, file io.ReaderAt, size int64, drawing <-chan struct{}) error {
	c, err := start(context.Background(), command)
	if err != nil {
		return err
	}
	go func() {
		_, _ = c.ask(&Document{file: file, size: size}, request{Page: 1, Look: Look{DPI: 600}}, &output{Writer: io.Discard})
	}()
	<-drawing
	if err := c.Writer.(io.Closer).Close(); err != nil {
		return err
	}
	return c.command.Wait()
}

// Believe returns the picture that the parent takes from a child that says anything; nil: none.
func Believe(said []byte, l Look) image.Image {
	c := &child{pipe: newPipe(bytes.NewReader(said), io.Discard)}
	var pixels bytes.Buffer
	a, err := c.ask(&Document{file: bytes.NewReader(said), size: int64(len(said))}, request{Page: 1, Look: l}, &output{Writer: &pixels, limit: 100})
	if err != nil {
		return nil
	}
	picture, err := l.picture(a.Picture, pixels.Bytes())
	if err != nil {
		return nil
	}
	return picture
}

// MoveProgram acts as if the program's file were no longer at its path.
func (r *Renderer) MoveProgram() { r.pool.options.Command[0] += ".moved" }

// ResetAge keeps the used children from being replaced for their age on a slow machine.
func (r *Renderer) ResetAge() {
	r.pool.mu.Lock()
	defer r.pool.mu.Unlock()
	for _, c := range r.pool.idle {
		c.firstUse = time.Now()
	}
}

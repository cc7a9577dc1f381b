package harness

import (
	"io"
)

// A Halfway calls Then once, when At bytes of a body have been read.
type Halfway struct {
	At     int64
	Then   func()
	Opened int
}

// Watch returns a body that reads from b and triggers h.
func (h *Halfway) Watch(b Body) Body {
	return Body{b.Size, func() (io.ReadCloser, error) {
		h.Opened++
		r, err := b.Open()
		return &watched{r, h, 0}, err
	}}
}

type watched struct {
	io.ReadCloser
	half *Halfway
	read int64
}

func (w *watched) Read(p []byte) (int, error) {
	n, err := w.ReadCloser.Read(p)
	if w.read += int64(n); w.read >= w.half.At && w.half.Then != nil {
		then := w.half.Then
		w.half.Then = nil
		then()
	}
	return n, err
}

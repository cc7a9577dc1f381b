package printer

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"time"

	"printq/printer/device"
)

// A storeError means that this member cannot store a unit. Neither the device nor the document is to blame.
type storeError struct {
	error
	written int64 // bytes that did fit
}

func (e storeError) Unwrap() error { return e.error }

const (
	pagesRetry = 5 * time.Second // between two tries of a folder that has failed
	// Each try writes probeMargin bytes more than did fit, but at most maxProbe.
	probeMargin, maxProbe = 64 << 10, 64 << 20
)

// stored passes on what a drawer returns, and notes a storeError.
func (d *Driver) stored(piece device.Piece, err error) (device.Piece, error) {
	d.noteUnstored(err)
	return piece, err
}

func (d *Driver) noteUnstored(err error) {
	if e, is := errors.AsType[storeError](err); is {
		select {
		case d.unstored <- e:
		default:
		}
	}
}

// watchPages reports the folder as unwritable from a failure until a try succeeds. It tries by itself, since a member that no
// longer leads renders no pages.
func (d *Driver) watchPages(ctx context.Context) {
	var size int64
	var retry <-chan time.Time // nil while the folder works
	for {
		select {
		case <-ctx.Done():
			return
		case e := <-d.unstored:
			if retry == nil {
				d.options.Logger.Error("cannot store rendered pages", "error", e.error)
				d.options.Unwritable(true)
			}
			size, retry = min(e.written+probeMargin, maxProbe), time.After(pagesRetry)
		case <-retry:
			retry = time.After(pagesRetry)
			if tryStore(d.options.Dir, size) == nil {
				retry = nil
				d.options.Unwritable(false)
			}
		}
	}
}

func tryStore(dir string, size int64) error {
	var u drawnUnit
	defer u.remove()
	return u.fill(dir, func(w io.Writer) error {
		_, err := io.CopyN(w, rand.Reader, size) // a file system may compress zeros
		return err
	})
}

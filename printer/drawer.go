package printer

import (
	"bufio"
	"context"
	"io"
	"os"
	"sync"

	"printq/printer/device"
)

// ahead is how many units are made while the device prints the one before them.
const ahead = 2

// A drawer writes the units of a document to files, each shortly before the device needs it. It takes one call at a time.
type drawer struct {
	dir   string
	write func(ctx context.Context, unit int, w io.Writer) error
	last  int // unit

	ctx     context.Context // of the goroutines that make units
	cancel  context.CancelFunc
	running sync.WaitGroup
	units   map[int]*drawnUnit
}

// A drawnUnit is a unit in a file. Everything else is valid once done is closed.
type drawnUnit struct {
	done chan struct{}
	file *os.File
	size int64
	err  error
}

func newDrawer(dir string, last int, write func(context.Context, int, io.Writer) error) *drawer {
	d := &drawer{dir: dir, write: write, last: last, units: map[int]*drawnUnit{}}
	d.ctx, d.cancel = context.WithCancel(context.Background())
	return d
}

// unit returns a unit, deletes those before it, and begins to make the next ones.
func (d *drawer) unit(ctx context.Context, number int) (device.Piece, error) {
	for n, u := range d.units {
		if n < number || n > number+ahead {
			d.drop(n, u)
		}
	}
	u := d.begin(number)
	select {
	case <-u.done:
	case <-ctx.Done():
		return device.Piece{}, ctx.Err()
	}
	if u.err != nil {
		d.drop(number, u) // the next attempt makes it again
		return device.Piece{}, u.err
	}
	for n := number + 1; n <= min(number+ahead, d.last); n++ {
		d.begin(n)
	}
	return device.Piece{Size: u.size, Body: io.NewSectionReader(u.file, 0, u.size)}, nil
}

// begin begins to make a unit, unless it is being made already.
func (d *drawer) begin(number int) *drawnUnit {
	u := d.units[number]
	if u == nil {
		u = &drawnUnit{done: make(chan struct{})}
		d.units[number] = u
		d.running.Go(func() {
			defer close(u.done)
			u.err = u.fill(d.dir, func(w io.Writer) error { return d.write(d.ctx, number, w) })
		})
	}
	return u
}

// fill writes the unit to a new file.
func (u *drawnUnit) fill(dir string, write func(io.Writer) error) (err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if u.file, err = os.CreateTemp(dir, "page-*"); err != nil {
		return err
	}
	b := bufio.NewWriterSize(u.file, 64<<10)
	if err := write(b); err != nil {
		return err
	}
	if err := b.Flush(); err != nil {
		return err
	}
	u.size, err = u.file.Seek(0, io.SeekCurrent)
	return err
}

// drop forgets a unit, and deletes its file once it is made.
func (d *drawer) drop(number int, u *drawnUnit) {
	delete(d.units, number)
	d.running.Go(func() {
		<-u.done
		if u.file != nil {
			_ = u.file.Close()           // it was only read
			_ = os.Remove(u.file.Name()) // otherwise the member's next start deletes it
		}
	})
}

// close deletes all files. It returns when nothing is made any more. A nil drawer has none.
func (d *drawer) close() {
	if d == nil {
		return
	}
	d.cancel()
	for n, u := range d.units {
		d.drop(n, u)
	}
	d.running.Wait()
}

// forLabels reports whether the operation's pages would be drawn for a label or receipt printer.
func (op *Operation) forLabels() bool {
	drawing := op.Drawing
	if drawing == nil && op.inspection != nil {
		drawing = op.inspection.drawing
	}
	return drawing != nil && drawing.Roll()
}

package lpd

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"os"
	"time"

	"printq/printer/device"
)

const (
	maxInMemory = 1 << 20       // bytes of a data file; a larger one goes to the disk
	maxData     = math.MaxInt32 // many servers read the size as a 32-bit number
)

// A dataFile collects the bytes of a job, to learn their number. It is the stream.Conn of a printer that takes everything
// at once and says nothing.
type dataFile struct {
	dir    string // for the file; empty: the system's
	memory []byte
	file   *os.File // nil while all is in memory
	size   int64
	err    error // of the first write that failed
}

func (f *dataFile) Write(p []byte) (int, error) {
	if f.err == nil {
		f.err = f.add(p)
	}
	if f.err != nil {
		return 0, f.err
	}
	return len(p), nil
}

func (f *dataFile) add(p []byte) (err error) {
	switch f.size += int64(len(p)); {
	case f.size > maxData:
		return fmt.Errorf("%w: an LPD job has at most 2 GiB", device.ErrFormat)
	case f.size <= maxInMemory:
		f.memory = append(f.memory, p...)
		return nil
	case f.file == nil:
		if f.dir != "" {
			if err := os.MkdirAll(f.dir, 0o700); err != nil {
				return err
			}
		}
		if f.file, err = os.CreateTemp(f.dir, "lpd-"); err != nil {
			return err
		}
		p, f.memory = append(f.memory, p...), nil
	}
	_, err = f.file.Write(p)
	return err
}

// reader returns what was written.
func (f *dataFile) reader() io.Reader {
	if f.file == nil {
		return bytes.NewReader(f.memory)
	}
	return io.NewSectionReader(f.file, 0, f.size)
}

func (f *dataFile) remove() {
	if f.file != nil {
		_ = f.file.Close()
		_ = os.Remove(f.file.Name()) // a member empties the folder when it starts
	}
	*f = dataFile{}
}

func (*dataFile) WriteOnly() bool                  { return true }
func (*dataFile) Unacknowledged() (int, error)     { return 0, nil }
func (*dataFile) Read([]byte) (int, error)         { return 0, io.EOF }
func (*dataFile) SetWriteDeadline(time.Time) error { return nil }
func (*dataFile) Close() error                     { return nil }

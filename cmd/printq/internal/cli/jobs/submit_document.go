package jobs

import (
	"errors"
	"fmt"
	"io"
	"os"

	"printq/cmd/printq/internal/cli"
)

// A document is a file that can be read several times, since its request may have to be repeated.
type document struct {
	file *os.File
	size int64
	temp bool
}

func openDocument(a *cli.App, name string) (*document, error) {
	if name == "-" {
		return spool(a.Stdin)
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, errors.Unwrap(err) // without the name, which the caller adds
	}
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() {
		defer f.Close()
		if info.IsDir() {
			return nil, cli.Usage("is a directory: name the files in it")
		}
		return spool(f)
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return &document{file: f, size: info.Size()}, nil
}

// spool copies r, which can be read only once, to a temporary file.
func spool(r io.Reader) (*document, error) {
	f, err := os.CreateTemp("", "printq-submit-*")
	if err != nil {
		return nil, fmt.Errorf("copy the document to a temporary file: %w", err)
	}
	d := &document{file: f, temp: true}
	if d.size, err = io.Copy(f, r); err != nil {
		d.close()
		return nil, fmt.Errorf("copy the document to a temporary file: %w", err)
	}
	return d, nil
}

func (d *document) open() io.Reader { return io.NewSectionReader(d.file, 0, d.size) }

func (d *document) close() {
	d.file.Close()
	if d.temp {
		os.Remove(d.file.Name())
	}
}

// A shownDocument shows in a bar up to where it was read.
type shownDocument struct {
	file *os.File
	bar  *cli.Bar
}

func (d shownDocument) ReadAt(p []byte, offset int64) (int, error) {
	n, err := d.file.ReadAt(p, offset)
	d.bar.Set(offset+int64(n), "")
	return n, err
}

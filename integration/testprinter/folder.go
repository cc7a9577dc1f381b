package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"printq/integration/emulator"
)

// A folder has a file for each sheet, numbered in the order in which they came out.
type folder struct {
	dir  string
	read func(sheet []byte) view
	last int // the highest number in it
}

// openFolder makes a folder, or continues after the sheets that it has.
func openFolder(dir string, read func([]byte) view) (*folder, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	f := &folder{dir: dir, read: read}
	for _, e := range entries {
		var n int
		if _, err := fmt.Sscanf(e.Name(), "%d", &n); err == nil {
			f.last = max(f.last, n)
		}
	}
	return f, err
}

// collect writes the sheets that come out until ctx ends, with a line on stdout for each sheet and each drawer pulse.
func (f *folder) collect(ctx context.Context, p *emulator.JetDirect, stdout io.Writer) error {
	for written, opened := 0, 0; ; {
		poll, cancel := context.WithTimeout(ctx, 200*time.Millisecond) // a pulse may come without paper
		paper, err := p.Wait(poll, func(paper []emulator.Page) bool { return len(paper) > written })
		cancel()
		if err != nil && ctx.Err() != nil {
			return ctx.Err()
		}
		for _, drawer := range p.Drawers()[opened:] {
			fmt.Fprintf(stdout, "cash drawer %d opens\n", drawer)
			opened++
		}
		for _, page := range paper[written:] {
			if err := f.add(page, stdout); err != nil {
				return err
			}
		}
		written = len(paper)
	}
}

func (f *folder) add(page emulator.Page, stdout io.Writer) error {
	f.last++
	v, name := f.read(page.Data), fmt.Sprintf("%04d", f.last)
	if page.Torn {
		name += "-torn"
	}
	// A test that waits for the file must not find half of it.
	partial, path := filepath.Join(f.dir, ".partial"), filepath.Join(f.dir, name+v.extension)
	if err := os.WriteFile(partial, v.content, 0o644); err != nil {
		return err
	}
	if err := os.Rename(partial, path); err != nil {
		return err
	}
	var note string
	if v.uncut {
		note = "  not cut"
	}
	_, err := fmt.Fprintf(stdout, "%s  %.60q%s\n", path, strings.Join(strings.Fields(v.text), " "), note)
	return err
}

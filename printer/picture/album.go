// Package picture keeps pictures of pages on a member's disk, so that each one is drawn once.
//
// A picture shows what a document says. So pictures are in a folder that only the member can read, and are deleted within [MaxAge] after
// somebody has last looked at them. The package does not check who may see a page: its callers do.
package picture

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"printq/internal/wait"
	"printq/printer"
	"printq/printer/document"
	"printq/printer/preview"
	"printq/printer/render"
)

// MaxAge is how long a picture is kept at most after somebody has looked at it.
const MaxAge = time.Hour

// An Album makes pictures and keeps them. Its methods may be called from any goroutine.
type Album struct {
	renderer *render.Renderer
	dir      string
	max      int64
	logger   *slog.Logger
	drawing  chan struct{} // has an element while a picture is drawn

	mu     sync.Mutex // guards the fields below
	size   int64      // of all pictures that were kept since the last look at the folder, and before
	within time.Duration
}

// New returns an album that keeps pictures of at most max bytes in the folder dir, which is made when it is needed. It draws
// one at a time: the renderer also draws the pages that printers wait for.
func New(r *render.Renderer, dir string, max int64, logger *slog.Logger) *Album {
	return &Album{renderer: r, dir: dir, max: max, logger: logger, drawing: make(chan struct{}, 1), within: MaxAge}
}

// Page returns a page as a PNG of the given width, or smaller if it would be higher than four times its width. layout is how the
// log says that a text is divided into pages. Errors are those of [render.Document] and [printer.PaperOf].
func (a *Album) Page(ctx context.Context, d document.Stored, layout string, page, width int) ([]byte, error) {
	paper, err := printer.PaperOf(layout)
	if err != nil {
		return nil, err
	}
	page = printer.PageOf(layout, page)
	return a.keptOrDrawn(ctx, d, fmt.Sprintf("%q %q %d %d", d.Format, layout, page, width), func() ([]byte, error) {
		payload, err := document.Payload(1, d.Format, false, d.File, d.Size)
		if err != nil {
			return nil, err
		}
		document := a.renderer.Document(io.NewSectionReader(d.File, payload.Off, payload.Len), payload.Len)
		document.Paper, document.Format = paper, d.Format
		drawn, err := document.Draw(ctx, page, render.Look{Fit: image.Pt(width, 4*width)})
		if err != nil {
			return nil, err
		}
		var b bytes.Buffer
		err = (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(&b, drawn)
		return b.Bytes(), err
	})
}

// Sketch returns the PNG of [render.Renderer.Sketch], or its error.
func (a *Album) Sketch(ctx context.Context, d document.Stored, q preview.SketchRequest) ([]byte, error) {
	return a.keptOrDrawn(ctx, d, fmt.Sprint(q), func() ([]byte, error) {
		s, err := a.renderer.Sketch(ctx, d.File, d.Size, q)
		return s.PNG, err
	})
}

// keptOrDrawn returns a picture from the folder, or else draws and keeps it. key tells the pictures of a document apart.
func (a *Album) keptOrDrawn(ctx context.Context, d document.Stored, key string, draw func() ([]byte, error)) ([]byte, error) {
	look := sha256.Sum256([]byte(key))
	name := filepath.Join(a.dir, fmt.Sprintf("%x-%x-%s.png", d.SHA256, look[:16], render.Version()))
	if kept, err := os.ReadFile(name); err == nil {
		now := time.Now()
		_ = os.Chtimes(name, now, now) // otherwise it is only drawn again
		return kept, nil
	}
	select {
	case a.drawing <- struct{}{}:
		defer func() { <-a.drawing }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	picture, err := draw()
	if err != nil {
		return nil, err
	}
	if err := a.keep(name, picture); err != nil {
		a.logger.Warn("cannot keep a picture of a page", "error", err)
	}
	return picture, nil
}

func (a *Album) keep(name string, picture []byte) error {
	if err := os.MkdirAll(a.dir, 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(a.dir, "new-*")
	if err != nil {
		return err
	}
	_, err = f.Write(picture)
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(f.Name(), name)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.size += int64(len(picture)); a.size > a.max {
		return a.tidy()
	}
	return nil
}

// Run deletes old pictures until ctx ends.
func (a *Album) Run(ctx context.Context) { a.RunWithin(ctx, MaxAge) }

// RunWithin is Run with another time than [MaxAge], which must be positive. A picture is kept for two thirds of it at least.
func (a *Album) RunWithin(ctx context.Context, within time.Duration) {
	a.mu.Lock()
	a.within = within
	a.mu.Unlock()
	wait.NowAndEvery(ctx, within/6, func() {
		a.mu.Lock()
		if err := a.tidy(); err != nil {
			a.logger.Warn("cannot delete old pictures of pages", "error", err)
		}
		a.mu.Unlock()
	})
}

// tidy deletes the pictures that are too old, and the oldest ones until the others take three quarters of the space. The
// caller holds mu.
func (a *Album) tidy() error {
	entries, err := os.ReadDir(a.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var pictures []fs.FileInfo
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			pictures = append(pictures, info)
		}
	}
	slices.SortFunc(pictures, func(x, y fs.FileInfo) int { return y.ModTime().Compare(x.ModTime()) })
	a.size = 0
	for _, p := range pictures {
		if a.size+p.Size() > a.max*3/4 || time.Since(p.ModTime()).Abs() > a.within/3*2 {
			err = errors.Join(err, os.Remove(filepath.Join(a.dir, p.Name())))
		} else {
			a.size += p.Size()
		}
	}
	return err
}

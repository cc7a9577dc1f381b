package picture_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"image/png"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/document"
	"printq/printer/picture"
	"printq/printer/render"
	"printq/printer/render/rendertest"
	"printq/printer/render/text"
)

func TestMain(m *testing.M) { rendertest.Main(m) }

func documentOf(data []byte) document.Stored {
	hash := sha256.Sum256(data)
	return document.Stored{SHA256: hash[:], Size: int64(len(data)), File: bytes.NewReader(data)}
}

// unreadable is a document that must not be read, because its pictures are kept.
type unreadable struct{}

func (unreadable) ReadAt([]byte, int64) (int, error) { return 0, io.ErrClosedPipe }

func TestPicturesAreKept(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "pictures")
	album := picture.New(rendertest.Borrow(t), dir, 1<<20, slog.New(slog.DiscardHandler))
	d := documentOf(rendertest.PDF("", "0 0 100 100 re f"))
	first, err := album.Page(t.Context(), d, "", 2, 300)
	if err != nil {
		t.Fatal(err)
	}
	if p, err := png.Decode(bytes.NewReader(first)); err != nil || p.Bounds().Dx() != 300 {
		t.Errorf("%v, %v", p.Bounds(), err)
	}
	if info, err := os.Stat(dir); err != nil || info.Mode().Perm()&0o077 != 0 {
		t.Errorf("others may read the pictures: %v, %v", info.Mode(), err)
	}
	d.File = unreadable{}
	if again, err := album.Page(t.Context(), d, "", 2, 300); !bytes.Equal(again, first) {
		t.Errorf("the picture is not kept: %v", err)
	}
	other := documentOf([]byte("%PDF-1.7 another document"))
	for _, c := range []struct {
		d           document.Stored
		page, width int
	}{{d, 1, 300}, {d, 2, 301}, {other, 2, 300}} {
		if got, _ := album.Page(t.Context(), c.d, "", c.page, c.width); bytes.Equal(got, first) {
			t.Errorf("page %d at width %d is another picture's", c.page, c.width)
		}
	}
}

// A late document does not arrive before the end of the test.
type late struct{ asked, end chan struct{} }

func (l late) ReadAt([]byte, int64) (int, error) {
	l.asked <- struct{}{}
	<-l.end
	return 0, io.ErrClosedPipe
}

// However long the pictures take that people look at, a page is drawn for a printer.
func TestPrintersDoNotWait(t *testing.T) {
	r := rendertest.Borrow(t)
	album := picture.New(r, t.TempDir(), 1<<20, slog.New(slog.DiscardHandler))
	file := late{make(chan struct{}, 8), make(chan struct{})}
	var looking sync.WaitGroup
	defer looking.Wait()
	defer close(file.end)
	for range 2 {
		looking.Go(func() { _, _ = album.Page(t.Context(), document.Stored{Size: 100, File: file}, "", 1, 300) })
	}
	<-file.asked
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	d := documentOf(rendertest.PDF(""))
	if _, err := r.Document(d.File, d.Size).Draw(ctx, 1, render.Look{DPI: 50}); err != nil {
		t.Error(err)
	}
}

// Page 2 of a text is what prints as page 2, also if page 1 has more than fits on a sheet.
func TestTextIsDividedAsItPrints(t *testing.T) {
	album := picture.New(rendertest.Borrow(t), t.TempDir(), 1<<20, slog.New(slog.DiscardHandler))
	page := func(text, layout string, number int) []byte {
		t.Helper()
		drawn, err := album.Page(t.Context(), documentOf([]byte(text)), layout, number, 200)
		if err != nil {
			t.Fatal(err)
		}
		return drawn
	}
	long := strings.Repeat("one\n", 100)
	if !bytes.Equal(page(long+"\ftwo", "", 2), page("two", "", 1)) {
		t.Error("a printer that reads text begins page 2 at the form feed, and the picture does not")
	}
	label := fmt.Sprintf("10000x5000 margin 100 fonts %s", text.Version())
	if _, err := png.Decode(bytes.NewReader(page(long, label, 5))); err != nil {
		t.Errorf("a text that takes many labels has no fifth one: %v", err)
	}
}

// A full album gives up the pictures that nobody has looked at for the longest time.
func TestSpace(t *testing.T) {
	dir := t.TempDir()
	album := picture.New(rendertest.Borrow(t), dir, 1000, slog.New(slog.DiscardHandler))
	for i, name := range []string{"oldest", "old"} {
		age := time.Now().Add(time.Duration(i-10) * time.Minute)
		if err := errors.Join(os.WriteFile(filepath.Join(dir, name), make([]byte, 400), 0o600), os.Chtimes(filepath.Join(dir, name), age, age)); err != nil {
			t.Fatal(err)
		}
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	album.Run(ended) // it counts what is there
	d := documentOf(rendertest.PDF(""))
	for width := 1; ; width++ {
		if _, err := album.Page(t.Context(), d, "", 1, width); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(filepath.Join(dir, "oldest")); err != nil {
			break
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "old")); err != nil {
		t.Error(err)
	}
}

// Pictures are deleted some time after somebody has looked at them.
func TestAge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "a.png")
		if err := errors.Join(os.WriteFile(file, nil, 0o600), os.Chtimes(file, time.Now(), time.Now())); err != nil {
			t.Fatal(err)
		}
		go picture.New(nil, filepath.Dir(file), 1000, slog.New(slog.DiscardHandler)).Run(t.Context())
		time.Sleep(picture.MaxAge / 2)
		synctest.Wait()
		if _, err := os.Stat(file); err != nil {
			t.Error(err)
		}
		time.Sleep(picture.MaxAge / 2)
		synctest.Wait()
		if _, err := os.Stat(file); err == nil {
			t.Error("it is still there")
		}
	})
}

package render_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/rendertest"
)

func TestDamagedCache(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it compiles PDFium")
	pdf := rendertest.PDF(half)
	if _, err := open(rendertest.Borrow(t), pdf).Pages(t.Context()); err != nil { // fills the user's cache
		t.Fatal(err)
	}
	names, _ := fs.Glob(os.DirFS(rendertest.Command(t)[2]), "*/*")
	cache := t.TempDir()
	for _, name := range names {
		path := filepath.Join(cache, name)
		_ = os.Mkdir(filepath.Dir(path), 0o700) // it may exist
		if err := os.WriteFile(path, []byte("damaged"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s, err := render.NewStamper(cache)
	if err != nil {
		t.Fatal(err)
	}
	if n, err := s.Open(pdf); n != 1 || err != nil {
		t.Errorf("%d pages, %v", n, err)
	}
	if left, _ := fs.Glob(os.DirFS(cache), "wazero-*/*"); len(left) > 0 {
		t.Errorf("damaged files are left: %q", left)
	}
}

func TestMovedProgram(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("it needs /proc")
	}
	r, err := render.New(render.Options{Command: rendertest.Command(t)})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	r.MoveProgram()
	if n, err := open(r, rendertest.PDF(half)).Pages(t.Context()); n != 1 || err != nil {
		t.Errorf("%d pages, %v", n, err)
	}
}

package render

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/klippa-app/go-pdfium/webassembly"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"

	"printq/printer/render/internal/fpdf"
	"printq/printer/render/text"
)

// newEngine starts PDFium. Its compiled code is kept in the folder cache, where the next start finds it. If the cache
// is damaged or cannot be written, this start does without it, and the next one tries to fill it again.
func newEngine(cache string) (*engine, error) {
	if compiled, err := wazero.NewCompilationCacheWithDir(cache); err == nil {
		if e, err := startEngine(compiled); err == nil {
			return e, nil
		}
	}
	files, _ := fs.Glob(os.DirFS(cache), "wazero-*/*")
	for _, name := range files {
		_ = os.Remove(filepath.Join(cache, name)) // otherwise the next start does without it, too
	}
	return startEngine(wazero.NewCompilationCache())
}

// maxCompilers limits the goroutines that compile PDFium, because each needs its own memory.
const maxCompilers = 4

func startEngine(compiled wazero.CompilationCache) (_ *engine, err error) {
	defer func() {
		if p := recover(); p != nil { // wazero trusts the lengths in a cached file
			err = fmt.Errorf("start PDFium: %v", p)
		}
	}()
	ctx := experimental.WithCompilationWorkers(context.Background(), min(runtime.GOMAXPROCS(0), maxCompilers))
	pool, err := webassembly.Init(webassembly.Config{
		Context: experimental.WithMemoryAllocator(ctx, experimental.MemoryAllocatorFunc(allocate)),
		RuntimeConfig: wazero.NewRuntimeConfig().WithCompilationCache(compiled).
			WithCoreFeatures(api.CoreFeaturesV2 | experimental.CoreFeaturesExceptionHandling),
		FSConfig: fonts(), // without it, PDFium could read and write all files
		Stdout:   io.Discard, Stderr: io.Discard,
		MinIdle: 1, MaxIdle: 1, MaxTotal: 1,
	})
	if err != nil {
		return nil, err
	}
	instance, err := pool.GetInstance(time.Minute)
	if err != nil {
		return nil, err
	}
	return &engine{pdfium: instance}, fpdf.SolidBlack(instance.GetImplementation())
}

// outOfMemory ends the process as the Go runtime does, so that the parent tries a new child. PDFium must never see a failed
// allocation: it would skip an image or a group, and report success.
func outOfMemory(size uint64) {
	fmt.Fprintf(os.Stderr, "out of memory: PDFium needs %d MiB\n", size>>20)
	os.Exit(2)
}

// maxMemory is how much memory PDFium may have, and maxGrowth how much the whole process may take for documents, in bytes. When
// it starts, it has less than 100 MB, so that it stays below 600.
const (
	maxMemory = 400 << 20
	maxGrowth = 480 << 20
)

// revision counts the changes to how this package draws, and to its substitute fonts.
const revision = "6"

// Version names the PDFium and the fonts that draw. Others may draw the same page differently.
func Version() string { return pdfiumVersion() + "-" + revision + "-" + text.Version() }

func pdfiumVersion() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range info.Deps {
			if m.Path == "github.com/klippa-app/go-pdfium" {
				return m.Version
			}
		}
	}
	return "unknown"
}

package render

import (
	"context"
	"io"
	"runtime/debug"
	"time"

	"github.com/klippa-app/go-pdfium/webassembly"
	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"

	"printq/printer/render/text"
)

// newEngine starts PDFium. Its compiled code is kept in the folder cache, where the next start finds it.
func newEngine(cache string) (*engine, error) {
	compiled, err := wazero.NewCompilationCacheWithDir(cache)
	if err != nil {
		return nil, err
	}
	pool, err := webassembly.Init(webassembly.Config{
		Context: experimental.WithMemoryAllocator(context.Background(), experimental.MemoryAllocatorFunc(allocate)),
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
	return &engine{pdfium: instance}, err
}

// maxMemory is how much memory PDFium may have, and maxGrowth how much the whole process may take for documents, in bytes. When
// it starts, it has less than 100 MB, so that it stays below 600.
const (
	maxMemory = 400 << 20
	maxGrowth = 480 << 20
)

// revision counts the changes to how this package draws, and to its substitute fonts.
const revision = "3"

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

package render

import (
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"printq/internal/memlimit"
)

// This file draws pages in child processes that run this same program.

// ChildCommand is the hidden command that a child runs. Its argument is the folder for the compiled PDFium.
const ChildCommand = "renderer"

// NewOwn returns a renderer whose children keep their compiled PDFium in the folder cache.
func NewOwn(cache string, logger *slog.Logger) (*Renderer, error) {
	return newRenderer(cache, Options{Logger: logger})
}

// NewForMember is NewOwn for a process that runs for long on so many cores. The renderer keeps a spare child, and has as many children as the
// cores and the memory allow.
func NewForMember(cache string, cores int, logger *slog.Logger) (*Renderer, error) {
	return newRenderer(cache, Options{Children: children(cores, memlimit.Get().Shared), Spare: true, Logger: logger})
}

func newRenderer(cache string, o Options) (*Renderer, error) {
	exe, err := os.Executable()
	if err != nil {
		return nil, err
	}
	o.Command = []string{exe, ChildCommand, cache}
	return New(o)
}

// DieFirst asks Linux to kill this child before its parent if the machine or their cgroup runs out of memory. Otherwise the larger
// process is killed, which is the member if it has many jobs.
func DieFirst() {
	if f, err := os.OpenFile("/proc/self/oom_score_adj", os.O_WRONLY, 0); err == nil {
		_, _ = f.WriteString("1000")
		_ = f.Close()
	}
}

// CacheDir returns a folder for the compiled PDFium: that of the user, so that all programs on a host compile it once, or else
// the given one, as for a user without a home.
func CacheDir(otherwise string) string {
	if user, err := os.UserCacheDir(); err == nil {
		shared := filepath.Join(user, "printq", "renderer")
		if os.MkdirAll(shared, 0o700) == nil {
			return shared
		}
	}
	return otherwise
}

// IsCacheEmpty reports whether no PDFium was ever compiled into the folder cache.
func IsCacheEmpty(cache string) bool {
	files, _ := fs.Glob(os.DirFS(cache), "*/*") // the pattern is valid
	return len(files) == 0
}

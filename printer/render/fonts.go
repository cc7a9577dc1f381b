package render

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"testing/fstest"

	"github.com/tetratelabs/wazero"

	"printq/printer/render/internal/substitute"
)

// fontFolders maps the folders where PDFium looks for fonts to those where this system keeps them.
func fontFolders() map[string]string {
	switch runtime.GOOS {
	case "windows":
		return map[string]string{"usr/share/fonts": filepath.Join(os.Getenv("SYSTEMROOT"), "Fonts")}
	case "darwin":
		return map[string]string{"usr/share/fonts": "/System/Library/Fonts", "usr/local/share/fonts": "/Library/Fonts"}
	}
	return map[string]string{"usr/share/fonts": "/usr/share/fonts", "usr/local/share/fonts": "/usr/local/share/fonts"}
}

// fonts returns the file system that PDFium sees: the system's fonts, and the built-in ones. It is read-only, and no link
// leads out of it.
func fonts() wazero.FSConfig {
	builtIn := fstest.MapFS{}
	for name, data := range substitute.Files() {
		builtIn[name] = &fstest.MapFile{Data: data}
	}
	folders := fontFS{"usr/share/X11/fonts/TTF": builtIn}
	for place, host := range fontFolders() {
		if folder, err := os.OpenRoot(host); err == nil {
			folders[place] = folder.FS()
		}
	}
	return wazero.NewFSConfig().WithFSMount(folders, "/")
}

// A fontFS has folders of fonts at the places where PDFium looks for them. PDFium ignores a folder whose parent it cannot see.
type fontFS map[string]fs.FS

func (f fontFS) Open(name string) (fs.File, error) {
	for place, folder := range f {
		if rest, within := strings.CutPrefix(name+"/", place+"/"); within {
			return folder.Open(path.Clean(rest))
		}
		if name == "." || strings.HasPrefix(place, name+"/") {
			return folder.Open(".") // in the place of the parent
		}
	}
	return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
}

package site

import (
	"fmt"
	"path/filepath"
	"runtime"
	"strings"

	"printq/internal/winpath"
	"printq/printer/uri"
)

// defaultPaths returns the printer ports of this system.
func defaultPaths() (paths []string) {
	if runtime.GOOS == "windows" {
		for i := range 256 {
			paths = append(paths, fmt.Sprint("/COM", i+1))
		}
		return append(paths, winpath.USB)
	}
	paths = []string{"/dev/usb", "/dev/serial", "/dev/lp0", "/dev/lp1", "/dev/lp2", "/dev/lp3"}
	for _, name := range []string{"ttyUSB", "ttyACM", "ttyS"} {
		for i := range 8 {
			paths = append(paths, fmt.Sprintf("/dev/%s%d", name, i))
		}
	}
	return paths
}

// AbsPath returns a path or the name of a port in the form that Options.Reach needs.
func AbsPath(path string) (string, error) {
	switch name := winpath.Clean(path); {
	case runtime.GOOS != "windows":
	case strings.EqualFold(strings.Trim(path, `/\`), "usb"):
		return winpath.USB, nil
	case winpath.IsPort(name):
		return name, nil
	case name != "":
		path = strings.TrimPrefix(name, "/")
	}
	return filepath.Abs(path)
}

// checkSystem returns an error if a file: URI is meant for another operating system.
func checkSystem(device string) error {
	switch onWindows, forWindows := runtime.GOOS == "windows", winpath.OfURI(device) != ""; {
	case uri.Scheme(device) != "file", onWindows == forWindows:
		return nil
	case onWindows:
		return fmt.Errorf("the site's computer runs Windows, which has no device %s: run printq site ports there", uri.Base(device))
	}
	return fmt.Errorf("%s is a Windows device, but the site's computer does not run Windows: run printq site ports there", uri.Base(device))
}

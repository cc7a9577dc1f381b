package printer

import (
	"cmp"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"printq/printer/device"
	"printq/printer/uri"
	"printq/queue"
)

// This file keeps two file: devices from driving one port by different paths, such as /dev/ttyUSB0 and its link in
// /dev/serial/by-id. The log cannot know that: where a path leads depends on the host, and changes when printers are plugged
// in. So nothing is stored, and the paths are compared whenever a device is about to be used. The older device keeps the port.

// olderFiles returns the file: devices that have to be compared with the worker's before an operation, oldest first.
func (l *loop) olderFiles(w *worker, op *Operation) (older []queue.Drive) {
	if op.Kind != OpenDevice && op.Kind != ReadyDevice || filePath(w.core.drive.URI) == "" {
		return nil
	}
	for id, x := range l.workers {
		here := x.core.options.member == 0 || x.core.options.member == l.options.Member
		if d := x.core.drive; id < w.core.drive.Device && here && !d.Removed && filePath(d.URI) != "" {
			older = append(older, d)
		}
	}
	slices.SortFunc(older, func(a, b queue.Drive) int { return cmp.Compare(a.Device, b.Device) })
	return older
}

// checkOwnFile returns a [device.Trouble] if a URI leads to the file of one of the other devices.
func checkOwnFile(uri string, others []queue.Drive) error {
	if len(others) == 0 {
		return nil
	}
	own, err := os.Stat(filePath(uri))
	if err != nil {
		return nil // the device reports it
	}
	for _, d := range others {
		if other, err := os.Stat(filePath(d.URI)); err == nil && (os.SameFile(own, other) || samePort(own, other)) {
			return &device.Trouble{Reason: reasonOther, Detail: fmt.Sprintf(
				"it is the same device as %s of printer %s: remove one of them, or make this printer an alias of that one", d.URI, d.Printer)}
		}
	}
	return nil
}

// filePath returns the path of a file: URI, or "" for any other and for one at a site.
func filePath(device string) string {
	u, _ := uri.Parse(device)
	if u.Scheme != "file" || u.Options.Get("site") != "" {
		return ""
	}
	path, err := url.PathUnescape(strings.TrimPrefix(u.Address, "//"))
	if err != nil {
		return ""
	}
	return filepath.Clean(path)
}

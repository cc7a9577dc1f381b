package node

import (
	"errors"
	"io/fs"
	"os"
	"time"

	"printq/node/consensus"
)

// A member checks after every sync that its files are still in place (R35). To delete, rename or replace a file changes the
// modification time of its directory, so most checks read only two directories' times, however many files the log has.

const (
	// fileCheckEvery is how often all files are checked even so. Some file systems keep coarse times.
	fileCheckEvery = time.Second
	// modTimeStep is how close together two changes of a directory can be, and still get the same time from the kernel.
	modTimeStep = 20 * time.Millisecond
)

// A fileCheck is the last check that found all files in place.
type fileCheck struct {
	at         time.Time
	data, logs fs.FileInfo // the two directories; nil: not readable

	generation uint64
	logsPath   string // of that generation; building it for each sync would slow submits down
}

// covers reports whether a later check would find the same.
func (c fileCheck) covers(later fileCheck) bool {
	unchanged := func(a, b fs.FileInfo) bool {
		return os.SameFile(a, b) && a.ModTime().Equal(b.ModTime()) && c.at.Sub(a.ModTime()).Abs() > modTimeStep
	}
	return later.at.Sub(c.at) < fileCheckEvery && unchanged(c.data, later.data) && unchanged(c.logs, later.logs)
}

// MissingFile returns the path of a file that a restart would need and not find, or "".
func (s shell) MissingFile() string {
	n, check := s.n, s.n.fileCheck
	if g := n.manifest.Generation; check.logsPath == "" || check.generation != g {
		check.generation, check.logsPath = g, n.dir.logs(g)
	}
	check.at = time.Now()
	check.data, _ = os.Stat(n.dir.path)
	check.logs, _ = os.Stat(check.logsPath)
	if n.fileCheck.covers(check) {
		return ""
	}
	path := n.findMissingFile()
	if path == "" {
		n.fileCheck = check
	} else {
		n.dataLost.Store(true)
	}
	return path
}

func (n *Node) findMissingFile() string {
	for _, path := range []string{n.dir.path, n.dir.file("MANIFEST"), n.dir.file(keyFile)} {
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			return path
		}
	}
	if n.store.db.Missing() {
		return n.store.path
	}
	return n.log.MissingFile()
}

// unlessDataLost returns an error that ends the member, or nil if files are missing. The process must then keep running,
// because its open files may be the only copy.
func unlessDataLost(c *consensus.Core, err error) error {
	if err != nil && c.DataLost() {
		return nil
	}
	return err
}

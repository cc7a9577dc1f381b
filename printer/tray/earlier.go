package tray

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// earlierDir holds the files of pages whose names in pages/ were needed again. An adopted tray gets the job numbers of
// a log that is gone once more.
const earlierDir = "earlier"

// earlierStem returns the name of a page's file in earlier/, without its extension.
func (r record) earlierStem() string { return fmt.Sprintf("%s-%x", r.stem(), r.sha256) }

// keepEarlier gives the file that a part is about to replace a durable second name, unless both have the same bytes.
//
// That name follows from the content, and a link replaces nothing. So any process may do this, and at any time: if
// another one has replaced the file since it was read, the name exists already.
func (t *Tray) keepEarlier(p part) error {
	path := p.pagePath()
	info, err := t.root.Lstat(path)
	if err != nil || !info.Mode().IsRegular() {
		return unlessGone(err)
	}
	old := p.record
	if old.sha256, err = checksum(t.root.Open(path)); err != nil || old.sha256 == p.sha256 {
		return unlessGone(err)
	}
	if err := errors.Join(t.step("keep"), t.disk.makeDirs(t.root, earlierDir)); err != nil {
		return err
	}
	if err := t.root.Link(path, filepath.Join(earlierDir, old.earlierStem()+"."+p.ext)); err != nil && !errors.Is(err, os.ErrExist) {
		return unlessGone(err)
	}
	// Another process may have made the directory or the link, and not synced it.
	return errors.Join(t.disk.syncDir(filepath.Join(t.dir, earlierDir)), t.disk.syncDir(t.dir))
}

// unlessGone returns err, or nil if it says that a file does not exist. Programs may take pages out of the tray.
func unlessGone(err error) error {
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}

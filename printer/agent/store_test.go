package agent

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

// The sync of bbolt's meta page failed and the process ended. The next process reads a record that is not on the
// disk, and must make it durable before it answers with it.
func TestRecordIsDurableBeforeItIsAnswered(t *testing.T) {
	visible, disk := t.TempDir(), t.TempDir()
	read := func() []byte {
		b, err := os.ReadFile(filepath.Join(visible, "head.db"))
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	begin := func(dir string) *store {
		s, err := openStore(dir)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	s := begin(visible)
	var before []byte
	for page := range 3 {
		before = read()
		r := s.record
		r.Mark = Mark{Attempt: 7, Copy: 1, Page: page + 1}
		if err := s.save(r); err != nil {
			t.Fatal(err)
		}
	}
	_ = s.close()
	const metas = 2
	page, taken := os.Getpagesize(), read()
	lost := append(bytes.Clone(before[:metas*page]), taken[metas*page:]...)

	s = begin(visible)
	answered := s.record.Mark
	_ = s.close()
	for at, now := 0, read(); at < len(now); at += page {
		if p := now[at:min(at+page, len(now))]; at >= len(taken) || !bytes.Equal(p, taken[at:at+len(p)]) { // written since
			lost = append(lost, make([]byte, max(0, at+len(p)-len(lost)))...)
			copy(lost[at:], p)
		}
	}
	if err := os.WriteFile(filepath.Join(disk, "head.db"), lost, 0o600); err != nil {
		t.Fatal(err)
	}
	s = begin(disk)
	defer s.close()
	if s.record.Mark != answered {
		t.Errorf("after the power failure the mark is %+v, want %+v", s.record.Mark, answered)
	}
}

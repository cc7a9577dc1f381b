package agent

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

// A head either reads the record that it saved last, or refuses to start.
func TestDamagedStore(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "head.db")
	s, err := openStore(dir)
	if err != nil {
		t.Fatal(err)
	}
	want := record{Epoch: "e", Mark: Mark{Attempt: 17}}
	saved := errors.Join(s.save(want), s.close())
	whole, err := os.ReadFile(path)
	if err := errors.Join(saved, err); err != nil {
		t.Fatal(err)
	}
	try := func(at int, content []byte) {
		if err := errors.Join(os.Remove(path), os.WriteFile(path, content, 0o600)); err != nil {
			t.Fatal(err)
		}
		s, err := openStore(dir)
		if err != nil {
			if !strings.Contains(err.Error(), path+" is damaged") || !strings.Contains(err.Error(), "move the file away") {
				t.Errorf("byte %d: %v", at, err)
			}
			return
		}
		defer s.close()
		if !reflect.DeepEqual(s.record, want) {
			t.Errorf("byte %d: the head goes on with %+v", at, s.record)
		}
	}
	for at, b := range whole {
		if b != 0 {
			flipped := bytes.Clone(whole)
			flipped[at] ^= 1
			try(at, flipped)
		}
		if at%1000 == 1 {
			try(at, whole[:at])
		}
	}
}

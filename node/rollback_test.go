package node

import (
	"os"
	"testing"

	"printq/node/nodepb"
)

// A promise that is read wrongly would end a sound member for good.
func TestDamagedPromisesAreIgnored(t *testing.T) {
	d := &dir{path: t.TempDir()}
	read := func(content []byte, cluster string) []*nodepb.Promise {
		if err := os.WriteFile(d.file(promisesFile), content, 0o600); err != nil {
			t.Fatal(err)
		}
		return d.promises(cluster).GetPromises()
	}
	b := encodePromises("c1", []*nodepb.Promise{{Member: 2, Term: 3, Index: 40}}, nil)
	if got := read(b, "c1"); len(got) != 1 || got[0].GetIndex() != 40 {
		t.Fatalf("a sound file gives %v", got)
	}
	if got := read(b, "c2"); got != nil {
		t.Errorf("another cluster reads %v", got)
	}
	for i := range b {
		if got := read(b[:i], "c1"); got != nil {
			t.Errorf("the first %d bytes give %v", i, got)
		}
		b[i] ^= 1
		if got := read(b, "c1"); got != nil {
			t.Errorf("a flipped bit in byte %d gives %v", i, got)
		}
		b[i] ^= 1
	}
}

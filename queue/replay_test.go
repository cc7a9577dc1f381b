package queue

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"testing"
)

// TestReplayV1 applies 4,000 random entries in cluster version 1, many of them with commands, fields and keywords of
// version 2. The expected sums are those that the released program (07a762b) computes from the same file.
func TestReplayV1(t *testing.T) {
	f, err := os.Open("testdata/entries-v1.json.gz")
	must(t, err)
	defer f.Close()
	z, err := gzip.NewReader(f)
	must(t, err)
	var entries []Entry
	must(t, json.NewDecoder(z).Decode(&entries))
	w, digests := newWorldAt(t, firstVersion), uint64(0)
	for _, e := range entries {
		w.replay(e)
		digests += w.Digest()
	}
	const want = "00ff154a8fa10a44c1136dd9be7bcd5eb94611732f931f5d4febae9b3dfe03c8 694bb95f074d7d85"
	if got := fmt.Sprintf("%x %x", w.Chain(), digests); got != want {
		t.Errorf("chain and digests are %s, want %s", got, want)
	}
}

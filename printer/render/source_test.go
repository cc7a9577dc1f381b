package render

import (
	"io"
	"testing"
)

func TestReadAtKeepsSeekOffset(t *testing.T) {
	first, second := make([]byte, blockSize), []byte("efgh")
	copy(first, "ab")
	copy(first[blockSize-2:], "cd")
	s := &source{size: blockSize + 4, blocks: [64]block{{1, first}, {2, second}}}

	p := make([]byte, 4)
	if n, err := s.ReadAt(p, blockSize-2); string(p[:n]) != "cdef" || err != nil {
		t.Errorf("across two blocks: got %q, %v", p[:n], err)
	}
	if n, err := s.ReadAt(p, blockSize+2); string(p[:n]) != "gh" || err != io.EOF {
		t.Errorf("at the end: got %q, %v", p[:n], err)
	}
	if n, err := s.Read(p[:2]); string(p[:n]) != "ab" || err != nil {
		t.Errorf("Read after ReadAt: got %q, %v, want the beginning", p[:n], err)
	}
}

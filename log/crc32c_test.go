package log_test

import (
	"testing"

	"printq/log"
)

// The checksum of RFC 3720, B.4, of the bytes 0 to 31.
func TestSum(t *testing.T) {
	b := make([]byte, 32)
	for i := range b {
		b[i] = byte(i)
	}
	if got := log.Checksum(b); got != 0x46dd794e {
		t.Fatalf("%#x", got)
	}
	if got := log.UpdateChecksum(log.Checksum(b[:7]), b[7:]); got != 0x46dd794e {
		t.Fatalf("in two parts: %#x", got)
	}
}

func BenchmarkSum(b *testing.B) {
	data := make([]byte, 64<<10)
	b.SetBytes(int64(len(data)))
	for b.Loop() {
		log.Checksum(data)
	}
}

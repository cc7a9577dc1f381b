//go:build !linux

package render

import "github.com/tetratelabs/wazero/experimental"

// limitMemory does nothing: only PDFium's memory is limited.
func limitMemory() error { return nil }

// A memory is what PDFium has. The system provides it only when it is used.
type memory []byte

func allocate(uint64, uint64) experimental.LinearMemory { return make(memory, maxMemory) }

func (m memory) Reallocate(size uint64) []byte {
	if size > uint64(len(m)) {
		outOfMemory(size)
	}
	return m[:size]
}

func (memory) Free() {}

func allocatePixels(size int) ([]byte, error) { return make([]byte, size), nil }

func freePixels([]byte) {}

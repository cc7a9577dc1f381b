package document

import "io"

// A Stored document can be read again and again.
type Stored struct {
	SHA256 []byte
	Size   int64
	File   io.ReaderAt
	// Format is what [Read] has found. It is empty for a job of edition 0.
	Format string
}

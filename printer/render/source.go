package render

import (
	"errors"
	"io"
)

// A file can be read by PDFium.
type file interface {
	io.ReadSeeker
	Size() int64
}

// A source reads the document from the client, in blocks of which it keeps some.
type source struct {
	pipe   pipe
	size   int64
	offset int64
	blocks [64]block // block n is kept at n modulo their number
}

type block struct {
	number int64 // from 1; 0: none
	data   []byte
}

func (s *source) Size() int64 { return s.size }

func (s *source) Seek(offset int64, whence int) (int64, error) {
	if whence != io.SeekStart || offset < 0 {
		return 0, errors.New("documents are read from an absolute offset")
	}
	s.offset = offset
	return offset, nil
}

func (s *source) Read(p []byte) (int, error) {
	n, err := s.readFromBlock(p, s.offset)
	s.offset += int64(n)
	return n, err
}

// ReadAt implements io.ReaderAt, but only for one goroutine at a time.
func (s *source) ReadAt(p []byte, offset int64) (int, error) {
	for total := 0; total < len(p); {
		n, err := s.readFromBlock(p[total:], offset+int64(total))
		if err != nil {
			return total, err
		}
		total += n
	}
	return len(p), nil
}

// readFromBlock reads from an offset, at most to the end of its block.
func (s *source) readFromBlock(p []byte, offset int64) (int, error) {
	if offset >= s.size {
		return 0, io.EOF
	}
	data, err := s.block(offset / blockSize)
	if err != nil {
		return 0, err
	}
	return copy(p, data[offset%blockSize:]), nil
}

func (s *source) block(n int64) ([]byte, error) {
	b := &s.blocks[n%int64(len(s.blocks))]
	if b.number == n+1 {
		return b.data, nil
	}
	need := section{n * blockSize, min(blockSize, s.size-n*blockSize)}
	if err := s.pipe.send(answer{Need: &need}); err != nil {
		return nil, err
	}
	if b.data == nil {
		b.data = make([]byte, blockSize)
	}
	b.number, b.data = 0, b.data[:need.Len]
	if _, err := io.ReadFull(s.pipe, b.data); err != nil {
		return nil, err
	}
	b.number = n + 1
	return b.data, nil
}

// A joined file consists of several ones.
type joined struct {
	parts  []file
	offset int64
}

func (j *joined) Size() (size int64) {
	for _, part := range j.parts {
		size += part.Size()
	}
	return size
}

func (j *joined) Seek(offset int64, _ int) (int64, error) {
	j.offset = offset
	return offset, nil
}

func (j *joined) Read(p []byte) (int, error) {
	at := j.offset
	for _, part := range j.parts {
		if at < part.Size() {
			_, _ = part.Seek(at, io.SeekStart) // an error would come back from Read
			n, err := part.Read(p)
			j.offset += int64(n)
			return n, err
		}
		at -= part.Size()
	}
	return 0, io.EOF
}

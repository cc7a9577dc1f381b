package document

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
)

// Info describes a document.
type Info struct {
	Format string
	// Pages is what one copy prints; 0: not known. Units is what [Split] cuts the document into, at least 1.
	Pages, Units uint32
}

func infoOf(format string, count *Counter) Info {
	return Info{Format: format, Pages: uint32(count.Pages()), Units: uint32(count.Units())}
}

// Describe describes a document that is in memory. An empty format is detected.
func Describe(document []byte, format string) Info {
	if format == "" {
		format = Sniff(document)
	}
	count := NewCounter(format)
	_, _ = count.Write(document)
	return infoOf(format, count)
}

// A ReadError says that a document could not be read to its end.
type ReadError struct{ Err error }

func (e *ReadError) Error() string { return fmt.Sprintf("read the document: %v", e.Err) }
func (e *ReadError) Unwrap() error { return e.Err }

// receive is [Read] for edition 0. An empty format is detected.
func receive[Stored any](body io.Reader, format string, store func(io.Reader) (Stored, error)) (Stored, Info, error) {
	source := &stickyReader{r: body}
	whole := io.Reader(source)
	if format == "" {
		format, whole = detect(source)
	}
	count := NewCounter(format)
	stored, err := store(io.TeeReader(whole, count))
	if err = cmp.Or(source.failure(), err); err != nil {
		var none Stored
		return none, Info{}, err
	}
	return stored, infoOf(format, count), nil
}

// detect finds the format of a document by reading its beginning. The returned reader reads all of the document.
func detect(body io.Reader) (format string, whole io.Reader) {
	source := &stickyReader{r: body}
	head := make([]byte, SniffLen)
	n, _ := io.ReadFull(source, head) // source returns the error again
	return Sniff(head[:n]), io.MultiReader(bytes.NewReader(head[:n]), source)
}

// A stickyReader keeps returning its first error. A socket reports a reset only once and then an orderly end, which
// would make half a document look complete.
type stickyReader struct {
	r   io.Reader
	err error
}

// failure returns a [ReadError] if the document has broken off.
func (s *stickyReader) failure() error {
	if s.err == nil || s.err == io.EOF {
		return nil
	}
	return &ReadError{s.err}
}

func (s *stickyReader) Read(p []byte) (n int, err error) {
	if s.err != nil {
		return 0, s.err
	}
	n, s.err = s.r.Read(p)
	return n, s.err
}

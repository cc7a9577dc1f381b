package document

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

// A socket reports its error once, and an end after that, as Linux does.
type socket struct {
	io.Reader
	err error
}

func (s *socket) Read(p []byte) (int, error) {
	n, err := s.Reader.Read(p)
	if err == io.EOF && s.err != nil {
		err, s.err = s.err, nil
	}
	return n, err
}

// TestReceive: a body that breaks off makes no document, wherever it breaks, however it is read, and even if the store
// notices nothing.
func TestReceive(t *testing.T) {
	reset := errors.New("connection reset by peer")
	type reader = func(io.Reader) io.Reader
	fronts := map[string]reader{
		"plain":         func(r io.Reader) io.Reader { return r },
		"byte by byte":  iotest.OneByteReader,
		"early error":   iotest.DataErrReader,
		"format before": func(r io.Reader) io.Reader { _, r = detect(r); return r },
	}
	stores := map[string]func(io.Reader) ([]byte, error){
		"reads all": io.ReadAll,
		"forgets errors": func(r io.Reader) ([]byte, error) {
			b := bufio.NewReader(r)
			_, _ = b.Peek(4096)
			all, _ := io.ReadAll(b)
			return all, nil
		},
	}
	for name, front := range fronts {
		for how, store := range stores {
			for _, format := range []string{"", Text} {
				for _, size := range []int{0, 1, SniffLen - 1, SniffLen, SniffLen + 1, 5000, 300_000} {
					document := strings.Repeat("x", size)
					got, info, err := receive(front(&socket{strings.NewReader(document), reset}), format, store)
					if broken, ok := errors.AsType[*ReadError](err); !ok || broken.Err != reset || got != nil || info != (Info{}) {
						t.Errorf("%s, %s, broken after %d bytes: %d bytes, %v, %v", name, how, size, len(got), info, err)
					}
					got, info, err = receive(front(strings.NewReader(document)), format, store)
					if err != nil || string(got) != document || size > 0 && info != (Info{Text, 1, 1}) {
						t.Errorf("%s, %s, %d bytes: %d bytes, %v, %v", name, how, size, len(got), info, err)
					}
				}
			}
		}
	}
}

func TestReceiveStoreFails(t *testing.T) {
	full := errors.New("disk is full")
	_, _, err := receive(strings.NewReader("x"), "", func(io.Reader) (int, error) { return 1, full })
	if err != full {
		t.Error(err)
	}
}

func TestDescribe(t *testing.T) {
	for _, d := range documents {
		_, want, err := receive(strings.NewReader(d.document), d.format, io.ReadAll)
		if got := Describe([]byte(d.document), d.format); got != want || err != nil {
			t.Errorf("%s: %v in memory, %v received, %v", d.name, got, want, err)
		}
	}
	if got := Describe(bytes.Repeat([]byte("one\f"), 3), ""); got != (Info{Text, 3, 3}) {
		t.Error(got)
	}
}

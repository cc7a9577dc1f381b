package harness

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strings"
)

// A Body is a document or a page that can be read repeatedly. It need not be in memory.
type Body struct {
	Size int64
	Open func() (io.ReadCloser, error)
}

// InMemory returns the body that b holds.
func InMemory(b []byte) Body {
	return Body{int64(len(b)), func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(b)), nil }}
}

// InFile returns the body that a file of that size holds.
func InFile(path string, size int64) Body {
	return Body{size, func() (io.ReadCloser, error) { return os.Open(path) }}
}

// Noise is head followed by random bytes. The same seed gives the same bytes.
func Noise(head string, size int64, seed uint64) Body {
	return Body{size, func() (io.ReadCloser, error) {
		key := [32]byte{}
		copy(key[:], fmt.Sprintf("%032d", seed))
		r := io.MultiReader(strings.NewReader(head), rand.NewChaCha8(key))
		return io.NopCloser(io.LimitReader(r, size)), nil
	}}
}

// SHA256 returns the hash of the body in hexadecimal.
func (b Body) SHA256() (string, error) {
	r, err := b.Open()
	if err != nil {
		return "", err
	}
	defer r.Close()
	h := sha256.New()
	if _, err := io.Copy(h, r); err != nil {
		return "", err
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}

// CompareBodies returns an error that says where two bodies differ, or nil.
func CompareBodies(want, got Body) error {
	w, err := want.Open()
	if err != nil {
		return err
	}
	defer w.Close()
	g, err := got.Open()
	if err != nil {
		return err
	}
	defer g.Close()
	a, b := make([]byte, 64<<10), make([]byte, 64<<10)
	for at := 0; ; {
		n, wantErr := io.ReadFull(w, a)
		m, gotErr := io.ReadFull(g, b)
		if n != m || !bytes.Equal(a[:n], b[:m]) {
			return fmt.Errorf("byte %d differs, or one ends there", at+common(a[:n], b[:m]))
		}
		at += n
		if wantErr != nil || gotErr != nil {
			return errors.Join(unlessEnd(wantErr), unlessEnd(gotErr))
		}
	}
}

func common(a, b []byte) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

func unlessEnd(err error) error {
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return nil
	}
	return err
}

// CopyTo writes a body to w.
func CopyTo(w io.Writer, b Body) error {
	r, err := b.Open()
	if err != nil {
		return err
	}
	defer r.Close()
	_, err = io.Copy(w, r)
	return err
}

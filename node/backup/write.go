package backup

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"

	"filippo.io/age"
)

// Write writes a backup of what snapshot writes. With recipients, it is encrypted to them. After an error, what was
// written is no valid backup.
func Write(w io.Writer, h Header, recipients []age.Recipient, snapshot func(io.Writer) error) error {
	if len(recipients) == 0 {
		if h.Authority != "" {
			return errors.New("a backup with the certificate authority's key must be encrypted")
		}
		return writePlain(w, h, snapshot)
	}
	encrypted, err := age.Encrypt(w, recipients...)
	if err != nil {
		return fmt.Errorf("encrypt the backup: %w", err)
	}
	if err := writePlain(encrypted, h, snapshot); err != nil {
		return err
	}
	return encrypted.Close()
}

func writePlain(w io.Writer, h Header, snapshot func(io.Writer) error) error {
	header, err := json.Marshal(h)
	if err != nil {
		return err
	}
	sum := sha256.New()
	f := &frameWriter{io.MultiWriter(w, sum), sum}
	if _, err := io.WriteString(f.w, magic+version); err != nil {
		return err
	}
	if err := f.frame(header); err != nil {
		return err
	}
	buffered := bufio.NewWriterSize(f, maxFrame)
	if err := snapshot(buffered); err != nil {
		return err
	}
	if err := buffered.Flush(); err != nil {
		return err
	}
	return f.frame(nil)
}

// A frameWriter puts what it is given into frames. All that goes to w also goes to sum.
type frameWriter struct {
	w   io.Writer
	sum hash.Hash
}

func (f *frameWriter) Write(p []byte) (n int, err error) {
	for n < len(p) && err == nil {
		payload := p[n:min(len(p), n+maxFrame)]
		if err = f.frame(payload); err == nil {
			n += len(payload)
		}
	}
	return n, err
}

func (f *frameWriter) frame(payload []byte) error {
	if _, err := f.w.Write(binary.BigEndian.AppendUint32(nil, uint32(len(payload)))); err != nil {
		return err
	}
	if _, err := f.w.Write(payload); err != nil {
		return err
	}
	_, err := f.w.Write(f.sum.Sum(nil))
	return err
}

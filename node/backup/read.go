package backup

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"

	"filippo.io/age"
	"filippo.io/age/armor"
)

// A Reader reads the snapshot in a backup. It returns io.EOF only if the backup is complete and nothing follows it.
type Reader struct {
	Header    Header
	Encrypted bool

	file    *source
	r       io.Reader // file, or what is decrypted of it
	sum     hash.Hash
	buffer  []byte
	payload []byte // what is left of the current frame
	err     error
}

// A source counts the bytes of the file, and keeps the error of reading it, which says nothing about the backup.
type source struct {
	r    io.Reader
	read int64
	err  error
}

func (s *source) Read(p []byte) (int, error) {
	n, err := s.r.Read(p)
	s.read += int64(n)
	if err != io.EOF {
		s.err = err
	}
	return n, err
}

// Open reads the header of a backup. The identities are needed if it is encrypted.
func Open(file io.Reader, identities []age.Identity) (*Reader, error) {
	r := &Reader{file: &source{r: file}, sum: sha256.New(), buffer: make([]byte, maxFrame)}
	if err := r.decrypt(identities); err != nil {
		return nil, err
	}
	if err := r.readMagic(); err != nil {
		return nil, err
	}
	header, err := r.frame()
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(header, &r.Header); err != nil {
		return nil, fmt.Errorf("%w: its header: %w", ErrFormat, err)
	}
	return r, nil
}

// decrypt sets r.r to the plain backup.
func (r *Reader) decrypt(identities []age.Identity) error {
	buffered := bufio.NewReader(r.file)
	start, _ := buffered.Peek(len(armor.Header))
	r.r = buffered
	switch {
	case string(start) == armor.Header:
		r.r = armor.NewReader(buffered)
	case !bytes.HasPrefix(start, []byte("age-encryption.org/")):
		return r.file.err
	}
	if len(identities) == 0 {
		return fmt.Errorf("%w: give its key with --identity FILE", errKey)
	}
	plain, err := age.Decrypt(r.r, identities...)
	if _, wrong := errors.AsType[*age.NoIdentityMatchError](err); wrong {
		return fmt.Errorf("%w, and not to this key: give the one that belongs to its --recipient", errKey)
	} else if err != nil {
		return r.failed(err)
	}
	r.r, r.Encrypted = plain, true
	return nil
}

func (r *Reader) readMagic() error {
	line := make([]byte, len(magic+version))
	n, err := io.ReadFull(r.r, line)
	switch text := string(line[:n]); {
	case text == magic+version:
		r.sum.Write(line)
		return nil
	case n == 0 && err == io.EOF:
		return fmt.Errorf("%w: the file is empty", ErrFormat)
	case strings.HasPrefix(magic+version, text):
		return r.failed(err)
	case text == magic+"1\r":
		return fmt.Errorf("%w: its line ends were converted: copy it in binary mode", errCorrupt)
	case strings.HasPrefix(text, magic):
		return fmt.Errorf("%w: it has format %q: install a newer printq", ErrFormat, strings.TrimSpace(text[len(magic):]))
	case strings.HasPrefix(text, "\xff\xfe"):
		return fmt.Errorf("%w: it was saved as text, as PowerShell's > does: let printq backup write the file", ErrFormat)
	}
	return fmt.Errorf("%w: it does not begin with %q; if it was compressed, unpack it first", ErrFormat, strings.TrimSpace(magic))
}

// frame reads and checks the next frame. Its payload is valid until the next call.
func (r *Reader) frame() ([]byte, error) {
	var length [4]byte
	if _, err := io.ReadFull(r.r, length[:]); err != nil {
		return nil, r.failed(err)
	}
	size := binary.BigEndian.Uint32(length[:])
	if size > maxFrame {
		return nil, r.failed(errChecksum)
	}
	payload, sum := r.buffer[:size], make([]byte, sha256.Size)
	for _, part := range [][]byte{payload, sum} {
		if _, err := io.ReadFull(r.r, part); err != nil {
			return nil, r.failed(err)
		}
	}
	r.sum.Write(length[:])
	r.sum.Write(payload)
	if !bytes.Equal(sum, r.sum.Sum(nil)) {
		return nil, r.failed(errChecksum)
	}
	r.sum.Write(sum)
	return payload, nil
}

var errChecksum = errors.New("a checksum does not match")

// failed explains why the backup cannot be read on.
func (r *Reader) failed(err error) error {
	switch {
	case r.file.err != nil:
		return r.file.err
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("%w: it is cut off after %d bytes", errCorrupt, r.file.read)
	}
	return fmt.Errorf("%w before byte %d: %v", errCorrupt, r.file.read, err)
}

// Read implements io.Reader.
func (r *Reader) Read(p []byte) (int, error) {
	if len(r.payload) == 0 && r.err == nil {
		if r.payload, r.err = r.frame(); r.err == nil && len(r.payload) == 0 {
			r.err = r.end()
		}
	}
	if r.err != nil {
		return 0, r.err
	}
	n := copy(p, r.payload)
	r.payload = r.payload[n:]
	return n, nil
}

// Err returns the error that Read has met, or nil.
func (r *Reader) Err() error {
	if r.err == io.EOF {
		return nil
	}
	return r.err
}

// end returns io.EOF if nothing follows the last frame.
func (r *Reader) end() error {
	switch _, err := io.ReadFull(r.r, r.buffer[:1]); err {
	case io.EOF:
		return io.EOF
	case nil:
		return r.failed(errors.New("data follows its end"))
	default:
		return r.failed(err)
	}
}

package ipp

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"os"

	"github.com/OpenPrinting/goipp"
)

// Limits of the attributes in a request. Real clients send a few KiB, with collections nested three deep.
const (
	maxMessage    = 64 << 10 // bytes
	maxAttributes = 1024     // including members of collections
	maxDepth      = 8        // of nested collections
)

// headerLen is the length of a message's version, operation and request-id.
const headerLen = 8

// maxField is the largest length of a value that goipp can encode. No longer one is read, because unsupported values are sent back.
const maxField = 1<<15 - 1

// maxValue returns how many bytes the standard allows in a value, apart from its language (RFC 8011 §5.1, RFC 8010 §3.9).
func maxValue(syntax goipp.Tag) int {
	switch syntax {
	case goipp.TagText, goipp.TagTextLang, goipp.TagURI, goipp.TagString:
		return 1023
	case goipp.TagName, goipp.TagNameLang, goipp.TagKeyword, goipp.TagMimeType, goipp.TagMemberName:
		return 255
	case goipp.TagURIScheme, goipp.TagCharset, goipp.TagLanguage:
		return 63
	}
	return maxField
}

// A scanner reads a message up to the end of its attributes, and no byte of the document that follows. It checks the limits
// as it reads, because goipp's decoder recurses into collections and allocates whatever lengths the message claims.
type scanner struct {
	r          *bufio.Reader
	raw        []byte
	groups     int
	attributes int
	depth      int
}

// scan returns the bytes of one message. After an error it returns what was read so far, so that the response can repeat
// the request-id.
func scan(r *bufio.Reader) ([]byte, error) {
	s := scanner{r: r, raw: make([]byte, 0, 1024)}
	if _, err := s.next(headerLen); err != nil {
		return s.raw, err
	}
	for {
		tag, err := s.next(1)
		if err != nil {
			return s.raw, err
		}
		switch t := goipp.Tag(tag[0]); {
		case t.IsDelimiter() && s.depth > 0:
			return s.raw, badRequest("the request is malformed: a group ends inside a collection")
		case t == goipp.TagEnd:
			return s.raw, nil
		case t.IsDelimiter(): // one byte, but a whole group once it is decoded
			if s.groups++; s.groups > maxAttributes {
				return s.raw, fail(goipp.StatusErrorRequestEntity, "the request has more than %d groups", maxAttributes)
			}
		default:
			if err := s.attribute(t); err != nil {
				return s.raw, err
			}
		}
	}
}

// attribute reads the name and the value that follow a value tag.
func (s *scanner) attribute(tag goipp.Tag) error {
	name, err := s.field()
	if err != nil {
		return err
	}
	value, err := s.field()
	if err != nil {
		return err
	}
	if len(name) > 0 || tag == goipp.TagMemberName {
		s.attributes++
	}
	switch tag {
	case goipp.TagBeginCollection:
		s.depth++
	case goipp.TagEndCollection:
		s.depth--
	}
	switch {
	case s.attributes > maxAttributes:
		return fail(goipp.StatusErrorRequestEntity, "the request has more than %d attributes", maxAttributes)
	case s.depth > maxDepth:
		return fail(goipp.StatusErrorRequestEntity, "the request nests collections more than %d deep", maxDepth)
	case s.depth < 0:
		return badRequest("the request is malformed: a collection ends that did not begin")
	case tag.Type() == goipp.TypeInvalid:
		return badRequest("attribute %.64q has the unknown value tag %#02x", name, int(tag))
	case len(value) > maxField:
		return fail(goipp.StatusErrorRequestValue, "a value of %.64q must be at most %d bytes, got %d", name, maxField, len(value))
	}
	return nil
}

// field reads a two-byte length and as many bytes.
func (s *scanner) field() ([]byte, error) {
	length, err := s.next(2)
	if err != nil {
		return nil, err
	}
	return s.next(int(binary.BigEndian.Uint16(length)))
}

// next reads the next n bytes of the message.
func (s *scanner) next(n int) ([]byte, error) {
	at := len(s.raw)
	if at+n > maxMessage {
		return nil, fail(goipp.StatusErrorRequestEntity, "the attributes of the request are larger than %d bytes", maxMessage)
	}
	s.raw = append(s.raw, make([]byte, n)...)
	got, err := io.ReadFull(s.r, s.raw[at:])
	if err == nil {
		return s.raw[at:], nil
	}
	s.raw = s.raw[:at+got]
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return nil, badRequest("the request is incomplete: send it again")
	case errors.Is(err, os.ErrDeadlineExceeded):
		return nil, fail(goipp.StatusErrorTimeout, "the request stopped arriving: send it again")
	}
	return nil, badRequest("the request could not be read: %v: send it again", err)
}

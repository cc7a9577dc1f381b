package escpos

import (
	"bufio"
	"bytes"
	"io"
	"regexp"
	"strconv"
)

// A Kind says which command an Answer belongs to.
type Kind int

// The kinds of answers.
const (
	RealTime    Kind = iota + 1 // to any DLE EOT; it does not say to which
	InOrder                     // to GS r, or to another command that is answered with one byte in its turn
	Automatic                   // automatic status
	Processed                   // to GS ( H
	PowerOn                     // the notice after a restart, if memory switch 1-1 is on
	Text                        // to GS I and GS g 2
	WholeStatus                 // of a Star printer, which sends the same block on request and automatically
	Switch                      // to GS ( E, function 4; it does not say which memory switch was read
)

// AskFirstSwitch is GS ( E, function 4, for memory switch 1. It is answered with a Switch in its turn, and changes nothing.
const AskFirstSwitch = "\x1d(E\x02\x00\x04\x01"

// PowerOnNotice is the bit of memory switch 1 that makes an Epson send a PowerOn answer.
const PowerOnNotice = 1

// AskModel is GS I for the maker and the model. Each is answered with a Text, in its turn.
const AskModel = "\x1dIB\x1dIC"

// An Answer is something that the printer has sent.
type Answer struct {
	Kind   Kind
	Byte   byte   // of RealTime, InOrder and Switch
	Status Status // of Automatic and WholeStatus
	ID     string // of Processed and Text
}

// Cuts returns the number in an answer to AskCuts, which is a Text of one to ten digits. The answer does not name its query, so a
// document's own GS g 2 or GS I can get an answer of the same form.
func (a Answer) Cuts() (n uint64, ok bool) {
	n, err := strconv.ParseUint(a.ID, 10, 64)
	return n, err == nil && a.Kind == Text && len(a.ID) <= 10
}

// A Reader reads answers. It skips all others, such as those to the queries in a document.
type Reader struct{ r *bufio.Reader }

// NewReader returns a Reader that reads ahead in r.
func NewReader(r io.Reader) *Reader { return &Reader{bufio.NewReader(r)} }

// Next returns the next answer. Its only errors are those of reading.
func (r *Reader) Next() (Answer, error) {
	for {
		b, err := r.byte()
		var a Answer
		switch {
		case err != nil:
		case b&0x93 == 0x12:
			a = Answer{Kind: RealTime, Byte: b}
		case b&0x90 == 0:
			a = Answer{Kind: InOrder, Byte: b}
		case b&0x93 == 0x10:
			a, err = r.automatic(b)
		case b == 0x35, b == 0x37, b == 0x3b, b == 0x3d, b == 0x5f:
			a, err = r.block(b)
		}
		if a.Kind != 0 || err != nil {
			return a, err
		}
	}
}

// byte skips XON and XOFF, which a serial printer may send in the middle of an answer.
func (r *Reader) byte() (byte, error) {
	for {
		if b, err := r.r.ReadByte(); err != nil || b != 0x11 && b != 0x13 {
			return b, err
		}
	}
}

// automatic reads the other three bytes of an automatic status. It returns no answer if they are something else.
func (r *Reader) automatic(first byte) (a Answer, err error) {
	var rest [3]byte
	for i := range rest {
		if rest[i], err = r.byte(); err != nil {
			return a, err
		}
		if rest[i]&0x90 != 0 {
			return a, r.r.UnreadByte()
		}
	}
	return Answer{Kind: Automatic, Status: Status{
		CoverOpen: first&0x20 != 0, Fault: rest[0]&0x6c != 0, NoPaper: rest[1]&0x0c != 0, PaperLow: rest[1]&0x03 != 0,
	}}, nil
}

// maxBlock limits what a stray byte that looks like a header can hide.
const maxBlock = 256

// switchAnswer has the bits of a memory switch from 8 to 1.
var switchAnswer = regexp.MustCompile(`^\x37\x21[01]{8}$`)

// block reads from a header to NUL. It returns no answer unless that is a process ID, a text, a memory switch or the power-on notice.
func (r *Reader) block(header byte) (Answer, error) {
	const prefix = "\x37\x22"
	for data := []byte{header}; len(data) < maxBlock; {
		b, err := r.byte()
		switch start := len(data) - len(prefix) - idSize; {
		case err != nil:
			return Answer{}, err
		case b == 0 && start >= 0 && string(data[start:start+len(prefix)]) == prefix:
			return Answer{Kind: Processed, ID: string(data[start+len(prefix):])}, nil
		case b == 0 && bytes.HasSuffix(data, []byte("\x3b\x31")): // a restart can leave a torn block or noise before it
			return Answer{Kind: PowerOn}, nil
		case b == 0 && switchAnswer.Match(data):
			bits, _ := strconv.ParseUint(string(data[2:]), 2, 8)
			return Answer{Kind: Switch, Byte: byte(bits)}, nil
		case b == 0 && header == '_':
			return Answer{Kind: Text, ID: string(data[1:])}, nil
		case b == 0:
			return Answer{}, nil
		case b&0xf3 == 0x12: // no text: a real-time status
			return Answer{}, r.r.UnreadByte()
		}
		data = append(data, b)
	}
	return Answer{}, nil
}

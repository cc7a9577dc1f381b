package peer

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"google.golang.org/protobuf/proto"

	"printq/log"
	"printq/node/consensus"
)

// After the hello of an urgent or bulk connection come frames, and nothing goes back.
//
//	0  4  length of the body + 1; 0: goodbye, the last frame, which consists of these four bytes
//	4  4  CRC-32C of what follows
//	8  1  kind
//	9     body
const frameHead = 9

// errFrame: what arrived is not a frame. The connection is closed; the member may be well.
var errFrame = errors.New("damaged frame")

// errGoodbye: the other side ended the connection in an orderly way.
var errGoodbye = errors.New("goodbye")

var goodbye = []byte{0, 0, 0, 0}

// appendFrame appends a frame as it travels.
func appendFrame(b []byte, f consensus.Frame) []byte {
	begin := len(b)
	b = append(b, make([]byte, frameHead)...)
	b[begin+8] = f.Kind
	b, err := proto.MarshalOptions{}.MarshalAppend(b, f.Message)
	if err != nil {
		panic(fmt.Sprintf("peer: encode frame %d: %v", f.Kind, err)) // a message that this program made
	}
	binary.BigEndian.PutUint32(b[begin:], uint32(len(b)-begin-frameHead)+1)
	binary.BigEndian.PutUint32(b[begin+4:], log.Checksum(b[begin+8:]))
	return b
}

// A frameReader reads frames. A body is valid until the next call.
type frameReader struct {
	r        *bufio.Reader
	maxFrame int
	buf      []byte
}

func newFrameReader(r io.Reader, maxFrame int) *frameReader {
	return &frameReader{r: bufio.NewReaderSize(r, pieceSize), maxFrame: maxFrame}
}

// next returns errGoodbye, errFrame, or the error of the connection: io.EOF if it ended between two frames.
func (f *frameReader) next() (kind byte, body []byte, err error) {
	var head [frameHead]byte
	if _, err := io.ReadFull(f.r, head[:4]); err != nil {
		return 0, nil, err
	}
	n := int64(binary.BigEndian.Uint32(head[:]))
	if n == 0 {
		return 0, nil, errGoodbye
	}
	if n+frameHead-1 > int64(f.maxFrame) {
		return 0, nil, fmt.Errorf("%w: %d bytes, the limit is %d", errFrame, n, f.maxFrame)
	}
	if _, err := io.ReadFull(f.r, head[4:]); err != nil {
		return 0, nil, noEOF(err)
	}
	if int64(cap(f.buf)) < n || cap(f.buf) > keepBuffer && n <= keepBuffer {
		f.buf = make([]byte, n)
	}
	body = f.buf[:n-1]
	if _, err := io.ReadFull(f.r, body); err != nil {
		return 0, nil, noEOF(err)
	}
	if log.UpdateChecksum(log.Checksum(head[8:]), body) != binary.BigEndian.Uint32(head[4:]) {
		return 0, nil, fmt.Errorf("%w: the checksum of %d bytes does not match", errFrame, n)
	}
	return head[8], body, nil
}

// keepBuffer is how large a buffer is kept from one frame to the next.
const keepBuffer = 4 << 20

func noEOF(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}

package zpl

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"sync"

	"github.com/klauspost/compress/zlib"
)

// This file reads and writes Z64, a compressed encoding for the graphics of ZPL. The data is compressed with zlib, written in base64,
// and followed by a checksum (Zebra, ZPL II Programming Guide, appendix on alternative data compression).

const prefix = ":Z64:"

// compressors are reused, because each takes most of a megabyte.
var compressors = sync.Pool{New: func() any { return zlib.NewWriter(nil) }}

// EncodeZ64 writes to w what the function fill writes, in Z64. It ignores errors, so w must keep them, as a bufio.Writer does.
func EncodeZ64(w io.Writer, fill func(io.Writer)) {
	_, _ = io.WriteString(w, prefix)
	var sum crc16
	text := base64.NewEncoder(base64.StdEncoding, io.MultiWriter(w, &sum))
	z := compressors.Get().(*zlib.Writer)
	defer compressors.Put(z)
	z.Reset(text)
	fill(z)
	_ = z.Close()
	_ = text.Close()
	_, _ = fmt.Fprintf(w, ":%04X", sum)
}

// DecodeZ64 returns the data that the text encodes, or nil unless the checksum is right and the data has exactly size bytes.
func DecodeZ64(text []byte, size int) []byte {
	text, isZ64 := bytes.CutPrefix(text, []byte(prefix))
	text, checksum, _ := bytes.Cut(text, []byte(":"))
	var sum crc16
	for line := range bytes.FieldsSeq(text) {
		_, _ = sum.Write(line)
	}
	z, err := zlib.NewReader(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(text)))
	if err != nil || !isZ64 || !bytes.EqualFold(checksum, fmt.Appendf(nil, "%04X", sum)) {
		return nil
	}
	data, err := io.ReadAll(io.LimitReader(z, int64(size)+1))
	if err != nil || len(data) != size {
		return nil
	}
	return data
}

// crc16 is the checksum of what is written to it, with the polynomial of the CCITT and the initial value 0.
type crc16 uint16

func (c *crc16) Write(p []byte) (int, error) {
	for _, b := range p {
		*c ^= crc16(b) << 8
		for range 8 {
			carry := *c >> 15
			*c = *c<<1 ^ carry*0x1021
		}
	}
	return len(p), nil
}

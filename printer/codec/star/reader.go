package star

import (
	"bufio"
	"bytes"
	"io"
	"slices"

	"printq/printer/codec/escpos"
)

// Read passes on a printer's answers, as their equivalents in ESC/POS, until reading fails or take returns false.
// It skips all others, such as those to the queries in a document. In an answer of the kind InOrder or Processed, Byte is the printer's counter.
func Read(from io.Reader, take func(escpos.Answer) bool) error {
	var recent []byte // since the last answer
	var counter byte
	for r := bufio.NewReader(from); ; {
		b, err := r.ReadByte()
		if err != nil {
			return err
		}
		recent = append(recent[max(0, len(recent)-maxBlock):], b)
		var a escpos.Answer
		if reply := recent[max(0, len(recent)-8):]; len(reply) == 8 && string(reply[:3]) == endCounter && reply[3] <= 1 && b == 0 {
			a = escpos.Answer{Kind: escpos.InOrder, Byte: reply[6]}
			if reply[3] == 1 {
				a = escpos.Answer{Kind: escpos.Processed, ID: string(reply[4:6]), Byte: reply[6]}
			}
			// There is no power-on notice, but the counter starts again from zero.
			if reply[6] == reply[3] && counter != 0 && !take(escpos.Answer{Kind: escpos.PowerOn}) {
				return nil
			}
			counter = reply[6]
		} else if block := lastBlock(recent); block != nil {
			a = escpos.Answer{Kind: escpos.WholeStatus, Status: escpos.Status{
				CoverOpen: block[2]&0x20 != 0, Fault: block[3]&0x6c != 0 || block[4]&0x0e != 0, NoPaper: block[5]&0x08 != 0, PaperLow: block[5]&0x06 != 0,
			}}
		} else {
			continue
		}
		recent = nil
		if !take(a) {
			return nil
		}
	}
}

// BeginsWithStatus reports whether an unknown printer's first bytes are a status block. Text can have the same fixed bits, but no zero byte.
func BeginsWithStatus(from io.Reader) bool {
	var first bytes.Buffer
	err := Read(io.TeeReader(io.LimitReader(from, maxBlock), &first), func(a escpos.Answer) bool { return a.Kind != escpos.WholeStatus })
	return err == nil && slices.Contains(first.Bytes(), 0)
}

const minBlock, maxBlock = 7, 15

// lastBlock returns the status block with which data ends, or nil. The first byte has the length, and all bytes have some fixed bits.
//
// A network interface sends each other answer after such a block, with a length and a type in ASCII digits. Digits do not have the fixed bits,
// so those bytes are skipped.
func lastBlock(data []byte) []byte {
	data = slices.DeleteFunc(slices.Clone(data), func(b byte) bool { return b == 0x11 || b == 0x13 }) // XON and XOFF
	for n := minBlock; n <= len(data); n++ {
		block := data[len(data)-n:]
		isHeader := block[0]&0x91 == 1 && int(block[0]>>1&7|block[0]>>2&8) == n && block[1]&0x11 == 0
		if isHeader && !slices.ContainsFunc(block[2:], func(b byte) bool { return b&0x91 != 0 }) {
			return block
		}
	}
	return nil
}

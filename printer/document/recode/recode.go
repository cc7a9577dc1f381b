// Package recode converts labels and receipts from the character set that their sender has stated to UTF-8.
package recode

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"io"
	"regexp"
	"slices"
	"unicode/utf8"

	"printq/internal/texts/charset"
	"printq/printer/codec/escpos"
	"printq/printer/document"
	"printq/printer/language"
	"printq/queue"
)

// maxRecoded is the size in bytes of the largest document that ToUTF8 converts.
const maxRecoded = 1 << 20

// ToUTF8 converts the text of a document in ZPL or a receipt language from h.Charset to UTF-8, which the driver then adapts to the
// printer. It returns any other document unchanged. done says that the document now prints the letters that the sender meant: it has
// been converted, or selects a code page itself. The error is a [document.ReadError] or a [document.ErrUnreadable].
func ToUTF8(body io.Reader, h document.Hints) (_ io.Reader, done bool, _ error) {
	isCodePage := !slices.Contains([]string{"", "utf-8", "us-ascii"}, h.Charset) && charset.ExtendsASCII(h.Charset)
	if !isCodePage || h.Raw || h.TextOnly || h.Edition < queue.TextEdition {
		return body, false, nil
	}
	data, err := io.ReadAll(io.LimitReader(body, maxRecoded+1))
	if err != nil {
		return nil, false, &document.ReadError{Err: err}
	}
	unchanged := io.MultiReader(bytes.NewReader(data), body)
	if len(data) > maxRecoded {
		return unchanged, false, nil
	}
	_, found, _ := document.Read(bytes.NewReader(data), h, func(r io.Reader) (int64, error) { return io.Copy(io.Discard, r) }) // the caller reads it again
	r := recoder{charset: h.Charset}
	switch {
	case found.Format == document.ZPL && zplSelects.Match(data):
		return unchanged, true, nil
	case found.Format == document.ZPL && !zplBinary.Match(data):
		r.labels(data)
	case language.Of(found.Format).Paper == language.Receipts:
		if escpos.SelectsCharacters(data, document.NextCommand(found.Format)) {
			return unchanged, true, nil
		}
		r.receipt(data, document.NextCommand(found.Format))
	default:
		return unchanged, false, nil
	}
	if r.hasC1 && h.Charset == "iso-8859-1" { // programs use this character set to carry the bytes of the printer's own code page
		return unchanged, false, nil
	}
	if r.invalid {
		return nil, false, fmt.Errorf("%w: its text is not valid in the character set %s: correct charset, or leave it out", document.ErrUnreadable, h.Charset)
	}
	return bytes.NewReader(r.out), true, nil
}

var (
	zplSelects = regexp.MustCompile(`(?i)\^CI(0*[1-9]|0+,)`) // ^CI0 is only the factory setting
	zplBinary  = regexp.MustCompile(`(?i)\^GF[BC]|~D[YU]|[\^~]CC[^^]`)
	zplBarcode = regexp.MustCompile(`(?i)\^B[^Y]`)
	zplEscapes = regexp.MustCompile(`(?i)\^FH([^^\r\n]?)`)
)

// A recoder collects a document whose text is converted to UTF-8.
type recoder struct {
	charset string
	out     []byte
	invalid bool
	hasC1   bool // the text has a byte that is no letter in ISO 8859
}

func (r *recoder) text(text []byte) {
	r.hasC1 = r.hasC1 || slices.ContainsFunc(text, func(b byte) bool { return 0x80 <= b && b < 0xa0 })
	text, err := charset.Decoder(r.charset).Bytes(text)
	r.out, r.invalid = append(r.out, text...), r.invalid || err != nil || bytes.ContainsRune(text, utf8.RuneError)
}

// labels converts all fields but barcodes, whose value is their bytes.
func (r *recoder) labels(zpl []byte) {
	for field := range bytes.SplitAfterSeq(zpl, []byte("^FS")) {
		if zplBarcode.Match(field) {
			r.out = append(r.out, field...)
			continue
		}
		if m := zplEscapes.FindSubmatch(field); m != nil {
			field = unescapeLetters(field, append(bytes.Clone(m[1]), '_')[0])
		}
		r.text(field)
	}
}

// unescapeLetters is like [document.UnescapeField], but keeps the escapes of ASCII, which may hide a command's prefix.
func unescapeLetters(field []byte, escape byte) (out []byte) {
	for len(field) > 0 {
		b, size := field[0], 1
		if b == escape && len(field) > 2 {
			if decoded, err := hex.AppendDecode(nil, field[1:3]); err == nil && decoded[0] >= utf8.RuneSelf {
				b, size = decoded[0], 3
			}
		}
		out, field = append(out, b), field[size:]
	}
	return out
}

func (r *recoder) receipt(receipt []byte, next func([]byte) (int, escpos.Effect)) {
	for part, isText := range escpos.Parts(receipt, next) {
		if isText {
			r.text(part)
		} else {
			r.out = append(r.out, part...)
		}
	}
}

package document

import (
	"bytes"
	"io"
	"strings"

	"printq/internal/texts"
	"printq/printer/codec/escpos"
	"printq/printer/codec/star"
)

const (
	// maxPieceText is enough for a person to recognize a label or receipt, in bytes.
	maxPieceText = 8 << 10
	// maxReceipts is how much of an ESC/POS document is searched for text, in bytes.
	maxReceipts = 32 << 20
	imageMark   = "[image]"
)

// PieceText returns the text of one label or receipt of an EPL, TSPL, ESC/POS or Star document, numbered from 1. It is in UTF-8 for ESC/POS,
// and otherwise in the document's code page. It includes the content of barcodes, and is cut after 8 KiB. pieces is the number of labels or receipts; 0: not known.
func PieceText(format string, document io.Reader, piece int) (text []byte, pieces int, err error) {
	if format = Canonical(format); isReceipt(format) {
		read := escpos.ReceiptText
		if isStar(format) {
			read = star.ReceiptText
		}
		var data []byte
		data, err = io.ReadAll(io.LimitReader(document, maxReceipts))
		text, pieces = read(data, piece, imageMark)
	} else {
		l := &labelText{lineCounter: newLineCounter(format), label: int64(piece)}
		l.observe = l.note
		_, err = io.Copy(l, document)
		pieces = int(l.run().Pieces)
		text = l.text
	}
	return text[:min(len(text), maxPieceText)], pieces, err
}

var (
	// lineContent matches an EPL or TSPL command for a text or barcode. Its group is the content. Some first name a font or a type.
	lineContent = texts.LazyRegexp(`^(?:[ABb] ?\d|(?i:TEXT|BLOCK|BARCODE|RSS) [^"]*"[^"]*"|(?i:QRCODE|DMATRIX|M?PDF417|AZTEC|MAXICODE) )[^"]*"(.*)"`)
	lineImage   = texts.LazyRegexp(`^(?:G[GW]|(?i:BITMAP|PUTBMP|PUTPCX) )`)
	lineEscapes = strings.NewReplacer(`\"`, `"`, `\\`, `\`, `\["]`, `"`, `\[R]`, "", `\[L]`, "\n")
)

// A labelText collects the text of one label in EPL or TSPL.
type labelText struct {
	*lineCounter
	label  int64
	text   []byte
	values bool // the lines are the values of an EPL form's variables
}

func (l *labelText) note(line []byte) {
	switch line = bytes.TrimSpace(line); {
	case l.labels >= l.label: // it has printed
	case l.print().Match(line):
		l.values = false
	case l.clear().Match(line) && !l.values:
		l.text = nil
	case len(l.text) >= maxPieceText:
	case string(line) == "?":
		l.values = true
	case l.values:
		l.text = append(append(l.text, line...), '\n')
	case lineImage().Match(line): // drivers send one image in many strips
		l.text = append(bytes.TrimSuffix(l.text, []byte(imageMark+"\n")), imageMark+"\n"...)
	default:
		if m := lineContent().FindSubmatch(line); m != nil {
			l.text = append(l.text, lineEscapes.Replace(string(m[1]))+"\n"...)
		}
	}
}

package main

import (
	"bytes"
	"image/png"
	"regexp"
	"strings"

	"printq/integration/emulator"
	"printq/integration/paper"
	"printq/printer/codec/escpos"
	"printq/printer/codec/star"
)

// A view is a sheet in a form that a person can read.
type view struct {
	extension string
	content   []byte
	text      string // for the sheet's line
	uncut     bool   // it is a receipt that stays on the roll
}

var (
	zplField   = regexp.MustCompile(`\^FD([^^]*)`)
	escposCut  = regexp.MustCompile("\x1dV|\x1b[im]")
	starCut    = regexp.MustCompile("\x1bd[\x00-\x030-3]$")
	pclCommand = regexp.MustCompile("\x1b(?:[!-/][-+.0-9`-~]*[@-^]|[0-~])")
)

// readLabel returns a label's ZPL, or its image if it has no text fields.
func readLabel(sheet []byte) view {
	v := view{extension: ".zpl", content: append(bytes.Clone(bytes.TrimSpace(sheet)), '\n')}
	for _, field := range zplField.FindAllSubmatch(sheet, -1) {
		v.text += string(field[1]) + " "
	}
	if v.text != "" {
		return v
	}
	return imageOr(v, sheet)
}

// readReceipt returns a receipt's text without its commands, or its image if it has no text.
func readReceipt(sheet []byte) (v view) {
	var text []byte
	var cut bool
	defer func() { v.uncut = !cut }()
	for rest := sheet; len(rest) > 0; {
		n := int64(1)
		if rest[0] >= ' ' || rest[0] == '\n' || rest[0] == '\t' {
			text = append(text, rest[0])
		} else if strings.IndexByte(escpos.Prefixes, rest[0]) >= 0 {
			cut = escposCut.Match(rest[:min(2, len(rest))])
			n, _ = escpos.Length(func(offset int64) int64 {
				if offset >= int64(len(rest)) {
					return 0
				}
				return int64(rest[offset])
			})
		}
		rest = rest[min(max(n, 1), int64(len(rest))):]
	}
	if len(bytes.TrimSpace(text)) > 0 {
		return textView(text)
	}
	return imageOr(textView(text), sheet)
}

// readStar is like readReceipt, for Star's languages.
func readStar(sheet []byte) (v view) {
	defer func() { v.uncut = !starCut.Match(sheet) }()
	text, _ := star.ReceiptText(sheet, 1, "")
	if len(bytes.TrimSpace(text)) > 0 {
		return textView(append(text, '\n'))
	}
	return imageOr(textView(text), sheet)
}

// readQL returns the image of a label, over the whole width of the print head.
func readQL(sheet []byte) view {
	var file bytes.Buffer
	if png.Encode(&file, emulator.QLPicture(sheet)) != nil { // it has no rows
		return textView(nil)
	}
	return view{extension: ".png", content: file.Bytes(), text: "(image)"}
}

// readPage returns a page's image, or else its text without PCL's commands.
func readPage(sheet []byte) view { return imageOr(textView(pclCommand.ReplaceAll(sheet, nil)), sheet) }

func textView(text []byte) view { return view{extension: ".txt", content: text, text: string(text)} }

// imageOr returns the image of a sheet that printq has rendered. For any other sheet it returns the fallback.
func imageOr(fallback view, sheet []byte) (v view) {
	v = fallback
	defer func() { _ = recover() }() // paper.Picture trusts its input, which here may come from any program
	var file bytes.Buffer
	if image, err := paper.Picture(sheet); err == nil && png.Encode(&file, image) == nil {
		v = view{extension: ".png", content: file.Bytes(), text: "(image)"}
	}
	return v
}

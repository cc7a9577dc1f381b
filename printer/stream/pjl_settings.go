package stream

import (
	"bytes"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/pjl"
)

// languageOf returns the argument of ENTER LANGUAGE for a document that begins with head. If it is empty, the printer
// has to recognize the language.
func languageOf(format string, head []byte) string {
	if bytes.HasPrefix(head, []byte(pjl.UEL)) {
		return "" // the document brings its own PJL
	}
	switch document.Canonical(format) {
	case document.Text:
		return "PCL"
	case document.PCLXL:
		return "PCLXL"
	case document.PCL: // as some clients also call PCL XL
		if bytes.HasPrefix(head, []byte(") HP-PCL XL")) {
			return "PCLXL"
		}
		return "PCL"
	case document.PostScript:
		return "POSTSCRIPT"
	case document.PDF:
		return "PDF"
	case document.URF:
		return "URF"
	case document.PWG:
		return "PWG"
	}
	return ""
}

// setOptions sets the job options for which PJL has an environment variable (chapter 6). COPIES is never set: each copy
// is sent.
func setOptions(c pjl.Commands, j device.Job) pjl.Commands {
	options := j.Options
	switch sides(j) {
	case "one-sided":
		c = c.Set("DUPLEX", "OFF")
	case "two-sided-long-edge":
		c = c.Set("DUPLEX", "ON").Set("BINDING", "LONGEDGE")
	case "two-sided-short-edge":
		c = c.Set("DUPLEX", "ON").Set("BINDING", "SHORTEDGE")
	}
	c = c.Set("PAPER", paper(options["media"]))
	switch options["orientation-requested"] {
	case "3":
		c = c.Set("ORIENTATION", "PORTRAIT")
	case "4":
		c = c.Set("ORIENTATION", "LANDSCAPE")
	}
	switch options["print-color-mode"] {
	case "monochrome":
		c = c.Set("RENDERMODE", "GRAYSCALE")
	case "color":
		c = c.Set("RENDERMODE", "COLOR")
	}
	return c
}

// sides returns the value of the option sides. If each page is a document of its own, it is also on a sheet of its own,
// whose blank back would be counted as a page. So these are printed on one side.
func sides(j device.Job) string {
	if jobPerUnit(j) || joined(j) || j.Sides == 2 {
		return j.Options["sides"]
	}
	return "one-sided"
}

// paper returns PJL's name for a media size (PWG 5101.1), or the empty string if it has none.
func paper(media string) string {
	switch media {
	case "iso_a3_297x420mm":
		return "A3"
	case "iso_a4_210x297mm":
		return "A4"
	case "iso_a5_148x210mm":
		return "A5"
	case "na_letter_8.5x11in":
		return "LETTER"
	case "na_legal_8.5x14in":
		return "LEGAL"
	case "na_executive_7.25x10.5in":
		return "EXECUTIVE"
	case "na_ledger_11x17in":
		return "LEDGER"
	}
	return ""
}

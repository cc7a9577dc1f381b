package document

import (
	"bytes"
	"slices"
	"strings"
)

// Foreign reports whether a document is one that only programs read: an office file, a web page or a picture from a camera or a
// screen. Printers print its bytes as text, on hundreds of sheets.
func Foreign(format string) bool {
	format = Canonical(format)
	if slices.Contains([]string{JPEG, PNG, GIF, TIFF, PWG, URF}, format) {
		return false
	}
	return slices.ContainsFunc([]string{
		"image/", "text/html", "application/rtf", "application/zip", "application/msword", "application/vnd.ms-excel",
		"application/vnd.ms-powerpoint", "application/vnd.openxmlformats-", "application/vnd.oasis.opendocument.",
	}, func(prefix string) bool { return strings.HasPrefix(format, prefix) })
}

// sniffForeign returns the format of a document that begins with head, if it is foreign, or "".
func sniffForeign(head []byte) string {
	for _, m := range [...]struct {
		at            int
		magic, format string
	}{
		{8, "WEBP", "image/webp"},
		{4, "ftyp", "image/heif"},
		{0, "PK\x03\x04", "application/zip"},                          // also of new office files
		{0, "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "application/msword"}, // also of other old office files
		{0, "{\\rtf", "application/rtf"},
	} {
		if len(head) > m.at && bytes.HasPrefix(head[m.at:], []byte(m.magic)) {
			return m.format
		}
	}
	if len(head) >= 10 && string(head[:2]) == "BM" && string(head[6:10]) == "\x00\x00\x00\x00" {
		return "image/bmp"
	}
	text := bytes.TrimSpace(bytes.TrimPrefix(head, []byte(utf8Mark)))
	text = bytes.ToLower(text[:min(len(text), 32)])
	if bytes.HasPrefix(text, []byte("<!doctype html")) || bytes.HasPrefix(text, []byte("<html")) {
		return "text/html"
	}
	return ""
}

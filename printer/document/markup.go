package document

import (
	"bytes"

	"printq/internal/texts"
)

// A markup says how much of a text is HTML or XML.
type markup uint8

const (
	noMarkup markup = iota // at most, it mentions tags
	someTags               // a part of a web page, or XML: somebody may want to read its source
	webPage
)

var (
	// markupProlog is what may precede the first element: comments, and declarations other than HTML's.
	markupProlog = texts.LazyRegexp(`^(?:\s|(?s:<!--.*?-->)|<\?[^>]*>)*`)
	// pageBeginning captures the first character after the tag.
	pageBeginning = texts.LazyRegexp(`^(?i)<(?:!doctype\s+html|html|head|body)(?:\s[^<>]*)?>\s*(\S?)`)
	firstTag      = texts.LazyRegexp(`^<(?:(?i:!doctype)\s|[A-Za-z][\w:.-]*(?:\s[^<>]*)?/?>)`)
)

// markupOf examines a text that begins with head. A sentence may begin with a tag, but it does not also end with one.
func markupOf(head []byte) markup {
	whole := len(head) < window
	if MarkedUTF16(head) && bytes.IndexByte(head[:min(len(head), 16)], '<') >= 0 {
		head = bytes.ReplaceAll(head[2:], []byte{0}, nil)
	}
	text := bytes.TrimLeft(bytes.TrimPrefix(head, []byte(utf8Mark)), pjlPadding)
	if !hasPrefix(text, "<") {
		return noMarkup
	}
	text = bytes.TrimRight(text, pjlPadding+"\f\x1a")
	start := text[:min(len(text), maxJunk)]
	start = start[len(markupProlog().Find(start)):]
	endsWithTag := !whole || text[len(text)-1] == '>'
	if m := pageBeginning().FindSubmatch(start); m != nil && (endsWithTag || string(m[1]) == "<") {
		return webPage
	}
	closes := func(tag string) bool { return bytes.Contains(text, []byte(tag)) }
	if endsWithTag && firstTag().Match(start) && (closes("</") || closes("/>") || closes("<br>") || closes("<BR>") || closes("<img ")) {
		return someTags
	}
	return noMarkup
}

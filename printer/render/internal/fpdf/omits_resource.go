package fpdf

import (
	"io"
	"slices"
)

// skippedKeys lead to data that is not printed, or that is checked only if a content stream uses it.
var skippedKeys = []string{"CIDSet", "Length", "Length1", "Length2", "Length3", "Metadata", "Parent", "PieceInfo", "Resources", "ToUnicode"}

// damaged reports whether a value, or anything that it refers to, is missing or is a damaged stream.
// Each object is checked once for a document.
func (c *contentCheck) damaged(v value) bool {
	if v.kind != arrayEntry && v.entries() == 0 {
		return v.kind == noEntry
	}
	if !c.firstUse(v, v.at) {
		return false
	}
	c.depth++
	defer func() { c.depth-- }()
	if c.depth > maxForms || v.kind == streamEntry && !c.readStream(v, io.Discard) {
		return true
	}
	for i := range v.length() {
		if c.damaged(c.element(v, handle(i))) {
			return true
		}
	}
	return v.kind != arrayEntry && c.anyNode(c.peek(v.entries()+rootAt), maxDepth, func(at, _ handle) bool {
		key := string(c.bytes(at+lettersAt, min(c.peek(at+lengthAt), maxName)))
		return !slices.Contains(skippedKeys, key) && c.damagedEntry(v, key)
	})
}

// damagedEntry applies damaged to an optional entry.
func (c *contentCheck) damagedEntry(v value, key string) bool {
	return v.node(key) != 0 && c.damaged(v.get(key))
}

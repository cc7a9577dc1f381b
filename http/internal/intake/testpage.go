package intake

import (
	"bytes"
	"fmt"
)

// TestPage returns the same text on every member, because a request that is repeated
// with its key must have the same document.
func TestPage(printer string) []byte {
	var page bytes.Buffer
	fmt.Fprintf(&page, "printq test page\r\n\r\nprinter  %s\r\n\r\n", printer)
	for c := byte('!'); c <= '~'; c++ {
		page.WriteByte(c)
		if (c-'!')%47 == 46 {
			page.WriteString("\r\n")
		}
	}
	page.WriteString("\r\nIf every line above is complete, this printer works.\r\n\f")
	return page.Bytes()
}

package intake

import (
	"bytes"
	"fmt"
)

// TestPage returns the same text on every member, because a request that is repeated with its key must
// have the same document. So it cannot depend on the device. Its lines fit the 32 columns of a narrow receipt.
func TestPage(printer string) []byte {
	const columns, verdict = 32, "If every line above is complete,\r\nplain text prints here.\r\nThis page does not test PDFs."
	var page bytes.Buffer
	fmt.Fprintf(&page, "printq test page\r\n\r\nprinter  %s\r\n\r\n", printer)
	for c := '!'; c <= '~'; c++ {
		page.WriteRune(c)
		if int(c-'!')%columns == columns-1 || c == '~' {
			page.WriteString("\r\n")
		}
	}
	fmt.Fprintf(&page, "\r\n%s\r\n\f", verdict)
	return page.Bytes()
}

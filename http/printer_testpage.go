package http

import (
	"bytes"
	"fmt"
	nethttp "net/http"

	"printq/http/api"
	"printq/printer/document"
	"printq/queue"
)

// testPrinter submits a test page.
func (s *Server) testPrinter(w *response, r *nethttp.Request) error {
	var body api.Cause
	cause, err := s.readCause(w, r, &body, &body)
	if err != nil {
		return err
	}
	t := &ticket{
		printer: r.PathValue("printer"), key: r.Header.Get(api.HeaderKey), name: "printq test page", user: cause.For,
		copies: 1, priority: queue.DefaultPriority,
	}
	if err := checkKey(t.key); err != nil {
		return err
	}
	doc, err := receiveInline(testPage(t.printer), document.Text)
	if err != nil {
		return err
	}
	answer, err := s.propose(r.Context(), t.command(doc), doc.Inline)
	if err != nil {
		return err
	}
	return s.submitted(w, r, answer, 0)
}

// testPage returns the same text on every member, because a request that is repeated
// with its key must have the same document.
func testPage(printer string) []byte {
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

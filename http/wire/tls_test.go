package wire

import "testing"

// A request that somebody has put behind the one that asks for TLS is not taken for the client's. It could make a document
// of the client's next request, with its password.
func TestNothingIsAddedBeforeTLS(t *testing.T) {
	const (
		asks  = "OPTIONS * HTTP/1.1\r\nUpgrade: TLS/1.2\r\n\r\n"
		added = "POST /v1/printers/p/jobs HTTP/1.1\r\nContent-Length: 999\r\n\r\n"
	)
	if !asksForTLS([]byte(asks)) || asksForTLS([]byte(asks+added)) {
		t.Error("the server must begin TLS after the first request alone, and not after both")
	}
}

package raw

import (
	"bufio"
	"bytes"
	"errors"
)

// errForeign means that the client speaks another protocol. Any web page can make a browser send an HTTP request to this
// port, and choose most of its text.
var errForeign = errors.New("refused a job that begins as an HTTP or TLS request: a web page may have sent it; " +
	"programs that speak HTTP print at the address of --http")

// errProxy means that a load balancer names its client, but the member was not told to believe it.
var errProxy = errors.New("refused a job that begins with a PROXY protocol header: name the load balancer with --proxy")

// proxyHeaders begin the headers of versions 1 and 2 of HAProxy's PROXY protocol.
var proxyHeaders = []string{"PROXY TCP4 ", "PROXY TCP6 ", "\r\n\r\n\x00\r\nQUIT\n"}

// methods are the HTTP methods that a browser sends, with the space after them.
var methods = []string{"GET ", "POST ", "PUT ", "HEAD ", "OPTIONS ", "DELETE ", "PATCH "}

// checkForeign returns errForeign if r begins with a line of HTTP or with a TLS handshake, and errProxy for a PROXY
// header. It never waits for more bytes than it needs, see startsWith.
func checkForeign(r *bufio.Reader) error {
	tls, err := startsWith(r, "\x16\x03")
	if tls {
		return errForeign
	}
	for _, header := range proxyHeaders {
		if is, _ := startsWith(r, header); is { // an error comes again below
			return errProxy
		}
	}
	for _, method := range methods {
		var is bool
		if is, err = startsWith(r, method); is {
			return checkRequestLine(r)
		}
	}
	return err
}

// checkRequestLine tells a request from a text that begins with the same word. A request line that does not fit into
// the buffer counts as one: its path may be of any length.
func checkRequestLine(r *bufio.Reader) error {
	for n := 1; ; n++ {
		line, err := r.Peek(n)
		if errors.Is(err, bufio.ErrBufferFull) {
			return errForeign
		}
		if err != nil {
			return ignoreEOF(err)
		}
		if line[n-1] != '\n' {
			continue
		}
		if bytes.Contains(line, []byte(" HTTP/")) {
			return errForeign
		}
		return nil
	}
}

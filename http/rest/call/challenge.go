package call

import nethttp "net/http"

// challenges returns the values of WWW-Authenticate for a request that is answered with 401.
//
// A browser meets the Basic challenge with a login prompt of its own, and the page's request hangs until that is closed. So
// scripts in pages do not get it. Browsers mark their requests with Sec-Fetch-Dest, but only in secure contexts; elsewhere the
// console sends X-Requested-With.
func challenges(r *nethttp.Request) []string {
	const bearer = `Bearer realm="printq"`
	if r.Header.Get("Sec-Fetch-Dest") == "empty" || r.Header.Get("X-Requested-With") == "XMLHttpRequest" {
		return []string{bearer}
	}
	return []string{bearer, `Basic realm="printq", charset="UTF-8"`}
}

// AskForTLS sets the headers of the status 426 (RFC 2817 §4.2).
func AskForTLS(h nethttp.Header) {
	h.Set("Upgrade", "TLS/1.2, HTTP/1.1")
	h.Set("Connection", "Upgrade, close")
}

package call

import (
	"crypto/sha256"
	"fmt"
	nethttp "net/http"

	"printq/http/access"
	"printq/http/api"
)

// identifyRequest lets the queue recognize a repeat of a request with an idempotency key. With the same key and other content,
// it is another request.
func identifyRequest(r *nethttp.Request, body []byte) {
	key := r.Header.Get(api.HeaderKey)
	if key == "" {
		return
	}
	c, h := access.From(r.Context()), sha256.New()
	fmt.Fprintf(h, "%q", []string{c.Name, key, r.Method, r.URL.RequestURI(), r.Header.Get("If-Match"), r.Header.Get("If-None-Match")})
	h.Write(body)
	c.Request = h.Sum(nil)[:16]
}

// noteRepeat adds to the error of a request that it was carried out before. Often that is the very reason for the error: the
// printer that was to be added exists now.
func (m *Member) noteRepeat(c *access.Caller, err error) error {
	if err == nil || c.Request == nil || !m.Node.Access().CarriedOut(c.Request) || ProblemOf(err, true).Outcome == api.OutcomeDone {
		return err
	}
	return fmt.Errorf("%w; %w", err, errDoneBefore)
}

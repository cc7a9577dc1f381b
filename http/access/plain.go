package access

import (
	"context"
	nethttp "net/http"

	"printq/queue"
)

type plainKey struct{}

// AllowsPlain reports whether any printer lets the client of a request use IPP without TLS.
func (g *Gate) AllowsPlain(r *nethttp.Request) bool {
	c := g.At(remote(r.RemoteAddr), queue.ViaIPP)
	return c.rules.AllowsPlain(c.Addr, everywhere)
}

// Plain marks a request that another host has sent without TLS. Its caller has no name, whatever it shows. Where it needs TLS,
// the refusal is an ErrSignIn, which the server must not answer with a challenge.
func Plain(r *nethttp.Request) *nethttp.Request {
	return r.WithContext(context.WithValue(r.Context(), plainKey{}, true))
}

// IsPlain reports whether [Plain] has marked a request.
func IsPlain(r *nethttp.Request) bool { return r.Context().Value(plainKey{}) != nil }

// checkPlain refuses a plain request about a printer that needs TLS.
func (c *Caller) checkPlain(printer string) error {
	if !c.plain || !c.rules.HasPrinter(printer) || c.rules.AllowsPlain(c.Addr, printer) {
		return nil
	}
	return refuse(ErrSignIn, "printer %s needs TLS: use ipps://, or an administrator allows it with printq printer allow %[1]s %s --plain", printer, c.Addr)
}

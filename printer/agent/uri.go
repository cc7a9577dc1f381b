package agent

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"strings"

	"printq/printer/reach"
)

// Port is the default port of a head.
const Port = "8634"

// Parse returns the head for the URI "head:" + address, where the address is //HOST[:PORT]. The option pin is the
// identity that the head must have.
func Parse(address string, options url.Values, policy *reach.Policy) (*Device, error) {
	host, port, err := net.SplitHostPort(strings.TrimPrefix(address, "//"))
	if err != nil {
		host, port = strings.TrimPrefix(address, "//"), Port
	}
	host = strings.TrimSuffix(strings.TrimPrefix(host, "["), "]")
	if !strings.HasPrefix(address, "//") || host == "" || strings.ContainsAny(host, "/@") {
		return nil, fmt.Errorf("want head://HOST[:PORT]; the secret belongs in the file of printq serve --device-secrets")
	}
	pin := strings.ToLower(options.Get("pin"))
	if options.Has("pin") && !isIdentity(pin) {
		return nil, fmt.Errorf("pin must be the identity that printq head prints when it starts, got %q", options.Get("pin"))
	}
	for name := range options {
		if name != "pin" {
			return nil, fmt.Errorf("unknown option %q; a print agent has pin, jobs and member", name)
		}
	}
	at := net.JoinHostPort(strings.ToLower(host), port)
	if err := policy.CheckHost(at); err != nil {
		return nil, err
	}
	secret, err := policy.Secret("head", "", at)
	if err != nil {
		return nil, err
	}
	return New(at, secret, cmp.Or(pin, identityIn(secret)), policy), nil
}

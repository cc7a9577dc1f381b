package printer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"

	"printq/printer/site/tunnel"
	"printq/printer/uri"
)

// Probe returns nil if this member could reach the device. It sends the device no data and changes nothing, so any member may call it.
// busy means that a job may be on its way to the device. In that case, Probe returns errors.ErrUnsupported for a socket: device if
// this operating system cannot probe without connecting.
func (x Opener) Probe(ctx context.Context, device string, busy bool) error {
	_, o, err := x.parse(device)
	switch {
	case err != nil:
		return err
	case o.member != 0 && o.member != x.Member:
		return fmt.Errorf("only member %d drives it", o.member)
	case o.site != "" && (x.Sites == nil || !x.Sites.Reaches(o.site)):
		return errors.New(o.notConnected())
	case o.site != "":
		return x.probeAgent(ctx, o.site)
	}
	u, err := url.Parse(device)
	if err != nil {
		return err
	}
	if u.Host == "" {
		return x.Policy.ProbePath(ctx, u.Path)
	}
	port := cmp.Or(strings.TrimLeft(u.Port(), "0"), uri.DefaultPort(u.Scheme))
	return x.Policy.Probe(ctx, net.JoinHostPort(u.Hostname(), port), busy && u.Scheme == "socket")
}

// probeAgent waits for any answer from a site's agent. A tunnel whose packets are dropped looks open for 20 seconds.
func (x Opener) probeAgent(ctx context.Context, site string) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodHead, "http://"+tunnel.Host+"/", nil)
	if err != nil {
		return err
	}
	response, err := x.Sites.RoundTrip(site, r)
	if err != nil {
		return fmt.Errorf("the agent of site %s does not answer: %w", site, err)
	}
	return response.Body.Close()
}

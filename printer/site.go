package printer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"printq/internal/wait"
	"printq/printer/agent"
	"printq/printer/device"
	"printq/printer/lpd"
	"printq/printer/reach"
	"printq/printer/site/tunnel"
	"printq/printer/stream"
	"printq/printer/uri"
	"printq/queue"
)

// Sites has a member's tunnels to the agents of sites. Its methods are safe for concurrent use.
type Sites interface {
	// RoundTrip sends a request to a site's agent. Without a tunnel it sends nothing, and returns tunnel.ErrNotConnected.
	RoundTrip(site string, r *http.Request) (*http.Response, error)
	// Reaches reports whether the site has a tunnel now. After a tunnel is established, Driver.SiteArrived must be called.
	Reaches(site string) bool
	// Expect lets the site's agent connect before other agents.
	Expect(site string)
}

// A siteLine is the http.RoundTripper of one site.
type siteLine struct {
	sites Sites // may be nil
	site  string
}

func (a siteLine) RoundTrip(r *http.Request) (*http.Response, error) {
	if a.sites == nil {
		return nil, errors.New("only the members of a cluster reach its sites")
	}
	return a.sites.RoundTrip(a.site, r)
}

// openAt returns a device at a site. The agent decides whether its address or file is allowed.
func (x Opener) openAt(site string, s scheme, u uri.URI) (device.Device, error) {
	at := agent.Site{Name: site, Agent: siteLine{x.Sites, site}, URI: u.String()}
	switch s.name {
	case "tray", "head":
		return nil, fmt.Errorf("a %s cannot be at a site: use socket:, file:, IPP or LPD there", s.name)
	case "socket", "file": // the agent drives a stream, because it needs to observe the printer's real TCP connection
		d, err := remoteStream(u)
		if err != nil {
			return nil, err
		}
		at.Describe = d.Describe
		return agent.AtSite(at), nil
	}
	d, err := s.open(u.Address, u.Options, x.Policy.At(site, func(ctx context.Context, from reach.Ports, address string, timeout time.Duration) (net.Conn, error) {
		job, _ := ctx.Value(jobKey{}).(tunnel.Job)
		return tunnel.Forward(ctx, at.Agent, tunnel.Forwarding{Address: address, Timeout: timeout, FirstPort: from.First, Ports: from.Count, Job: job})
	}))
	if q, ok := d.(*lpd.Queue); ok && err == nil {
		return siteQueue{q, agent.AtSite(at)}, nil
	}
	return d, err
}

var _ agent.Printer = (*stream.Device)(nil)

// remoteStream checks the URI of a socket or file at a site, and returns a device that can describe it.
func remoteStream(u uri.URI) (*stream.Device, error) {
	if u.Scheme == "file" {
		return stream.RemoteFile(u.Address, u.Options)
	}
	return stream.Socket(u.Address, u.Options, reach.Unlimited())
}

// jobKey is the key of the tunnel.Job in an operation's context.
type jobKey struct{}

// A siteQueue is an LPD queue that its site's agent polls, because SNMP is not forwarded.
type siteQueue struct {
	*lpd.Queue
	agent device.Poller
}

func (q siteQueue) Poll(ctx context.Context) (*queue.Condition, error) { return q.agent.Poll(ctx) }

// SiteArrived tells the driver that this member has a new tunnel to a site, so that its devices are tried at once. It never blocks.
func (d *Driver) SiteArrived(site string) {
	d.post(func(l *loop) {
		for _, w := range l.workers {
			if w.core.leads && w.core.options.site == site {
				w.core.Wake()
				l.forwardWait(w)
				l.step(w)
			}
		}
	})
}

// siteDisconnected reports whether a device is at a site to which this member has no tunnel.
func (l *loop) siteDisconnected(w *worker) bool {
	site := w.core.options.site
	return site != "" && l.options.Sites != nil && !l.options.Sites.Reaches(site)
}

// blameSite replaces the error of an operation that had no effect by "site is not connected", if the device's site has no tunnel. This
// check runs in the loop, so the SiteArrived for the next tunnel is always handled after this result.
func (l *loop) blameSite(w *worker, err error) error {
	if !errors.Is(err, device.ErrUnreachable) || errors.Is(err, device.ErrUnclear) || !l.siteDisconnected(w) {
		return err
	}
	return &device.Trouble{Reason: queue.WaitsForSite, Detail: w.core.options.notConnected()}
}

// waited is the latest wait that an operation has reported.
type waited struct {
	op uint64
	trouble
}

// forwardWait passes w.waited to the core, and blames the site if that has no tunnel. The operation cannot do so itself: an IPP job
// outlasts its tunnel, and a lost tunnel looks to it like a printer that is off.
func (l *loop) forwardWait(w *worker) {
	t := w.waited.trouble
	if t.reason == reasonConnecting && l.siteDisconnected(w) {
		t = trouble{queue.WaitsForSite, w.core.options.notConnected()}
		w.waited.trouble = trouble{} // when the site is back, only a new failure says that the printer is off
	}
	w.core.Waits(w.waited.op, t.reason, t.detail)
}

func (o common) notConnected() string { return "site " + o.site + " is not connected" }

// place returns a prefix that names the site, for an error that names a device's address. Several sites may use the same address.
func (o common) place() string {
	if o.site == "" {
		return ""
	}
	return "at site " + o.site + ": "
}

// awaitTunnel holds back the first unit of an attempt until the site's agent has answered a ping. A stalled tunnel would buffer the unit
// where it cannot be canceled, and deliver it when the tunnel recovers.
func (w *worker) awaitTunnel(ctx context.Context, op *Operation) error {
	h, ok := w.device.(*agent.Device)
	if !ok || !op.Unit.First {
		return nil
	}
	err := h.Ping(ctx)
	if wait.Closed(op.stop) {
		return context.Canceled
	}
	return err
}

// Package site connects the printers of a site to a cluster.
//
// It keeps a tunnel to each member, and answers their requests. A caller can rely on the following:
//
//  1. Each printer on port 9100, USB or a serial line has a print head with its own store, so a broken line delays pages and doubles none.
//     The connections of IPP and LPD printers are only forwarded.
//  2. It touches only the addresses and files that its own Options allow. The cluster cannot widen them.
//  3. It keeps a document only until it is out, and prints nothing by itself.
//  4. Once the cluster refuses it, it stops printing, erases its documents and releases its printers.
//
// Its directory has site.json, with the key and the way to the cluster, and heads/SITE-NAME/head.db for each printer.
package site

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"sync"

	"printq/printer/agent"
	"printq/printer/detect"
	"printq/printer/reach"
	"printq/printer/site/tunnel"
)

// Options configure an agent.
type Options struct {
	// Dir holds the key and what was printed. It must be durable, and no other agent may use it or a copy.
	Dir string
	// Reach says what the printers may use. Without Nets or Paths they are defaultNets or defaultPaths.
	Reach reach.Options
	// Addresses lead to the cluster, as tunnel.CheckAddress wants them. Empty: those of the code.
	Addresses []string
	// Proxy is the URL of an HTTP proxy. Empty: that of HTTPS_PROXY.
	Proxy string
	// Version is that of the program.
	Version string
	// Logger may be nil.
	Logger *slog.Logger
}

// defaultNets returns the ports of printers in private networks. The other ports there belong to tills and routers.
func defaultNets() (nets []string) {
	for _, network := range []string{"10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"} {
		for _, port := range []string{"161", "515", "631", "9100", "9101", "9102", "9143"} {
			nets = append(nets, network+":"+port)
		}
	}
	return nets
}

// Check returns what is wrong with the options. It touches nothing.
func (o Options) Check() error {
	_, errPolicy := o.policy()
	_, err := o.proxy()
	for _, address := range o.Addresses {
		err = cmp.Or(err, tunnel.CheckAddress(address))
	}
	return cmp.Or(errPolicy, err)
}

func (o Options) policy() (_ *reach.Policy, err error) {
	r := o.Reach
	if r.Private, err = filepath.Abs(o.Dir); err != nil {
		return nil, err
	}
	r.Agent = true
	if len(r.Nets) == 0 {
		r.Nets = defaultNets()
	}
	if len(r.Paths) == 0 {
		r.Paths = defaultPaths()
	}
	return reach.New(r)
}

func (o Options) proxy() (*url.URL, error) {
	text := o.Proxy
	if text == "" {
		return nil, nil
	} else if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || strings.Trim(u.Path, "/")+u.RawQuery+u.Fragment != "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, errors.New("the proxy must be http://[USER:PASSWORD@]HOST:PORT; in a password, write / as %2F, ? as %3F and # as %23") // not the text, which may have a password
	}
	return u, nil
}

// An Agent serves one site.
type Agent struct {
	options   Options
	logger    *slog.Logger
	policy    *reach.Policy
	dialer    tunnel.Dialer // but for its Authority, which may change
	start     string        // as in tunnel.Hello
	heads     *heads
	detection http.Handler
	changed   chan struct{} // holds a token if the roster has changed

	mu        sync.Mutex // guards what follows, and site.json
	enrolment enrolment
	lines     map[uint64]error // why there is no tunnel to a member; nil: there is one
	back      chan struct{}    // see lineBack
}

// New returns the agent of a directory, or ErrNotJoined.
func New(o Options) (*Agent, error) {
	if err := o.Check(); err != nil {
		return nil, err
	}
	a := &Agent{
		options: o, logger: cmp.Or(o.Logger, slog.New(slog.DiscardHandler)), start: rand.Text(),
		changed: make(chan struct{}, 1), lines: map[uint64]error{}, back: make(chan struct{}),
	}
	a.policy, _ = o.policy() // checked
	proxy, _ := o.proxy()
	var err error
	if a.enrolment, err = readEnrolment(filepath.Join(o.Dir, siteFile)); err != nil {
		return nil, err
	}
	if a.dialer, err = a.enrolment.dialer(proxy); err != nil {
		return nil, err
	}
	a.heads = newHeads(filepath.Join(o.Dir, "heads"), a.enrolment.Site, a.policy, o.Version)
	a.detection = (&detect.Detector{Policy: a.policy, Ports: detect.Standard, AtSite: true}).AgentHandler()
	return a, nil
}

// Run serves the site until ctx ends or a store fails. A page that is printing then has a few seconds to come out. Run may be called once.
func (a *Agent) Run(ctx context.Context) error {
	lock, err := lockDir(a.options.Dir)
	if err != nil {
		return err
	}
	defer lock.Close()
	ctx, stop := context.WithCancelCause(ctx)
	a.heads.begin(stop)
	lines, hangUp := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() {
		a.heads.finish() // with the lines up, so that a cancel gets through
		hangUp()
	})
	a.keepLines(lines)
	return a.heads.close()
}

// Ping blocks while the head of any printer is stalled.
func (a *Agent) Ping() { a.heads.each((*agent.Server).Ping) }

// handler returns what answers the members.
func (a *Agent) handler() http.Handler {
	routes := http.NewServeMux()
	routes.HandleFunc("PUT "+tunnel.RosterPath, a.serveRoster)
	tunnel.HandleForwarding(routes, func(ctx context.Context, f tunnel.Forwarding) (net.Conn, error) {
		return a.policy.DialFrom(ctx, reach.Ports{First: f.FirstPort, Count: f.Ports}, f.Address, f.Timeout)
	})
	routes.Handle("POST "+detect.AgentPath, a.detection)
	routes.Handle("/", a.heads)
	return routes
}

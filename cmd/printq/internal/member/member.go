// Package member puts one member of a cluster together and runs it.
//
// New opens every port before it reads or writes data, so that a wrong setting or a port in use changes nothing on disk.
// Run does the rest, and returns when everything it started has ended.
package member

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"slices"
	"sync/atomic"

	"printq/cmd/printq/internal/sharedaddr"
	"printq/http"
	"printq/http/access"
	"printq/http/dnssd"
	"printq/http/ipp"
	"printq/http/lpd"
	"printq/http/notify"
	"printq/http/raw"
	"printq/http/sitehub"
	"printq/http/tcpserver"
	"printq/http/wire"
	"printq/internal/expiry"
	"printq/node"
	"printq/node/peer"
	"printq/printer"
	"printq/printer/detect"
	"printq/printer/picture"
	"printq/printer/render"
)

// A Member is one server of a cluster.
type Member struct {
	Config
	logger *slog.Logger
	ports  ports

	node      *node.Node         // the replicated queue
	transport *peer.Transport    // carries the node's messages to the other members
	shared    *sharedaddr.Holder // holds Config.SharedAddress while this member leads
	sites     *sitehub.Hub       // has the tunnels to the agents of sites
	opener    printer.Opener     // opens devices, as far as the flags allow
	detection *detect.Service    // finds out what is at an address
	driver    *printer.Driver    // drives the printers while this member leads

	notifier *notify.Notifier // sends webhooks and mail while this member leads

	renderer *render.Renderer // draws pages in child processes
	pictures *picture.Album   // keeps what it has drawn for clients

	access  *access.Gate  // decides who may do what, at all servers
	limiter *wire.Limiter // limits the connections of all servers

	certificate wire.Certificate // what clients see
	expiries    expiries

	http *http.Server
	ipp  *ipp.Handler  // serves IPP on the HTTP ports
	lpd  *lpd.Server   // nil without Config.LPD
	raw  []*raw.Server // one for each of Config.Raw

	rawRecord *raw.Record

	rescueAlarm   atomic.Pointer[string] // see serveRescue; nil: none
	lostDocuments atomic.Pointer[string] // see watchLostDocuments; nil or empty: no alarm

	failover *tcpserver.FailoverPorts // all ports for clients but that of Config.HTTP
	proxies  []netip.Prefix           // Config.Proxies

	advertiser *dnssd.Advertiser // nil without Config.Advertise
}

// New makes a member from a checked Config. If that is to join a cluster, New waits until it has, or until ctx ends.
func New(ctx context.Context, c Config, logger *slog.Logger) (*Member, error) {
	m := &Member{Config: c, logger: logger, limiter: wire.NewLimiter(0)}
	if c.SharedAddress.IsValid() {
		m.Hosts = append(slices.Clip(c.Hosts), c.SharedAddress.String())
	}
	m.certificates, m.expiries.look = new(expiry.Servers), m.expiring
	for _, step := range []func() error{
		m.listen,
		func() error { return m.join(ctx) },
		m.newNode,
		m.newSites,
		m.newOpener,
		m.newPictures,
		m.newDriver,
		m.newNotifier,
		m.newCertificate,
		m.newGate,
		m.newHTTPServer,
		m.newLegacyServers,
		m.newFailoverPorts,
		m.newAdvertiser,
	} {
		if err := step(); err != nil {
			return nil, errors.Join(err, m.ports.close())
		}
	}
	addProcessors()
	setProfileRates(c.Pprof != "")
	return m, nil
}

package member

import (
	"cmp"
	"context"
	"errors"
	"net"
	"path/filepath"
	"runtime"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"printq/cmd/printq/internal/sharedaddr"
	"printq/http"
	"printq/http/access"
	"printq/http/intake"
	"printq/http/ipp"
	"printq/http/lpd"
	"printq/http/raw"
	"printq/http/tcpserver"
	"printq/http/wire"
	"printq/node"
)

func (m *Member) newGate() error {
	directory, err := m.newDirectory()
	if err != nil {
		return err
	}
	m.access, err = access.New(access.Options{
		Node: m.node, Secret: m.Secret, Insecure: m.Insecure, Directory: directory, Sessions: m.Sessions, Logger: m.logger,
		Trial: m.onLoopback() && len(m.Hosts) == 0 && !m.Service,
	})
	return err
}

// newHTTPServer makes the server of the HTTP API and of IPP.
func (m *Member) newHTTPServer() error {
	fetcher, err := intake.NewFetcher(m.FetchFrom...)
	if err != nil {
		return err
	}
	m.rawRecord = raw.OpenRecord(filepath.Join(m.Dir, "RAW-WAITS"), m.logger)
	m.ipp, err = ipp.New(ipp.Options{
		Node: m.node, Access: m.access, MaxDocument: m.MaxDocument, Fetch: fetcher, ClaimMopria: m.ClaimMopria, Version: m.Version, Logger: m.logger,
		Tracker: m.rawRecord,
	})
	if err != nil {
		return err
	}
	openID, err := m.newOpenID(m.access.Directory(), m.logger)
	if err != nil {
		return err
	}
	m.http, err = http.New(http.Options{
		Node: servedNode{watchedNode{m.node, m.opener, new(deviceAlarmCache)}, m}, Access: m.access, Limiter: m.limiter, IPP: m.ipp, Choices: ipp.Choices, PPD: ipp.PPD,
		Pictures: m.pictures, Backups: m.node, Preview: m.preview, TempDir: m.pagesDir(), Member: m.ID, CheckDevice: m.opener.Check,
		MaxDocument: m.MaxDocument, AllowedHosts: m.hostNames(), AllowedOrigins: m.Origins, TLS: m.clientTLS(),
		Detect: m.detection.Detect, DetectAtSite: m.detection.DetectAtSite, SiteConnections: m.sites.Connections, IPPPort: m.ports.forQueues(),
		SessionEndsWithBrowser: m.SessionEndsWithBrowser,
		Insecure:               m.Insecure, Collectors: []prometheus.Collector{driverMetrics{m.driver}, conditionMetrics{m.node.Conditions}, rawMetrics{m.rawRefusals}, targetMetrics{m.notifier}, tunnelMetric(m.sites), droppedMessagesMetric(m.DroppedMessages), &m.expiries},
		Tunnels: m.sites, Notifier: m.notifier, OpenID: openID, Version: m.Version, Logger: m.logger,
	})
	return err
}

// A servedNode adds what the member knows about its ports.
type servedNode struct {
	watchedNode
	member *Member
}

// Ready is node.Node's, but waits for the failover ports.
func (n servedNode) Ready() error { return cmp.Or(n.watchedNode.Ready(), n.member.failover.Ready()) }

// Cluster is node.Node's, with alarms about ports that cannot be opened, refused raw and LPD jobs, the directory, failing notifications and expiry.
func (n servedNode) Cluster() node.ClusterStatus {
	s := n.watchedNode.Cluster()
	if alarm := n.member.rescueAlarm.Load(); alarm != nil {
		s.Alarms = append(s.Alarms, *alarm)
	}
	s.Alarms = append(s.Alarms, n.member.failover.Alarms()...)
	s.Alarms = append(s.Alarms, n.member.shared.Alarms()...)
	refusals := n.member.rawRefusals()
	s.Alarms = append(s.Alarms, raw.RefusalAlarms(refusals, time.Now())...)
	s.Alarms = append(s.Alarms, n.member.rawRecord.Alarms(refusals)...)
	if alarm := n.member.lostDocuments.Load(); alarm != nil && *alarm != "" {
		s.Alarms = append(s.Alarms, *alarm)
	}
	if n.member.lpd != nil {
		s.Alarms = append(s.Alarms, n.member.lpd.Alarms()...)
	}
	s.Alarms = append(s.Alarms, n.member.access.Alarms()...)
	s.Alarms = append(s.Alarms, n.member.notifier.Alarms()...)
	s.Alarms = append(s.Alarms, n.member.expiries.alarms()...)
	return s
}

// newLegacyServers makes the servers of the protocols that older software speaks.
func (m *Member) newLegacyServers() (err error) {
	if m.LPD != "" {
		m.lpd, err = lpd.New(lpd.Options{
			Node: m.node, Access: m.access, Limiter: m.limiter, MaxDocument: m.MaxDocument, CommitTimeout: m.RequestTimeout, Logger: m.logger,
			Tracker: m.rawRecord,
		})
		if err != nil {
			return err
		}
	}
	for _, r := range m.Raw {
		gate := m.access
		if http.IsLoopback(r.Addr) {
			gate = gate.ForLocalPort()
		}
		s, err := raw.New(raw.Options{
			Node: m.node, Access: gate, Limiter: m.limiter, Printer: r.Printer, MaxDocument: m.MaxDocument, CommitTimeout: m.RequestTimeout,
			End: r.End, Tracker: m.rawRecord, Logger: m.logger,
		})
		if err != nil {
			return err
		}
		m.raw = append(m.raw, s)
	}
	return nil
}

// proxySilence is how long a client behind a proxy may be silent at first: the idle timeout of LPD and raw TCP.
const proxySilence = time.Minute

// newFailoverPorts gives the ports of print protocols their servers.
func (m *Member) newFailoverPorts() error {
	m.failover = &tcpserver.FailoverPorts{Probe: m.probe, Logger: m.logger}
	add := func(addr net.Addr, protocol, rawPrinter string, silence time.Duration, serve func(context.Context, net.Listener) error) {
		if addr == nil {
			return
		}
		p := &tcpserver.FailoverPort{Protocol: protocol, Mute: rawPrinter != "", Serve: serve}
		var config net.ListenConfig
		if p.Mute {
			p.Printer = func() string { return m.access.PrinterNamed(rawPrinter) }
			config.SetMultipathTCP(false) // such a socket takes no filter
		}
		p.Listen = func() (net.Listener, error) {
			l, err := config.Listen(context.Background(), "tcp", addr.String())
			if err != nil {
				return nil, err
			}
			if p.Mute {
				m.rawRecord.PortOpened()
			}
			if m.SharedAddress.IsValid() {
				sharedaddr.KeepAnswering(l)
			}
			p.Socket = l.(*net.TCPListener)
			return wire.ListenBehind(l, m.proxies, silence, m.logger), nil
		}
		m.failover.Add(p)
	}
	add(m.ports.ipp, "ipp", "", proxySilence, m.http.Serve)
	add(m.ports.ipps, "ipps", "", proxySilence, m.http.Serve)
	add(m.ports.lpd, "lpd", "", proxySilence, m.lpd.Serve)
	for i, addr := range m.ports.raw {
		silence := proxySilence
		if m.Raw[i].End != "" {
			silence = raw.BetweenJobs
		}
		add(addr, "raw documents for "+m.Raw[i].Printer, m.Raw[i].Printer, silence, m.raw[i].Serve)
	}
	return nil
}

// serveClients serves every port until ctx ends or one of the servers fails.
func (m *Member) serveClients(ctx context.Context) error {
	// Which IPP answers clients have seen, and which raw jobs are not stored, is recorded until the last client is served.
	recordCtx, stopRecording := context.WithCancel(context.WithoutCancel(ctx))
	defer stopRecording()
	recording := start(func() error { return m.ipp.Run(recordCtx) })
	recordingRaw := start(func() error { m.rawRecord.Run(recordCtx); return nil })

	group, ctx := errgroup.WithContext(ctx)
	// The HTTP port outlasts the raw jobs in progress. If /livez failed, a load balancer would close their connections, and a raw
	// server takes that for the end of a document.
	httpCtx, stopHTTP := context.WithCancel(context.WithoutCancel(ctx))
	defer stopHTTP()
	serve := func(ctx context.Context, l net.Listener, protocol string, server func(context.Context, net.Listener) error) {
		if l != nil {
			m.logger.Info("listening", "for", protocol, "on", l.Addr())
			group.Go(func() error { return server(ctx, l) })
		}
	}
	serve(httpCtx, wire.ListenBehind(m.ports.http, m.proxies, proxySilence, m.logger), "http", m.http.Serve)
	serve(ctx, m.ports.pprof, "pprof", servePprof)
	group.Go(func() error { return m.failover.Run(ctx, stopHTTP) })
	group.Go(func() error { m.certificate.Watch(ctx); return nil })
	if runtime.GOOS != "windows" { // files have no mode there that would protect a socket
		group.Go(func() error { return m.serveAdministrator(ctx) })
		group.Go(func() error { return m.serveRescue(ctx) })
	}
	group.Go(func() error { m.access.WatchDirectory(ctx); return nil })
	group.Go(func() error { m.watchLostDocuments(ctx); return nil })
	group.Go(func() error { m.watchExpiries(ctx); return nil })
	group.Go(func() error { m.advertise(ctx); return nil })
	err := group.Wait()
	stopRecording()
	return errors.Join(err, <-recording, <-recordingRaw)
}

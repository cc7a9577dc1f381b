package member

import (
	"context"
	"crypto/tls"
	"errors"
	"net"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"printq/http"
	"printq/http/access"
	"printq/http/fetch"
	"printq/http/ipp"
	"printq/http/lpd"
	"printq/http/raw"
)

func (m *Member) newGate() (err error) {
	m.access, err = access.New(access.Options{Node: m.node, Secret: m.Secret, Insecure: m.Insecure, Logger: m.logger})
	return err
}

// newHTTPServer makes the server of the HTTP API and of IPP.
func (m *Member) newHTTPServer() error {
	fetcher, err := fetch.New(m.FetchFrom...)
	if err != nil {
		return err
	}
	m.ipp, err = ipp.New(ipp.Options{
		Node: m.node, Access: m.access, MaxDocument: m.MaxDocument, Fetch: fetcher, Version: m.Version, Logger: m.logger,
	})
	if err != nil {
		return err
	}
	m.http, err = http.New(http.Options{
		Node: watchedNode{m.node, m.opener}, Access: m.access, Limiter: m.limiter, IPP: m.ipp, Choices: ipp.Choices,
		Pictures: m.pictures, Backups: m.node, Preview: m.preview, TempDir: m.pagesDir(), Member: m.ID, CheckDevice: m.opener.Check,
		MaxDocument: m.MaxDocument, AllowedHosts: m.hostNames(), TLS: &tls.Config{GetCertificate: m.certificate.get},
		Insecure: m.Insecure, Collectors: []prometheus.Collector{driverMetrics{m.driver}}, Version: m.Version, Logger: m.logger,
	})
	return err
}

// newLegacyServers makes the servers of the protocols that older software speaks.
func (m *Member) newLegacyServers() (err error) {
	if m.LPD != "" {
		m.lpd, err = lpd.New(lpd.Options{
			Node: m.node, Access: m.access, Limiter: m.limiter, MaxDocument: m.MaxDocument, CommitTimeout: m.RequestTimeout, Logger: m.logger,
		})
		if err != nil {
			return err
		}
	}
	for _, r := range m.Raw {
		s, err := raw.New(raw.Options{
			Node: m.node, Access: m.access, Limiter: m.limiter, Printer: r.Printer, MaxDocument: m.MaxDocument, CommitTimeout: m.RequestTimeout,
			End: r.End, Logger: m.logger,
		})
		if err != nil {
			return err
		}
		m.raw = append(m.raw, s)
	}
	return nil
}

// serveClients serves every port until ctx ends or one of the servers fails.
func (m *Member) serveClients(ctx context.Context) error {
	// The IPP handler records which answers clients have seen, until the last client is served.
	recordCtx, stopRecording := context.WithCancel(context.WithoutCancel(ctx))
	defer stopRecording()
	recording := start(func() error { return m.ipp.Run(recordCtx) })

	group, ctx := errgroup.WithContext(ctx)
	serve := func(l net.Listener, protocol string, server func(context.Context, net.Listener) error) {
		if l != nil {
			m.logger.Info("listening", "for", protocol, "on", l.Addr())
			group.Go(func() error { return server(ctx, l) })
		}
	}
	serve(m.ports.http, "http", m.http.Serve)
	serve(m.ports.ipp, "ipp", m.http.Serve)
	serve(m.ports.ipps, "ipps", m.http.Serve)
	serve(m.ports.lpd, "lpd", m.lpd.Serve)
	for i, l := range m.ports.raw {
		serve(l, "raw documents for "+m.Raw[i].Printer, m.raw[i].Serve)
	}
	serve(m.ports.pprof, "pprof", servePprof)
	group.Go(func() error { m.certificate.watch(ctx); return nil })
	group.Go(func() error { return m.serveAdministrator(ctx) })
	group.Go(func() error { m.advertise(ctx); return nil })
	err := group.Wait()
	stopRecording()
	return errors.Join(err, <-recording)
}

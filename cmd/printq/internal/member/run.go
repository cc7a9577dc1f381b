package member

import (
	"context"
	"errors"

	"printq/cmd/printq/internal/system"
	"printq/internal/memlimit"
)

// Run runs the member until ctx ends or a part of it fails. The parts stop in the order in which they need each other:
//
//  1. the servers, which finish the requests under way,
//  2. the node, which hands over leadership once the page in the printer is out,
//  3. the transport, the driver, the shared address and the tunnels of sites, which the node needs for that, and the renderer.
func (m *Member) Run(ctx context.Context) error {
	m.logger.Info("printq", "version", m.Version, "member", m.ID, "http", m.ports.http.Addr(), "peer", m.transport.Addr(), "data", m.Dir)
	serverCtx, stopServers := context.WithCancel(ctx)
	defer stopServers()
	supportCtx, stopSupport := context.WithCancel(context.WithoutCancel(ctx))
	defer stopSupport()
	nodeCtx, stopNode := context.WithCancel(supportCtx)
	defer stopNode()

	memory := start(func() error { limitMemory(supportCtx, memlimit.Get().Collector()); return nil })
	transport := start(func() error { return ignoreCanceled(m.transport.Run(supportCtx)) })
	driver := start(func() error { return ignoreCanceled(m.driver.Run(supportCtx)) })
	sites := start(func() error { m.sites.Run(supportCtx); return nil })
	shared := start(func() error { m.shared.Run(supportCtx); return nil })
	pictures := start(func() error { m.drawPictures(supportCtx); return nil })
	service := start(func() error { system.Notify(serverCtx, m.logger, m.serviceState); return nil })
	addresses := start(func() error { m.rememberAddresses(serverCtx); return nil })
	notifier := start(func() error { m.notifier.Run(nodeCtx); return nil })
	servers := start(func() error {
		defer stopNode()
		return m.serveClients(serverCtx)
	})
	err := m.node.Run(nodeCtx, m.transport, probingDriver{m.driver, m.opener})
	stopServers()
	err = errors.Join(err, <-servers, <-service, <-addresses)
	stopSupport()
	err = errors.Join(err, <-memory, <-transport, m.awaitDriver(ctx, driver), <-sites, <-shared, <-pictures, <-notifier)
	if err == nil {
		m.logger.Info("stopped")
	}
	return err
}

// awaitDriver returns the result of the driver's Run. It does not wait for a stalled driver, which would keep the process from exiting.
func (m *Member) awaitDriver(ctx context.Context, ended <-chan error) error {
	if h, _ := m.node.Health(ctx); h.DriverStalled { // the error says that the node has stopped
		return errDriverStalled
	}
	return <-ended
}

// start calls run in a goroutine. The channel gets its error.
func start(run func() error) <-chan error {
	ended := make(chan error, 1)
	go func() { ended <- run() }()
	return ended
}

func ignoreCanceled(err error) error {
	if errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

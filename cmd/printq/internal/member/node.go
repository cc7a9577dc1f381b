package member

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"printq/cmd/printq/internal/sharedaddr"
	"printq/http/rest/checks"
	"printq/http/sitehub"
	"printq/http/wire"
	"printq/internal/wait"
	"printq/node"
	"printq/node/peer"
	"printq/printer"
	"printq/printer/detect"
	"printq/queue"
	"printq/queue/queuepb"
)

// newNode makes the replicated queue and its connections to the other members.
func (m *Member) newNode() (err error) {
	httpAddr, peerAddr := m.announced()
	m.node, err = node.New(node.Options{
		ID: m.ID, Dir: m.Dir, Members: m.Members, HTTP: httpAddr, Peer: peerAddr, Zone: m.Zone, Software: m.Version,
		LowDisk: m.LowDisk, RetainEntries: m.RetainEntries, EraseWithin: m.EraseWithin, RequestTimeout: m.RequestTimeout, Logger: m.logger,
	})
	if err != nil {
		return err
	}
	m.shared = sharedaddr.New(m.SharedAddress, m.node, m.logger)
	m.transport, err = peer.New(peer.Options{ID: m.ID, Secret: m.Secret, Listener: m.ports.peer, Advertise: peerAddr, Logger: m.logger}, m.node)
	return err
}

// newSites makes what takes the tunnels of sites.
func (m *Member) newSites() (err error) {
	m.proxies, err = wire.ParseProxies(m.Proxies)
	m.sites = sitehub.New(sitehub.Options{
		Node: m.node, Member: m.ID, Proxies: m.proxies, Arrived: func(site string) { m.driver.SiteArrived(site) }, Logger: m.logger,
	})
	return err
}

// announced returns where clients and the other members reach this one.
func (m *Member) announced() (httpAddr, peerAddr string) {
	return cmp.Or(m.AdvertiseHTTP, m.ports.http.Addr().String()), cmp.Or(m.AdvertisePeer, m.ports.peer.Addr().String())
}

// pagesDir is the folder for temporary pages and documents. It is emptied at each start.
func (m *Member) pagesDir() string { return filepath.Join(m.Dir, "pages") }

// newDriver makes the driver of the printers.
func (m *Member) newDriver() error {
	pages := m.pagesDir()
	if err := os.RemoveAll(pages); err != nil { // an earlier process may have left some
		return err
	}
	c := checks.NewSessions()
	m.node.Answer(checks.Subject, c.Answer)
	m.detection = detect.NewService(m.node, m.opener.Policy, m.sites, m.opener)
	m.driver = printer.New(driverLog{m.node}, printer.Options{
		Member: m.ID, Open: deviceOpener(m.opener), Renderer: m.renderer, Dir: pages, Logger: m.logger,
		Unwritable: m.node.SetPagesUnwritable, NoRenderer: m.node.SetNoRenderer,
		Poll: m.Poll, Check: c.Run, Detect: m.detection.Inquire, Sites: m.sites,
		LostLeader:  func() uint64 { return m.node.Cluster().LostLeader },
		RecordReset: func(device, job uint64) { go m.recordReset(device, job) },
	})
	return nil
}

// recordReset proposes a late reset to the current leader, which may be another member. The log ignores a repeated one.
func (m *Member) recordReset(device, job uint64) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for {
		observe := &queuepb.Command_Observe{Observe: &queuepb.Observe{Device: device, ResetJob: job}}
		_, err := m.node.Propose(ctx, &queuepb.Command{Term: m.node.Cluster().Term, Body: observe}, nil)
		if err == nil || errors.Is(err, node.ErrStopping) {
			return
		}
		if wait.Sleep(ctx, 5*time.Second) != nil {
			m.logger.Warn("a printer's reset could not be recorded", "job", job, "err", err)
			return
		}
	}
}

// A probingDriver lets the node find out which devices this member reaches.
type probingDriver struct {
	*printer.Driver
	printer.Opener
}

// driverLog makes a node the printer.Log of a driver: the two packages do not know each other.
type driverLog struct{ *node.Node }

func (l driverLog) Document(ctx context.Context, w *queue.Work) (printer.Document, error) {
	d, err := l.Node.Document(ctx, w)
	if errors.Is(err, node.ErrDamaged) {
		err = fmt.Errorf("%w: %w", printer.ErrDocumentDamaged, err)
	}
	return d, err
}

package dnssd

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"printq/node"
)

const (
	updateInterval = 500 * time.Millisecond // for the leader and the list of printers
	stepInterval   = 50 * time.Millisecond  // for probes and announcements that are due
)

// maxReceived is the number of messages that wait for an answer. More are dropped, as on a busy network.
const maxReceived = 64

// An Advertiser advertises the printers while its member is the leader.
type Advertiser struct {
	options   Options
	socket    *socket
	responder *responder
	leading   bool
	// byPrinter has the services of each printer, as of the log entry with this index. Index 0 makes update read all printers.
	byPrinter map[string][]*service
	index     uint64
}

// New opens the socket. Run starts to advertise.
func New(o Options) (*Advertiser, error) {
	if err := o.fill(); err != nil {
		return nil, err
	}
	host := o.Host + "." + domain
	links, err := linksOf(o.Addr.Addr(), host)
	if err != nil {
		return nil, fmt.Errorf("advertise: %w", err)
	}
	s, err := openSocket(links)
	if err != nil {
		return nil, fmt.Errorf("advertise: %w", err)
	}
	return &Advertiser{options: o, socket: s, responder: newResponder(host, links, o.Logger)}, nil
}

// Run advertises the printers until ctx ends. Then it withdraws them and closes the socket.
func (a *Advertiser) Run(ctx context.Context) error {
	received, ended := make(chan packet, maxReceived), make(chan error, 1)
	go func() { ended <- a.read(received) }()
	err := a.loop(ctx, received, ended)
	a.send(a.responder.withdraw())
	_ = a.socket.Close()
	if err == nil {
		<-ended
	}
	return err
}

// read receives messages until the socket is closed.
func (a *Advertiser) read(received chan<- packet) error {
	buf := make([]byte, 9000) // the largest message (RFC 6762 §17)
	for {
		p, err := a.socket.receive(buf)
		if err != nil {
			return err
		}
		select {
		case received <- p:
		default:
		}
	}
}

func (a *Advertiser) loop(ctx context.Context, received <-chan packet, ended <-chan error) error {
	update, step := time.NewTicker(updateInterval), time.NewTicker(stepInterval)
	defer update.Stop()
	defer step.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case err := <-ended:
			return fmt.Errorf("advertise: %w", err)
		case <-update.C:
			a.update()
		case <-step.C:
			a.send(a.responder.step(time.Now()))
		case p := <-received:
			a.send(a.responder.receive(p, time.Now()))
		}
	}
}

// update advertises the current printers if this member is the leader.
func (a *Advertiser) update() {
	c := a.options.Node.Cluster()
	leads := c.Leader != 0 && c.Leader == c.ID
	if leads != a.leading {
		a.leading = leads
		a.options.Logger.Info("only the leader advertises the printers", "leader", leads)
	}
	if !leads {
		a.responder.clear()
		a.index = 0
		return
	}
	printers, all, err := a.changedPrinters()
	if err != nil || len(printers) == 0 && !all {
		return // the member is stopping, or nothing has changed
	}
	if all {
		a.byPrinter = map[string][]*service{}
	}
	for i, p := range printers {
		a.byPrinter[p.Name] = a.services(printers[i : i+1])
	}
	a.send(a.responder.set(slices.Concat(slices.Collect(maps.Values(a.byPrinter))...), time.Now()))
}

// changedPrinters returns the printers that may have changed since the last call, and whether those are all printers.
func (a *Advertiser) changedPrinters() (list []node.PrinterStatus, all bool, err error) {
	n := a.options.Node
	index := n.Applied().Index // read first, so that no change is missed
	if list, all, err = n.ChangedPrinters(a.index); err == nil {
		a.index = index
	}
	return list, all, err
}

func (a *Advertiser) services(printers []node.PrinterStatus) (services []*service) {
	for i := range printers {
		services = append(services, a.service("_ipps._tcp", &printers[i], true))
		if a.options.Plain || len(printers[i].PlainNetworks) > 0 {
			services = append(services, a.service("_ipp._tcp", &printers[i], false))
		}
	}
	return services
}

func (a *Advertiser) service(kind string, p *node.PrinterStatus, secure bool) *service {
	port := a.options.Addr.Port()
	host := a.options.Host + ".local:" + strconv.Itoa(int(port))
	return newService(a.options.Describe(p, host, secure), kind, a.responder.host, port)
}

// send ignores errors, as multicast messages may be lost anyway.
func (a *Advertiser) send(out []packet) {
	for _, p := range out {
		if err := a.socket.send(p); err != nil {
			a.options.Logger.Debug("cannot send a multicast DNS message", "interface", p.link, "error", err)
		}
	}
}

package dnssd

import (
	"context"
	"fmt"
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
		return
	}
	printers, err := a.options.Node.Printers()
	if err != nil {
		return // the member is stopping
	}
	a.send(a.responder.set(a.services(printers), time.Now()))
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

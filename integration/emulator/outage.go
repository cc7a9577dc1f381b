package emulator

import "slices"

// StartAt is like [JetDirect.Start], at an address that the caller has reserved. A printer that stays off for long needs
// that, or another test's printer may take its port.
func (p *JetDirect) StartAt(addr string) error { return p.StartTLSAt(addr, nil) }

// StartAt is like [JetDirect.StartAt].
func (p *IPP) StartAt(addr string) error {
	g, err := gateAt(addr, 0, p.enter)
	if err == nil {
		p.serving.Go(func() { p.serve(g) })
	}
	return err
}

// gateAt opens a gate at an address, and hands it to a printer.
func gateAt(addr string, bufferSize int, enter func(*gate) error) (*gate, error) {
	ln, err := listenAt(addr, bufferSize)
	if err != nil {
		return nil, err
	}
	g := newGate(ln, true)
	g.bufferSize = bufferSize
	if err := enter(g); err != nil {
		g.Close()
		return nil, err
	}
	return g, nil
}

// Receiving reports whether the host of the connection that is being served can still send data.
func (p *JetDirect) Receiving() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(p.sessions, func(s *session) bool { return s.end == open })
}

// Reset resets all connections. The printer keeps its jobs.
func (p *IPP) Reset() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for conn := range p.conns {
		reset(conn)
	}
}

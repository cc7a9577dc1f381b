package transport

// These give the tests in package transport_test access to private state.

const Linger, LingerUnsent, LingerSilent, MaxLingering = linger, lingerUnsent, lingerSilent, maxLingering

func (e *Endpoint) LingeringCount() int   { return len(e.lingering) }
func (e *Endpoint) WatchingCount() int    { return len(e.watching) }
func (e *Endpoint) SetCloses(closes bool) { e.closes.Store(closes) }
func (e *Endpoint) EndLingered(c *Conn)   { e.endLingered(c) }
func (p *Port) SetDevices(dir string)     { p.devices = dir }
func (c *Conn) Quit() <-chan struct{}     { return c.quit }
func (c *Conn) MaxWindow() int            { return c.maxWindow }

func Buffers(conn Raw) (window, unacknowledged int) {
	b, _ := buffersOf(conn)
	return b.window, b.unacknowledged
}

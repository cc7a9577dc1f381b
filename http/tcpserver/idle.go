package tcpserver

import "time"

// SetIdle sets how long each further read or write may wait.
func (c *Conn) SetIdle(d time.Duration) { c.idle = d }

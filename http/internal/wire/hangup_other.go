//go:build !linux

package wire

import "net"

// ArrivalsOf knows nothing outside Linux.
func ArrivalsOf(net.Conn) Arrivals { return Arrivals{} }

//go:build !linux

package wire

import "net"

// On other systems, a line knows only what reads have returned.

func readable(net.Conn) bool { return false }

func atEnd(net.Conn) bool { return false }

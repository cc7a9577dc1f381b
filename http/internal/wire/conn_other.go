//go:build !linux

package wire

import "net"

// Acknowledged always returns false: this system does not report it.
func Acknowledged(net.Conn) bool { return false }

func queued(net.Conn) bool { return false }

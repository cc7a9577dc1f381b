//go:build !linux

package wire

import "net"

// acknowledged always returns false: this system does not report it.
func acknowledged(net.Conn) bool { return false }

//go:build !linux

package wire

import (
	"net"
	"time"
)

// Acknowledged always returns false: this system does not report it.
func Acknowledged(net.Conn) bool { return false }

func unacknowledged(net.Conn) int { return 0 }

func readableWithin(net.Conn, time.Duration) bool { return false }

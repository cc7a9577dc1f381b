//go:build !linux

package wire

import (
	"net"
	"time"
)

func readableWithin(net.Conn, time.Duration) bool { return false }

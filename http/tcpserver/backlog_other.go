//go:build !linux

package tcpserver

import (
	"errors"
	"net"
)

func ignoreHandshakes(*net.TCPListener) error { return errors.ErrUnsupported }

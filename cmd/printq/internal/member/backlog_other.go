//go:build !linux

package member

import (
	"errors"
	"net"
)

func ignoreHandshakes(*net.TCPListener) error { return errors.ErrUnsupported }

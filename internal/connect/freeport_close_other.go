//go:build !linux

package connect

import "net"

func closeListener(l *net.TCPListener) { l.Close() }

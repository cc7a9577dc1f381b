//go:build !linux

package freeport

import "net"

func closeListener(l *net.TCPListener) { l.Close() }

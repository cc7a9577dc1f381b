package connect

import (
	"errors"
	"slices"
	"syscall"
)

// This file classifies the errors of sockets. On Windows, syscall.ECONNRESET and similar constants match no real error.

// Winsock's error numbers. No other system uses them.
const (
	wsaAccess       = 10013
	wsaAddrInUse    = 10048
	wsaAddrNotAvail = 10049
	wsaConnAborted  = 10053
	wsaConnReset    = 10054
	wsaConnRefused  = 10061
)

// IsRefused reports whether nothing listens at the other side.
func IsRefused(err error) bool { return is(err, syscall.ECONNREFUSED, wsaConnRefused) }

// IsReset reports whether the other side has reset the connection.
func IsReset(err error) bool {
	return is(err, syscall.ECONNRESET, syscall.EPIPE, wsaConnReset, wsaConnAborted)
}

// IsPortTaken reports whether another local port may work. Windows denies access to a port that a program has reserved.
func IsPortTaken(err error) bool {
	return is(err, syscall.EADDRINUSE, syscall.EADDRNOTAVAIL, wsaAddrInUse, wsaAddrNotAvail, wsaAccess)
}

func is(err error, numbers ...syscall.Errno) bool {
	return slices.ContainsFunc(numbers, func(n syscall.Errno) bool { return errors.Is(err, n) })
}

//go:build !linux

package wire

import "net"

// HangupOf knows nothing outside Linux.
func HangupOf(net.Conn) Hangup { return Hangup{} }

func hasUnread(net.Conn) bool { return false }

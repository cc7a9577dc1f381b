//go:build !windows

package stream

// resumable returns conn, because a write that has timed out can be continued on this system.
func resumable(conn Conn) Conn { return conn }

// hidesLastBytes is only implemented on Windows.
func hidesLastBytes(Conn) bool { return false }

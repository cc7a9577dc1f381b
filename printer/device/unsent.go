package device

import (
	"errors"
	"io"
	"runtime"
)

// This file keeps data that was written for a printer from reaching it (rule R15).

// CrashResets says whether the system resets the connections of a process that dies.
const CrashResets = runtime.GOOS == "windows"

// PacketsLost describes a connection on which the printer has room for data, but acknowledges none.
const PacketsLost = "data does not reach the printer: if it is on and plugged in, the network drops packets, as with an MTU mismatch"

// ErrLabelsDropped means that printq ended a connection because the cancel command could not reach the printer.
// The printer must be opened again, so that it also drops the labels that it has received.
var ErrLabelsDropped = errors.New("printq ended the connection to stop the remaining labels")

// A DiscardingPort is a connection other than a socket that can discard what the printer has not received.
type DiscardingPort interface{ Discard() }

// DropUnsent discards what the printer has not received yet. The caller closes the connection next, which resets a socket.
func DropUnsent(conn io.Closer) {
	if tcp, ok := conn.(interface{ SetLinger(int) error }); ok {
		_ = tcp.SetLinger(0) // it fails only if the connection is closed
	}
	if port, ok := conn.(DiscardingPort); ok {
		port.Discard()
	}
}

// ResetConn drops what is unsent, and closes the connection.
func ResetConn(conn io.Closer) {
	DropUnsent(conn)
	_ = conn.Close() // nothing is left that could get lost
}

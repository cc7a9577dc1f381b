package peer

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"net"
	"time"

	"printq/queue"
)

// Runs reports whether a member shows its key at its address within the timeout. It sends nothing after the handshake.
func Runs(ctx context.Context, m *queue.Member, timeout time.Duration) bool {
	deadline := time.Now().Add(timeout)
	dialed, err := (&net.Dialer{Deadline: deadline}).DialContext(ctx, "tcp", m.GetPeer())
	if err != nil {
		return false
	}
	defer dialed.Close()
	_ = dialed.SetDeadline(deadline)
	_, key, _ := ed25519.GenerateKey(nil) // never fails
	conn, err := newIdentity(0, key).dial(dialed)
	return err == nil && bytes.Equal(conn.other(), m.GetKey())
}

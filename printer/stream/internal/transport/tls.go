package transport

import (
	"context"
	"crypto/tls"
	"net"

	"printq/internal/device/pin"
)

// UseTLS makes every connection to a socket use TLS.
func (e *Endpoint) UseTLS(key pin.Pin) {
	dial := e.Dial
	e.Dial = func(ctx context.Context) (Raw, error) {
		conn, err := dial(ctx)
		if err != nil {
			return nil, err
		}
		return tls.Client(conn.(net.Conn), key.Config()), nil
	}
}

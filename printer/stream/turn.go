package stream

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
)

// Two names or paths that lead to one printer take turns, so that their pages cannot mix.

// resumeTime is how long a job may take to continue after Open.
const resumeTime = 15 * time.Second

// dialInTurn connects when no other name of the printer has a connection.
func (d *Device) dialInTurn(ctx context.Context) (_ Conn, endTurn func(), _ error) {
	for {
		conn, err := d.dial(ctx)
		if err != nil || d.policy == nil {
			return conn, func() {}, err
		}
		d.resolved = d.resolve(conn)
		release, holder, over := d.policy.TakeTurn(d.resolved, d.name)
		if release != nil {
			return conn, release, nil
		}
		_ = conn.Close() // or the printer might serve it first
		if wait.For(ctx, over) != nil {
			return nil, nil, fmt.Errorf("%w: %s is the same printer as %s, which has a job", device.ErrUsed, d.name, holder)
		}
	}
}

// resolve returns the address or the file that a connection leads to.
func (d *Device) resolve(conn Conn) string {
	switch conn := conn.(type) {
	case net.Conn:
		return conn.RemoteAddr().String()
	case *file:
		if path, err := filepath.EvalSymlinks(d.port.path); err == nil {
			return path
		}
	}
	return d.name
}

// keepTurn keeps other names waiting if midway is set: a job that has begun is between two connections, or was just cut off.
func (d *Device) keepTurn(midway bool) {
	if !midway || d.resolved == "" {
		return
	}
	if release, _, _ := d.policy.TakeTurn(d.resolved, d.name); release != nil {
		time.AfterFunc(resumeTime, release)
	}
}

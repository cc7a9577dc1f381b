package member

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"

	"printq/internal/connect"
)

// serveAdministrator serves HTTP on a socket in the data directory until ctx ends. Only the user who runs the member can
// open it, so whoever comes that way administers the cluster without a token.
func (m *Member) serveAdministrator(ctx context.Context) error {
	select {
	case <-m.node.Started(): // now the data directory belongs to this process
	case <-ctx.Done():
		return nil
	}
	l, err := listenPrivately(m.Dir)
	if err != nil {
		m.logger.Warn("cannot make the administrator's socket: printq --server DIR will not work for this data directory", "error", err)
		return nil
	}
	return m.serveSocket(ctx, l, m.Dir)
}

func (m *Member) serveSocket(ctx context.Context, l net.Listener, dir string) error {
	defer os.Remove(filepath.Join(dir, connect.Socket))
	return m.http.Serve(ctx, l)
}

// maxSocket is the longest path of a socket on all systems, in bytes.
const maxSocket = 103

// listenPrivately makes the socket where nobody else can reach it, and then moves it to its place, where it replaces the one
// of an earlier run.
func listenPrivately(dir string) (l net.Listener, err error) {
	private, err := os.MkdirTemp(dir, "socket-") // mode 0700
	if err != nil {
		return nil, err
	}
	defer os.Remove(private)
	path := filepath.Join(private, "s")
	if len(path) > maxSocket {
		return nil, fmt.Errorf("the path of the data directory is too long for a socket: %s has more than %d bytes", path, maxSocket)
	}
	l, err = net.Listen("unix", path)
	if err != nil {
		return nil, err
	}
	l.(*net.UnixListener).SetUnlinkOnClose(false)
	if err := errors.Join(os.Chmod(path, 0o600), os.Rename(path, filepath.Join(dir, connect.Socket))); err != nil {
		return nil, errors.Join(err, l.Close(), os.Remove(path))
	}
	return l, nil
}

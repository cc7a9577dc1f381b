package member

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"

	"printq/internal/wait"
	"printq/node/consensus"
)

// serveRescue opens a second administrator's socket once this process holds the last copy of the data. The first one may have
// been deleted with the data directory, and an installed member has no secret that could take its place.
func (m *Member) serveRescue(ctx context.Context) error {
	for !errors.Is(m.node.Ready(), consensus.ErrAllDataLost) {
		if wait.Sleep(ctx, time.Second) != nil {
			return nil
		}
	}
	l, dir, err := m.listenForRescue()
	if err != nil {
		m.logger.Error("cannot make a socket for saving the data: printq backup needs the cluster's secret in PRINTQ_SECRET", "error", err)
		return nil
	}
	defer os.Remove(dir)
	alarm := fmt.Sprintf("save the data before member %d stops: on its machine, run `printq --server %s backup FILE`", m.ID, dir)
	m.logger.Error(alarm)
	m.rescueAlarm.Store(&alarm)
	return m.serveSocket(ctx, l, dir)
}

// listenForRescue makes a socket in a new private directory. It prefers the cache, because systemd hides a service's temporary
// files. A container may be able to write only to its volume.
func (m *Member) listenForRescue() (l net.Listener, dir string, err error) {
	parents := []string{os.TempDir(), m.Dir}
	if cache, err := os.UserCacheDir(); err == nil {
		parents = append([]string{filepath.Join(cache, "printq")}, parents...)
	}
	for _, parent := range parents {
		if dir, err = os.MkdirTemp(parent, "rescue-"); err != nil {
			continue
		}
		if l, err = listenPrivately(dir); err == nil {
			return l, dir, nil
		}
		_ = os.Remove(dir)
	}
	return nil, "", err
}

package member

import (
	"context"
	"errors"
	"fmt"

	"printq/cmd/printq/internal/system"
)

var errDriverStalled = errors.New("the loop that drives the printers is stalled")

// serviceState tells systemd how the member is. One that waits for other members has started: a restart would not help it,
// and the others may be started only after systemctl start has returned.
func (m *Member) serviceState(ctx context.Context) (system.ServiceState, error) {
	h, err := m.node.Health(ctx)
	if h.DriverStalled {
		err = errDriverStalled
	}
	status := fmt.Sprintf("follower, the leader is member %d", h.Leader)
	if reason := m.node.Ready(); reason != nil {
		status = reason.Error()
	} else if h.Leader == m.ID {
		status = "leader"
	}
	return system.ServiceState{Starting: h.Starting, Status: fmt.Sprintf("member %d: %s", m.ID, status)}, err
}

// Package cluster answers the requests that administer the cluster: its members, leader and version, backups, the settings of
// the log, and notification targets.
package cluster

import (
	"context"
	"crypto/sha256"
	"sync/atomic"

	"printq/http/rest/call"
	"printq/node"
	"printq/queue"
)

// A Node is what this package uses of the guarded node. Package http describes the methods.
type Node interface {
	Cluster() node.ClusterStatus
	Members() []*queue.Member
	PrepareAuthority() (hash [sha256.Size]byte, err error)
	WaitLeft(ctx context.Context, id uint64) error
	Transfer(ctx context.Context, to uint64) error
}

// A Handler answers requests about the cluster.
type Handler struct {
	*call.Member
	node      Node
	version   string
	backups   Backups
	notifier  Notifier
	backingUp atomic.Bool
	failed    atomic.Pointer[failedBackup] // the last one
}

// New returns a Handler for a program of the given version. backups and notifier may be nil.
func New(m *call.Member, n Node, version string, backups Backups, notifier Notifier) *Handler {
	return &Handler{Member: m, node: n, version: version, backups: backups, notifier: notifier}
}

// Routes returns the routes of this package.
func (h *Handler) Routes() []call.Route {
	return []call.Route{
		{Methods: "GET HEAD", Path: "/v1/targets", Handle: h.notifying(h.targets)},
		{Methods: "POST", Path: "/v1/targets", Handle: h.notifying(h.addTarget)},
		{Methods: "DELETE", Path: "/v1/targets/{target}", Handle: h.notifying(h.removeTarget)},
		{Methods: "POST", Path: "/v1/targets/{target}/test", Handle: h.notifying(h.testTarget)},

		{Methods: "POST", Path: "/v1/members", Handle: h.inviteMember},
		{Methods: "POST", Path: "/v1/members/join", Handle: h.joinMember},
		{Methods: "DELETE", Path: "/v1/members/{member}", Handle: h.removeMember},
		{Methods: "POST", Path: "/v1/authority", Handle: h.renewAuthority},

		{Methods: "POST", Path: "/v1/backup", Handle: h.backup},
		{Methods: "POST", Path: "/v1/backup/saved", Handle: h.backupSaved},
		{Methods: "GET HEAD", Path: "/v1/backup/failure", Handle: h.backupFailure},

		{Methods: "POST", Path: "/v1/log/settings", Handle: h.setLog},
		{Methods: "GET HEAD", Path: "/v1/cluster", Handle: h.cluster},
		{Methods: "POST", Path: "/v1/leader/transfer", Handle: h.transfer},
		{Methods: "POST", Path: "/v1/leader/pin", Handle: h.pinLeader},
		{Methods: "POST", Path: "/v1/clock/confirm", Handle: h.confirmClock},
		{Methods: "POST", Path: "/v1/version/hold", Handle: h.holdVersion(true)},
		{Methods: "POST", Path: "/v1/version/release", Handle: h.holdVersion(false)},
	}
}

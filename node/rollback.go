package node

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/node/consensus"
	"printq/node/nodepb"
)

// What a member keeps across restarts for rule R14.

// ErrRolledBack: this member's disk lacks what it has promised to the others. It cannot take part any more.
var ErrRolledBack = consensus.ErrRolledBack

// An errRolledBack is an ErrRolledBack in the words that the manifest has kept.
type errRolledBack string

func (e errRolledBack) Error() string { return string(e) }
func (e errRolledBack) Unwrap() error { return ErrRolledBack }

// recordRollback makes the data directory remember the error, so that later starts end at once. It returns the error.
func (n *Node) recordRollback(err error) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.manifest.RolledBack = err.Error()
	return errors.Join(err, n.dir.writeManifest(n.manifest))
}

// recordQuarantine makes a new quarantine durable. The log comes first: its commit index says which jobs this member has.
func (n *Node) recordQuarantine(why string) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.manifest.Quarantine != "" {
		return nil
	}
	if err := n.log.Sync(); err != nil {
		return fmt.Errorf("write to the log: %w", err)
	}
	n.manifest.Quarantine = why
	return n.dir.writeManifest(n.manifest)
}

// quarantined returns why this member is quarantined, or nil.
func (n *Node) quarantined() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.manifest == nil || n.manifest.Quarantine == "" {
		return nil
	}
	return errors.New(n.manifest.Quarantine)
}

// The file PROMISES holds a nodepb.Promises behind its CRC-32. It is not synced: without it a member notices fewer
// rollbacks, and must be introduced to new members again. A wrong promise would end a sound member, hence the checksum.
const promisesFile = "PROMISES"

// keepPromises writes what the others have promised: every second, and at once when one of them is gone, since that one
// may come back from an older disk.
func (n *Node) keepPromises(ctx context.Context, cluster string) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	var written []byte
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		case <-n.memberGone:
		}
		b, err := read(n, func(c *consensus.Core) ([]byte, error) {
			return encodePromises(cluster, c.Promises(), c.Introduction()), nil
		})
		if err == nil && !bytes.Equal(b, written) {
			n.writePromises(b)
			written = b
		}
	}
}

func (n *Node) writePromises(b []byte) {
	if n.dataLost.Load() {
		return
	}
	path := n.dir.file(promisesFile)
	err := os.WriteFile(path+".tmp", b, 0o600)
	if err == nil {
		err = os.Rename(path+".tmp", path)
	}
	if err != nil { // a full disk and too many open files have alarms of their own
		n.logger.Debug("cannot write the other members' promises", "error", err)
	}
}

func encodePromises(cluster string, promises []*nodepb.Promise, introduction *nodepb.Status) []byte {
	b, _ := proto.Marshal(&nodepb.Promises{Cluster: cluster, Promises: promises, Introduction: introduction}) // the cluster's id is valid UTF-8
	return append(binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE(b)), b...)
}

// promises returns what the file holds, or nothing if it is missing, damaged or of another cluster.
func (d *dir) promises(cluster string) *nodepb.Promises {
	b, err := os.ReadFile(d.file(promisesFile))
	if err != nil || len(b) < 4 || binary.BigEndian.Uint32(b) != crc32.ChecksumIEEE(b[4:]) {
		return nil
	}
	m := new(nodepb.Promises)
	if proto.Unmarshal(b[4:], m) != nil || m.GetCluster() != cluster {
		return nil
	}
	return m
}

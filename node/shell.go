package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"printq/internal/wait"
	"printq/node/consensus"
	"printq/queue"
)

// shell is the Node as its core sees it. The core calls the methods in the loop.
type shell struct{ n *Node }

var _ consensus.Shell = shell{}

func (s shell) Send(to uint64, f consensus.Frame) bool { return s.n.transport.Send(to, f) }

func (s shell) Write(b *consensus.Batch) { s.n.writes <- b } // the channel has room: one batch at a time is under way

func (s shell) Loaded(seq uint64) {
	s.n.tail.reset(s.n.store, seq)
	s.n.reclaimable.Store(s.n.currentLog())
}

func (s shell) Publish(lines []queue.Line) { s.n.tail.append(lines) }

func (s shell) Access(a *queue.Access) {
	if old := s.n.access.Swap(a); old.Sites() != a.Sites() {
		s.n.sitesChanged.broadcast()
	}
}

func (s shell) HandOver(to uint64) {
	s.n.work.Go(func() { s.n.handOver(s.n.background, to, true) })
}

func (s shell) Leader(leader, term uint64) {
	n := s.n
	n.leader.Store(leader)
	if leader == n.cfg.ID {
		n.leading.Store(term)
	} else {
		n.leading.Store(0)
	}
	n.leaderChanged.broadcast()
}

func (s shell) Members(members []*queue.Member) {
	n := s.n
	n.members.Store(&members)
	n.membersChanged.broadcast()
	n.transport.SetCluster(n.manifest.Cluster, n.relocate(members))
}

// relocate replaces addresses from the log by those that --cluster has now. If all members have moved, the log cannot say so
// before they have found each other.
func (n *Node) relocate(members []*queue.Member) []*queue.Member {
	if len(n.moved) == 0 {
		return members
	}
	members = slices.Clone(members)
	for i, m := range members {
		if addr := n.moved[m.GetId()]; addr != "" {
			members[i] = proto.CloneOf(m)
			members[i].Peer = addr
		}
	}
	return members
}

func (s shell) Fetch(m *raftpb.Message) {
	n := s.n
	ctx, cancel := context.WithCancel(n.background)
	n.abortFetch = cancel
	n.work.Go(func() {
		defer cancel()
		meta, err := n.fetchSnapshot(ctx, m.GetFrom())
		if err != nil {
			n.logger.Warn("cannot fetch a snapshot; the leader will offer another", "from", m.GetFrom(), "error", err)
			n.post(func(c *consensus.Core) error { c.FetchFailed(err); return nil })
			return
		}
		n.post(func(c *consensus.Core) error { return c.Fetched(meta) })
	})
}

func (s shell) AbortFetch() { s.n.abortFetch() }

func (s shell) Install(meta *raftpb.SnapshotMetadata, hs *raftpb.HardState) (consensus.Log, consensus.Store, error) {
	if err := s.n.install(meta, hs); err != nil {
		return nil, nil, err
	}
	return s.n.log, s.n.store, nil
}

func (s shell) Staged() { s.n.staging.discard() }

// Receive passes a frame from another member to the loop. If the loop is behind, it blocks, and with it the sender's
// connection.
func (n *Node) Receive(from uint64, kind byte, body []byte) {
	m, err := consensus.Decode(kind, body)
	if err != nil {
		n.logger.Warn("dropped a frame", "from", from, "error", err)
	}
	if m == nil {
		return
	}
	n.inbox.put(len(body), func(c *consensus.Core) error {
		err := c.Receive(n.now(), from, m)
		if errors.Is(err, ErrRolledBack) {
			return n.recordRollback(err)
		}
		if err != nil {
			n.logger.Warn("dropped a message", "from", from, "error", err)
		}
		return nil
	})
}

// Arriving tells that bytes of a member's bulk frames arrive, although no frame may be complete yet.
func (n *Node) Arriving(from uint64) {
	n.post(func(c *consensus.Core) error { c.Arriving(from); return nil })
}

// Connected tells that a member's messages reach this one.
func (n *Node) Connected(id uint64) {
	n.post(func(c *consensus.Core) error { c.Connected(id); return nil })
}

// Disconnected tells that they no longer do. reset is true if the connection ended without a goodbye.
func (n *Node) Disconnected(id uint64, reset bool) {
	n.post(func(c *consensus.Core) error { c.Disconnected(id, reset); return nil })
	wait.Signal(n.memberGone)
}

// ErrRemoved: this member was removed from the cluster. Its data directory cannot be used any more.
var ErrRemoved = errors.New("this member was removed")

// An errRemoved is an ErrRemoved in the words of the member that refuses this one.
type errRemoved string

func (e errRemoved) Error() string { return string(e) }
func (e errRemoved) Unwrap() error { return ErrRemoved }

// Removed ends this member, because another one says that it was removed from the cluster. The data directory remembers
// it, so that later starts end at once and disturb nobody. A quarantined member goes on: its jobs may not be saved yet.
func (n *Node) Removed(why string) {
	n.post(func(c *consensus.Core) error {
		if c.Quarantine() != "" {
			return nil
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		n.manifest.Removed = why
		return errors.Join(n.manifest.checkRemoved(), n.dir.writeManifest(n.manifest))
	})
}

// What a member can ask another one for: the first byte of a stream's header.
const (
	streamAuthority = 'a'
	streamDocument  = 'd'
	streamEntry     = 'e'
	streamHealth    = 'h'
	streamLines     = 'l'
	streamQuestion  = '?' // package peer serves these apart from the others
	streamSnapshot  = 's'
)

// fetch sends a request to another member's ServeStream, and returns at most limit bytes of the response.
func (n *Node) fetch(ctx context.Context, from uint64, header []byte, limit int64) ([]byte, error) {
	stream, err := n.transport.Stream(ctx, from, header)
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	return io.ReadAll(io.LimitReader(stream, limit))
}

// ServeStream writes a snapshot, a document, lines, the certificate authority, this member's health or the answer to
// a question. Only members get here.
func (n *Node) ServeStream(ctx context.Context, _ uint64, header []byte, w io.Writer, keepAlive func()) error {
	if !wait.Closed(n.started) {
		return fmt.Errorf("member %d is starting", n.cfg.ID)
	}
	switch {
	case len(header) > 0 && header[0] == streamAuthority: // a quarantined member may have the only copy
		return n.serveAuthority(w)
	case len(header) > 0 && header[0] == streamHealth:
		return n.serveHealth(w)
	case n.quarantined() != nil: // its entries are not the others'
		return fmt.Errorf("member %d is quarantined", n.cfg.ID)
	case len(header) > 0 && header[0] == streamDocument:
		return n.serveDocument(header[1:], w)
	case len(header) > 0 && header[0] == streamEntry:
		return n.serveEntry(header[1:], w)
	case len(header) > 0 && header[0] == streamLines:
		return n.serveLines(header[1:], w)
	case len(header) > 0 && header[0] == streamQuestion:
		_, err := w.Write(n.answer(ctx, header[1:]))
		return err
	case len(header) > 0 && header[0] == streamSnapshot:
		return n.serveSnapshot(ctx, w, keepAlive)
	}
	return fmt.Errorf("member %d does not know the stream %q", n.cfg.ID, header)
}

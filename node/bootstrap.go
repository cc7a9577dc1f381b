package node

import (
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	"printq/internal/disk"
	"printq/node/consensus"
	"printq/queue"
)

// bootstrap forms a cluster with the other members that Options name, or joins the one that they have formed, and
// writes this member's first state. It tries until it succeeds, must not start, or ctx ends. The only manifest that
// the directory may have is one of da0f913.
func (n *Node) bootstrap(ctx context.Context, key ed25519.PublicKey) (*manifest, error) {
	self := &probe{Member: n.cfg.ID, Members: n.cfg.Members, Key: key, Version: queue.Version}
	if old, err := n.dir.anyManifest(); err == nil {
		return n.convert(ctx, self, old)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	m, _, err := n.agree(ctx, self)
	if err != nil {
		return nil, err
	}
	return m, writeFounderState(n.dir, m)
}

// Found writes the first state of a cluster whose only member has this peer address, and returns that member's id. It
// returns ErrNotEmpty if the directory has a member. After any other error or a crash it can be called again.
func Found(path, peer string) (id uint64, err error) {
	d, err := openDir(path)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	if _, err := d.anyManifest(); !errors.Is(err, fs.ErrNotExist) {
		return 0, errors.Join(fmt.Errorf("%w: %s", ErrNotEmpty, path), err)
	}
	key, err := d.loadKey(true)
	if err != nil {
		return 0, err
	}
	self := &probe{Member: 1, Members: map[uint64]string{1: peer}, Key: key.Public().(ed25519.PublicKey), Version: queue.Version}
	m, _, err := self.decide(nil)
	if err != nil {
		return 0, err
	}
	if err := d.makeAuthority(m); err != nil {
		return 0, fmt.Errorf("make the certificate authority: %w", err)
	}
	return m.Member, writeFounderState(d, m)
}

func writeFounderState(d *dir, m *manifest) error {
	if err := writeFirstState(d, m, consensus.FirstBatch(m.Cluster, m.Birth.founders(), m.Birth.Version)); err != nil {
		return fmt.Errorf("write first state: %w", err)
	}
	return nil
}

// agree probes the other members until this one knows its manifest. It reports whether this member forms the cluster.
func (n *Node) agree(ctx context.Context, self *probe) (m *manifest, founds bool, err error) {
	n.setProbe(self)
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		answers := n.probeMembers(ctx, self.Members, 2*time.Second)
		m, waiting, err := self.decide(answers)
		if err != nil {
			return nil, false, err
		}
		if m != nil {
			if err := n.dir.makeAuthority(m); err != nil {
				return nil, false, fmt.Errorf("make the certificate authority: %w", err)
			}
			return m, oldest(answers) == nil, nil
		}
		n.setWaiting(waiting)
		select {
		case <-ctx.Done():
			return nil, false, ctx.Err()
		case <-tick.C:
		}
	}
}

func randomHex(bytes int) string { return hex.EncodeToString(randomBytes(bytes)) }

// probeMembers asks all other members of a list, and returns the answers that arrive in time.
func (n *Node) probeMembers(ctx context.Context, members map[uint64]string, timeout time.Duration) map[uint64]*probe {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	type answer struct {
		id uint64
		p  *probe
	}
	answers := make(chan answer, len(members))
	for id, addr := range members {
		go func() {
			a := answer{id: id}
			if id != n.cfg.ID {
				a.p = n.probeMember(ctx, addr)
			}
			answers <- a
		}()
	}
	heard := map[uint64]*probe{}
	for range members {
		if a := <-answers; a.p != nil {
			heard[a.id] = a.p
		}
	}
	return heard
}

// probeMember returns what the member at an address answers, or nil.
func (n *Node) probeMember(ctx context.Context, addr string) *probe {
	b, err := n.transport.Probe(ctx, addr)
	var refusal interface{ Refusal() string }
	if errors.As(err, &refusal) {
		return &probe{refusal: refusal.Refusal()}
	}
	if err != nil {
		return nil
	}
	p, err := decodeProbe(b)
	if err != nil {
		return nil
	}
	return p
}

// writeFirstState writes the first generation and then, as the commit point, the manifest.
func writeFirstState(d *dir, m *manifest, first *consensus.Batch) error {
	if err := d.sweep(m.Generation); err != nil {
		return err
	}
	if err := writeGeneration(d, m, func(store *boltStore) error { return store.Commit(first) }); err != nil {
		return err
	}
	return d.writeManifest(m)
}

// writeGeneration makes the files of a manifest's generation anew, lets fill write to them, and syncs the directory.
func writeGeneration(d *dir, m *manifest, fill func(*boltStore) error) error {
	if err := d.remove(m.Generation); err != nil {
		return err
	}
	if err := os.Mkdir(d.logs(m.Generation), 0o700); err != nil {
		return err
	}
	store, err := openStore(d.state(m.Generation))
	if err != nil {
		return err
	}
	if err := errors.Join(fill(store), store.Close()); err != nil {
		return err
	}
	return disk.SyncDir(d.path)
}

func (n *Node) setProbe(p *probe) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.probe = p
}

// ServeProbe answers a member that forms a cluster.
func (n *Node) ServeProbe(context.Context) ([]byte, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.probe == nil {
		return nil, fmt.Errorf("member %d is starting", n.cfg.ID)
	}
	return n.probe.encode(), nil
}

// errOtherCluster: the members that --cluster names belong to another cluster than the data directory.
var errOtherCluster = errors.New("the data directory belongs to another cluster")

// checkCluster asks the members that --cluster names, once and briefly, which cluster they belong to. Members of
// another cluster would refuse this one for good, without a word that an administrator could see.
func (n *Node) checkCluster(ctx context.Context, m *manifest) error {
	answers := n.probeMembers(ctx, n.cfg.Members, 500*time.Millisecond)
	for _, id := range slices.Sorted(maps.Keys(answers)) {
		switch theirs := answers[id].Cluster; {
		case theirs == "", theirs == m.Cluster, theirs == m.Succeeds:
		case answers[id].Succeeds == m.Cluster:
			return errRemoved(fmt.Sprintf("cluster %s was restored as cluster %s, which runs at %s: keep %s if it may have jobs that the new "+
				"cluster lacks, and join with an empty directory by printq member add", m.Cluster, theirs, n.cfg.Members[id], n.cfg.Dir))
		default:
			return fmt.Errorf("%w: %s belongs to cluster %s, member %d at %s to cluster %s: correct --data or --cluster",
				errOtherCluster, n.cfg.Dir, m.Cluster, id, n.cfg.Members[id], theirs)
		}
	}
	return nil
}

package node

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"printq/node/consensus"
	"printq/node/internal/legacy"
)

// Members of da0f913 had no keys, so their cluster is formed once more, under its old id. That goes as birth.go says, except:
//
//	each member   also tells where its old log ends
//	the newest    forms the cluster: its log ends last, so it has every committed entry. It converts its data into the
//	              next generation, and records in the birth record where its log ended
//	the others    begin the next generation without a state, as learners that cannot become leader, and get a snapshot
//
// All of them are voters in the converted state, so it takes a majority to print or to accept a job. Until its manifest is
// replaced, a member's old data is as it was.

// errLegacy: the data directory has not been converted yet.
var errLegacy = errors.New("it was written by printq da0f913: run printq serve on it first, which converts it")

// A legacyLog says whose log of da0f913 a member has, and where it ends.
type legacyLog struct {
	Cluster string `json:"cluster"`
	Term    uint64 `json:"term"`
	Index   uint64 `json:"index"`
}

// compare orders logs as raft does in elections.
func (l legacyLog) compare(other legacyLog) int {
	return cmp.Or(cmp.Compare(l.Term, other.Term), cmp.Compare(l.Index, other.Index))
}

// convert takes a member of da0f913, whose manifest is old, into the cluster with keys.
func (n *Node) convert(ctx context.Context, self *probe, old *manifest) (*manifest, error) {
	if len(self.Members) == 0 {
		self.Members = old.Birth.Members
	}
	if err := checkConverting(n.cfg.ID, self.Members, old); err != nil {
		return nil, err
	}
	data, err := legacy.Open(n.dir.state(old.Generation), n.cfg.LogFS(n.dir.logs(old.Generation)))
	if err != nil {
		return nil, n.notConverted(err, self.Members)
	}
	defer data.Close()
	self.Legacy = legacyLog{Cluster: old.Cluster, Term: data.End().Term, Index: data.End().Index}
	n.logger.Info("the data directory was written by printq da0f913, and is converted when all these members run this program",
		"members", formatMembers(self.Members))
	m, founds, err := n.agree(ctx, self)
	if err != nil {
		return nil, err
	}
	m.Generation = old.Generation + 1
	err = writeGeneration(n.dir, m, func(store *boltStore) error {
		if founds {
			return n.convertData(ctx, data, m, store)
		}
		return store.Commit(consensus.JoiningBatch(m.Cluster, m.Member, m.Birth.founders()))
	})
	if err != nil {
		err = errors.Join(err, n.dir.remove(m.Generation))
		return nil, n.notConverted(err, self.Members)
	}
	return m, n.dir.writeManifest(m)
}

func (n *Node) notConverted(cause error, members map[uint64]string) error {
	damaged := "restore it from a copy"
	if len(members) > 2 {
		damaged = "start the other members with a --cluster list without this one"
	}
	return fmt.Errorf("convert the data of da0f913 in %s: %w. That data is unchanged: remove the cause and start again. If the data is damaged, %s",
		n.cfg.Dir, cause, damaged)
}

func (n *Node) convertData(ctx context.Context, data *legacy.Data, m *manifest, store *boltStore) error {
	n.setWaiting("converting the data of da0f913")
	report, err := data.Convert(ctx, legacy.Target{Store: store, Log: n.cfg.LogFS(n.dir.logs(m.Generation)), Members: m.Birth.founders()})
	if err != nil {
		return err
	}
	if report.Reworded != 0 {
		n.logger.Warn("the last lines of the job log were written again in other words: their hashes may differ from those that a reader has seen",
			"from", report.Reworded)
	}
	if report.UnknownRequests > 0 {
		n.logger.Warn("the requests of some idempotency keys are no longer on record: a repeat is refused with the id of its job",
			"keys", report.UnknownRequests)
	}
	if report.Damaged > 0 {
		n.logger.Error("entries with documents are damaged: their jobs will be held, and have to be submitted again", "entries", report.Damaged)
	}
	n.logger.Info("converted the data of da0f913", "index", data.End().Index)
	return nil
}

// checkConverting checks the list of members that convert a cluster. Every majority of the list must be a majority of the
// old members. So the list has every committed entry, and no second list or old program can have a majority beside it.
func checkConverting(id uint64, members map[uint64]string, old *manifest) error {
	if id != old.Member {
		return fmt.Errorf("the data directory belongs to member %d, not %d: give --data another directory, or --id %[1]d", old.Member, id)
	}
	if err := checkMembers(id, members); err != nil {
		return err
	}
	for _, m := range slices.Sorted(maps.Keys(members)) {
		if old.Birth.Members[m] == "" {
			return fmt.Errorf("--cluster: the cluster of da0f913 has no member %d: add it with `printq member add` after the conversion", m)
		}
	}
	if all := len(old.Birth.Members); len(members)/2 < all/2 {
		return fmt.Errorf("--cluster must list at least %d of the %d members of da0f913, or accepted jobs may be lost: they were %s",
			all/2*2, all, formatMembers(old.Birth.Members))
	}
	return nil
}

// otherOrigin says what to do about a member that does not have the same cluster of da0f913 as this one.
func (p *probe) otherOrigin(other *probe) string {
	has := func(p *probe) string {
		if p.Legacy.Cluster == "" {
			return "an empty data directory"
		}
		return "data of da0f913 from cluster " + p.Legacy.Cluster
	}
	return fmt.Sprintf("member %d has %s, and this one %s: correct --data, or give the others a --cluster list without the one that has lost its data",
		other.Member, has(other), has(p))
}

// checkConverted checks that this member may give up its old data for that of a running cluster.
func (p *probe) checkConverted(running *probe) error {
	switch b := running.Birth; {
	case running.Cluster != p.Legacy.Cluster:
		return fmt.Errorf("%w: it belongs to cluster %s, member %d to cluster %s: correct --data or --cluster",
			errOtherCluster, p.Legacy.Cluster, running.Member, running.Cluster)
	case !bytes.Equal(b.Keys[p.Member], p.Key):
		return fmt.Errorf("cluster %s was converted from da0f913 without this data directory: move it away, run `printq member add` "+
			"on a machine of the cluster, and start this member with the line that it prints", running.Cluster)
	case p.Legacy.compare(b.Converted) > 0:
		return fmt.Errorf("da0f913 has gone on with this data directory since member %d was converted, which lacks the newer jobs: "+
			"stop that member, and start the others with a --cluster list without it", running.Member)
	}
	return nil
}

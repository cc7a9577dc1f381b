package node

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"printq/internal/disk"
	"printq/internal/wait"
	"printq/node/consensus"
	"printq/queue"
)

// Backup writes a snapshot that has everything which this member had applied before the call. [Restore] reads it.
// It fails if the audit log is damaged, so that a sound backup is not replaced unnoticed.
func (n *Node) Backup(ctx context.Context, w io.Writer) error {
	if err := n.awaitStored(ctx); err != nil {
		return err
	}
	return n.serveChecked(ctx, w, func() {}, func(frozen *boltStore, c *contents) error {
		if err := frozen.db.CheckPages(func() {}); err != nil {
			return err
		}
		return n.currentStore().noteDamage(frozen.checkChainTo(ctx, c.seq, c.chain))
	})
}

// BackupWithDamagedLog is Backup without the check of the audit log. Jobs and documents are still checked.
func (n *Node) BackupWithDamagedLog(ctx context.Context, w io.Writer) error {
	if err := n.awaitStored(ctx); err != nil {
		return err
	}
	return n.serveSnapshot(ctx, w, func() {})
}

// awaitStored waits until the store has all that is applied now.
func (n *Node) awaitStored(ctx context.Context) error {
	var applied uint64
	return n.askUntil(ctx, n.cfg.Tick, func(c *consensus.Core) bool {
		if applied == 0 {
			applied = c.Applied().Index
		}
		return c.Stored().Index >= applied
	})
}

// BackupBytes returns about how many bytes Backup writes.
func (n *Node) BackupBytes() int64 {
	if !wait.Closed(n.started) {
		return 0
	}
	return int64(n.currentLog().Stats().LiveBytes) + n.currentStore().size()
}

// Contents describe the state in a backup, or that of a surviving member.
type Contents struct {
	Cluster string
	// Time is that of the last entry. Seq and LastJob are the last log line and the newest job; 0: none.
	Time         time.Time
	Seq, LastJob uint64
	Printers     int
	Sites        int
	// Unfinished counts the jobs that have not ended.
	Unfinished int
	// DocumentBytes is the size of all documents, counted once for each job.
	DocumentBytes int64
	Tokens        []*queue.AccessToken
}

func contentsOf(s *queue.State) Contents {
	jobs := s.Stats()
	c := Contents{
		Cluster: s.Cluster(), Time: s.Time(), Seq: s.Seq(), LastJob: s.JobBefore(s.LastJob() + 1), Printers: len(s.Printers()),
		Unfinished: jobs.Pending + jobs.Held + jobs.Processing + jobs.Stopped, Tokens: s.Access().Tokens(), Sites: len(s.Sites().All()),
	}
	for x := range s.Documents() {
		c.DocumentBytes += int64(x.Length)
	}
	return c
}

// Verify reads what Backup has written as Restore would, and keeps nothing. It needs temporary space for the state, but
// not for the documents. It also checks the hash chain, which Restore does not: a damaged line must not cost the only backup.
func Verify(backup io.Reader) (Contents, error) {
	temp, err := os.MkdirTemp("", "printq-verify-")
	if err != nil {
		return Contents{}, err
	}
	defer os.RemoveAll(temp)
	s, err := receiveBackup(filepath.Join(temp, "state.db"), backup, false)
	if err != nil {
		return Contents{}, err
	}
	if err = s.documents(func(*raftpb.Entry) error { return nil }); err == nil {
		if err = s.store.checkChainTo(context.Background(), s.state.Seq(), s.state.Chain()); err != nil {
			err = fmt.Errorf("%w; this backup restores all jobs, but keeps that damage: make one at another member if there is any", err)
		}
	}
	return contentsOf(s.state), errors.Join(err, s.store.Close())
}

// receiveBackup writes the store of a backup to path and loads it. Reading the documents checks that none is missing,
// because no other member could supply it.
func receiveBackup(path string, backup io.Reader, keepsDocuments bool) (*snapshot, error) {
	r := bufio.NewReaderSize(backup, 256<<10)
	h, err := receiveState(path, r, func(stateBytes, documentBytes int64) error {
		size, dir := stateBytes, filepath.Dir(path)
		if keepsDocuments {
			size += documentBytes
		}
		if free, _ := disk.Free(dir); free > 0 && size > int64(free) {
			return fmt.Errorf("%w: the data of the backup takes %s, and %s has only %s free", syscall.ENOSPC, disk.FormatSize(size), dir, disk.FormatSize(int64(free)))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	s, err := loadReceived(path, h)
	if err != nil {
		return nil, err
	}
	missing, documents := neededBytes(s.state), documentsOf(h, r)
	s.documents = func(add func(*raftpb.Entry) error) error {
		err := documents(func(e *raftpb.Entry) error {
			if len(e.GetData()) >= missing[e.GetIndex()] {
				delete(missing, e.GetIndex())
			}
			return add(e)
		})
		if err == nil && len(missing) > 0 {
			err = fmt.Errorf("the backup lacks %d parts of documents", len(missing))
		}
		return err
	}
	return s, nil
}

// neededBytes returns the entries that hold live documents, and how long each must be.
func neededBytes(s *queue.State) map[uint64]int {
	needed := map[uint64]int{}
	for x := range s.Documents() {
		needed[x.Index] = max(needed[x.Index], int(x.Offset)+int(x.Length))
	}
	return needed
}

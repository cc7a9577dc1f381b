// Package legacy converts the data that commit da0f913 stored, before members had keys, to cluster version 1.
//
// Segments, bucket names and the framing of entries are as they were. These things differ:
//
//   - the numbers of some fields, in records and in commands (records.go, tail.go)
//   - reasons, which were sentences and are codes now (records.go)
//   - the hashes by which a repeated request is recognised (keys.go)
//   - how log lines are stored, and the names of some of their fields (lines.go, reword.go)
//
// The old files are only read. The result goes into a new store and a new log, and the caller decides when they count.
// Memory use is that of a member with the same state: documents pass through one entry at a time.
package legacy

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"printq/internal/disk/boltfile"
	"printq/log"
	"printq/node/consensus"
	"printq/queue"
)

// Data is the state and the log of one member of da0f913.
type Data struct {
	db      *boltfile.DB
	log     *log.Log
	applied consensus.Position // how far db goes
	end     consensus.Position
	voters  []uint64
}

// Open opens a state file and the log that belongs to it.
func Open(statePath string, logs log.FS) (*Data, error) {
	db, err := boltfile.Open(statePath, bbolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		return nil, fmt.Errorf("open state %q: %w", statePath, err)
	}
	d := &Data{db: db}
	base, err := d.readHead()
	if err != nil {
		return nil, errors.Join(fmt.Errorf("read state %q: %w", statePath, err), db.Close())
	}
	if d.log, err = log.Open(unchanged{logs}, base, log.Options{CacheBytes: -1, FreeFiles: -1}); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	if err := d.findEnd(); err != nil {
		return nil, errors.Join(fmt.Errorf("find the end of the log: %w", err), d.Close())
	}
	return d, nil
}

func (d *Data) readHead() (base log.Base, err error) {
	head := map[string][]byte{}
	err = d.each("raft", func(key, value []byte) error {
		head[string(key)] = append([]byte(nil), value...)
		return nil
	})
	if err != nil {
		return base, err
	}
	a, b, conf := head["applied"], head["base"], new(raftpb.ConfState)
	if len(a) != 16 || len(b) != 16 || proto.Unmarshal(head["conf"], conf) != nil {
		return base, errors.New("its position in the log is missing or damaged")
	}
	number := binary.BigEndian.Uint64
	d.applied, d.voters = consensus.Position{Index: number(a), Term: number(a[8:])}, conf.GetVoters()
	return log.Base{Index: number(b), Term: number(b[8:])}, nil
}

func (d *Data) findEnd() (err error) {
	d.end = d.applied
	last, err := d.log.LastIndex()
	if err != nil || last <= d.applied.Index {
		return err
	}
	d.end.Index = last
	d.end.Term, err = d.log.Term(last)
	return err
}

// End returns the position of the last entry, committed or not.
func (d *Data) End() consensus.Position { return d.end }

// Close closes the files.
func (d *Data) Close() error { return errors.Join(d.log.Close(), d.db.Close()) }

// each calls fn for every record of a bucket. Key and value are valid only during the call.
func (d *Data) each(bucket queue.Bucket, fn func(key, value []byte) error) error {
	return d.db.ViewBucket([]byte(bucket), func(b *bbolt.Bucket) error { return b.ForEach(fn) })
}

// A Target receives converted data. Its store and its log must be empty.
type Target struct {
	Store Store
	Log   log.FS
	// Members take the place of the old ones, and all of them vote.
	Members []*queue.Member
}

// A Report says what could not be converted exactly.
type Report struct {
	// Reworded is the seq of the first line that was lost with the old process, and is not written again as it was. From
	// there on the hashes differ from those that a reader may have seen. 0: there is none.
	Reworded uint64
	// UnknownRequests counts idempotency keys whose request is no longer on record. A repeat is refused with the job's id.
	UnknownRequests int
	// Damaged counts the unreadable entries that a lone member has left out. With several members, Convert fails instead.
	Damaged int
}

// Convert writes the state as of End and the documents that it needs, and syncs them. It takes every entry as
// committed, so no log among those of a majority may end later than this one. After an error the target is useless.
func (d *Data) Convert(ctx context.Context, to Target) (Report, error) {
	c := &conversion{old: d, writer: newWriter(ctx, to, d.end)}
	for _, step := range []struct {
		what string
		do   func() error
	}{
		{"read the idempotency keys", c.collectKeys},
		{"convert the log lines", c.copyLines},
		{"convert the records", c.copyRecords},
		{"apply the end of the log", c.applyTail},
		{"record the members", c.replaceMembers},
		{"copy the documents", c.copyDocuments},
	} {
		if err := step.do(); err != nil {
			return Report{}, fmt.Errorf("%s: %w", step.what, err)
		}
	}
	c.report.UnknownRequests = c.fingerprints.unknown()
	return c.report, nil
}

// A conversion is one call of Convert.
type conversion struct {
	old *Data
	*writer
	fingerprints fingerprints
	report       Report
}

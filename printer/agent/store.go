package agent

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"path/filepath"
	"strings"
	"time"

	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"printq/internal/disk"
	"printq/internal/disk/boltfile"
	"printq/printer/device"
	"printq/printer/internal/risk"
	"printq/queue"
)

// A store keeps what a head remembers: one record, replaced as a whole and synced before save returns. Only one
// process can open it.
type store struct {
	db     *boltfile.DB
	record record
}

// A record is what a head remembers.
type record struct {
	Epoch   string `json:"epoch"`
	Cluster string `json:"cluster"`
	High    Token  `json:"high"`
	Mark    Mark   `json:"mark"`
	// Begun is the unit that was begun and has not ended, or nil.
	Begun *begun `json:"begun,omitempty"`
	// Missing are the last labels that a count has shown not to be out. They may still arrive.
	Missing missingLabels `json:"missing,omitzero"`
	// NoPaper is as in State.
	NoPaper uint64 `json:"no_paper,omitempty"`
	// Unwatched is as in State.
	Unwatched uint64 `json:"unwatched,omitempty"`
	// Risk is as in State.
	Risk risk.Note `json:"risk,omitzero"`
	// Rested and Missed are kept for a laser without a counter. Rested is the last mark whose pages were all out when the head
	// stopped. Missed is the last attempt that may have had pages in the printer while the head was not running.
	// For a printer that is exposedToReset, Rested is the last mark at which its connection was closed in order.
	Rested Mark   `json:"rested,omitzero"`
	Missed uint64 `json:"missed,omitempty"`
	// Recent is as in State.
	Recent recent `json:"recent,omitzero"`
	// Learned is device.State.Learned of the printer with this URI. A printer that has printed a question is not asked again.
	URI     string `json:"uri,omitempty"`
	Learned string `json:"learned,omitempty"`
	// Traits are those of the same printer.
	Traits queue.Traits `json:"traits,omitempty"`
	// Answer is the printer's last answer, as JSON.
	Answer string `json:"answer,omitempty"`
}

// begun is a window that may have reached the printer. It is saved before the first byte of each unit.
type begun struct {
	Unit Unit `json:"unit"` // the first
	// Flight is set if that is in a run.
	Flight device.Flight `json:"flight,omitzero"`
	// Follows means that the printer had other jobs, and Ahead is how many of them were not out. Old records lack Ahead.
	Follows bool `json:"follows,omitempty"`
	Ahead   int  `json:"ahead,omitempty"`
	// Counter is the printer's page counter before the unit. It is valid if Counts is set.
	Counts  bool   `json:"counts,omitempty"`
	Counter uint64 `json:"counter,omitempty"`
	// At is when the unit was begun, and Boot is hostBoot then. Old records have neither.
	At   time.Time `json:"at,omitzero"`
	Boot string    `json:"boot,omitempty"`
	// Seen is when the printer last showed progress in the window.
	Seen time.Time `json:"seen,omitzero"`
	// Broken means that the connection to the printer broke during the unit.
	Broken bool `json:"broken,omitempty"`
	// Lost means that the printer stayed connected, and no longer had the unit.
	Lost bool `json:"lost,omitempty"`
	// Cleared is as in device.Sent.
	Cleared bool `json:"cleared,omitempty"`
	// WasStopped means that the printer has been paused, empty or open while it had these labels.
	WasStopped bool `json:"was_stopped,omitempty"`
	// Spoiled means that the printer has stopped, and may have counted a label or sheet that it did not finish.
	Spoiled bool `json:"spoiled,omitempty"`
	// HandedOver means that the head has watched these labels until an orderly stop.
	HandedOver bool `json:"handed_over,omitempty"`
	// CalledOff means that the printer may have been told to drop these labels.
	CalledOff bool `json:"called_off,omitempty"`
	// ExitResets means that the system resets the printer's connection if the head dies.
	ExitResets bool `json:"exit_resets,omitempty"`
	// Labels and BootID are as in device.Readiness.
	Labels bool   `json:"labels,omitempty"`
	BootID string `json:"boot_id,omitempty"`
	// Receipts means that Counter is a receipt printer's, and that the unit raises it by Due. Counts is then not set.
	Receipts bool `json:"receipts,omitempty"`
	// Due is the number of labels that the unit makes; 0: not known.
	Due uint64 `json:"due,omitempty"`
}

var (
	bucket = []byte("head")
	key    = []byte("record")
)

// openStore opens DIR/head.db, and creates it with a new epoch if it does not exist.
func openStore(dir string) (_ *store, err error) {
	defer func() {
		if errors.Is(err, boltfile.ErrDamaged) {
			err = fmt.Errorf("%w; check the disk, move the file away and start again: a job that was printing is then in doubt", err)
		}
	}()
	path := filepath.Join(dir, "head.db")
	db, err := boltfile.Open(path, bbolt.Options{Timeout: time.Second, NoFreelistSync: true})
	if errors.Is(err, berrors.ErrTimeout) {
		return nil, fmt.Errorf("%s is in use: another print agent uses this directory", path)
	} else if err != nil {
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	s := &store{db: db}
	if err := s.load(); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return s, nil
}

func (s *store) load() error {
	if err := s.db.CheckNewest(); err != nil {
		return err
	}
	var raw []byte
	err := s.db.View(func(tx *bbolt.Tx) error {
		if b := tx.Bucket(bucket); b != nil {
			raw = append(raw, b.Get(key)...)
		}
		if raw == nil && tx.ID() > 1 { // a new file begins with transaction 1
			return boltfile.Damaged(s.db.Path(), errors.New("its record is missing"))
		}
		return nil
	})
	switch {
	case err != nil:
		return fmt.Errorf("read the print agent's record: %w", err)
	case raw == nil:
		disk.SyncName(s.db.Path()) // a lost store doubles no page, but its new epoch would put a job in doubt
		return s.save(record{Epoch: rand.Text(), Mark: Mark{Closed: true}})
	}
	if err := s.record.decode(raw); err != nil {
		return boltfile.Damaged(s.db.Path(), err)
	}
	return s.renew()
}

// checksumField ends a record. Old records have none.
const checksumField = `,"crc32":`

// withChecksum completes a record that lacks its closing brace.
func withChecksum(fields []byte) []byte {
	return fmt.Appendf(nil, "%s%s%d}", fields, checksumField, crc32.ChecksumIEEE(fields))
}

func (r *record) decode(raw []byte) error {
	if fields, _, ok := bytes.Cut(raw, []byte(checksumField)); ok && !bytes.Equal(raw, withChecksum(fields)) {
		return errors.New("its record has a wrong checksum")
	}
	err := json.Unmarshal(raw, r)
	r.Epoch = strings.TrimSuffix(r.Epoch, "-window") // releases up to 0.16 added this while several units were in flight
	return err
}

// renew makes durable what was read. After a failed sync, the kernel may show data that is not on the disk. An
// empty transaction writes bbolt's meta page again. Everything the meta page points to is synced already. (With
// NoFreelistSync, the transaction writes nothing else, so it cannot overwrite pages that the meta page on the disk
// points to.)
func (s *store) renew() error {
	if err := s.db.Update(func(*bbolt.Tx) error { return nil }); err != nil {
		return fmt.Errorf("make the print agent's record durable: %w", err)
	}
	return nil
}

// save replaces the record durably. After an error the head must stop, because it is not known what the disk has.
func (s *store) save(r record) error {
	r.updateRecent()
	raw, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("encode the print agent's record: %w", err)
	}
	err = s.db.Update(func(tx *bbolt.Tx) error {
		b, err := tx.CreateBucketIfNotExists(bucket)
		if err != nil {
			return err
		}
		return b.Put(key, withChecksum(raw[:len(raw)-1]))
	})
	if err != nil {
		return fmt.Errorf("save the print agent's record: %w", err)
	}
	s.record = r
	return nil
}

func (s *store) close() error { return s.db.Close() }

// fence returns the record as a Fence. If a unit was begun and has not ended, the mark is unclear. That may be the
// first unit of an attempt that the mark does not have yet.
func (r *record) fence() device.Fence {
	f := device.Fence{Epoch: r.Epoch, Cluster: r.Cluster, High: r.High.queue(), Mark: r.Mark.device()}
	if b := r.Begun; b != nil {
		if b.Unit.Attempt > f.Mark.Attempt {
			f.Mark = device.Mark{Attempt: b.Unit.Attempt}
		}
		f.Mark.Unclear, f.Mark.Further = true, b.Flight.Further(r.out())
	}
	return f
}

// out returns how many units of Begun's attempt are in the mark, or were out before it.
func (r *record) out() int {
	u := &r.Begun.Unit
	if r.Mark.Attempt != u.Attempt {
		return u.number() - 1
	}
	return max(u.number()-1, r.Mark.device().Units(u.PerCopy))
}

// setFence takes over the state of a Fence.
func (r *record) setFence(f device.Fence) {
	r.Epoch = f.Epoch
	r.Cluster = f.Cluster
	r.High = tokenOf(f.High)
	r.Mark = markOf(f.Mark)
}

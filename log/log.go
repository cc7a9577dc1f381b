package log

import (
	"cmp"
	"errors"
	"fmt"
	"sync"

	"go.etcd.io/raft/v3/raftpb"
)

// Options are a log's limits. The zero value is what production uses.
type Options struct {
	// SegmentBytes is the size at which a segment is sealed and the next segment begins. Zero means 64 MiB. A larger batch gets a
	// segment of its own. Small segments mean more files. Large segments make reclaiming coarser, and make Open slower because it
	// reads the whole last segment.
	SegmentBytes int64
	// CacheBytes limits the memory for the newest entries. Zero means 32 MiB, and a negative value disables the cache.
	CacheBytes int64
	// WriteAheadBytes is how many zeros are written after a small batch that extends the file. A sync is faster in a part of the file
	// that has been written before. Zero means 1 MiB, and a negative value disables this preallocation.
	WriteAheadBytes int64
	// FreeFiles is how many reclaimed segment files are kept for reuse. Each has a size of about SegmentBytes. Zero means 2, and a
	// negative value means none.
	FreeFiles int
}

const minSegmentBytes = 256

func (o Options) withDefaults() (Options, error) {
	o.SegmentBytes = cmp.Or(o.SegmentBytes, 64<<20)
	o.CacheBytes = max(0, cmp.Or(o.CacheBytes, 32<<20))
	o.WriteAheadBytes = max(0, cmp.Or(o.WriteAheadBytes, 1<<20))
	o.FreeFiles = max(0, cmp.Or(o.FreeFiles, 2))
	if o.SegmentBytes < minSegmentBytes || o.SegmentBytes > maxOffset/2 {
		return o, fmt.Errorf("segments of %d bytes: want %d to %d", o.SegmentBytes, minSegmentBytes, int64(maxOffset/2))
	}
	return o, nil
}

// Base is the position that the log is compacted to: the index and term of the last entry
// below the first index.
type Base struct{ Index, Term uint64 }

var (
	// ErrClosed means that the log has been closed.
	ErrClosed = errors.New("log is closed")
	// ErrNotFound means that the log does not hold the entry, or that the entry is below the first index and not retained.
	ErrNotFound = errors.New("entry is not in the log")
	// ErrBase means that a base is not a position in the log, or is below the previous base.
	ErrBase = errors.New("base does not belong to this log")
	// ErrGap means that the entries are not consecutive, or leave a gap after the log's last entry. Nothing was written.
	ErrGap = errors.New("entries leave a gap")
	// errTooLarge means that a batch exceeds 1 GiB, in which case nothing was written, or that a carry has grown too large.
	errTooLarge = errors.New("batch is too large")
)

// DamageError says where a file of the log does not hold what was written to it. Nothing has been
// changed or deleted.
type DamageError struct {
	File   string // name within the log's directory
	Offset int64  // bytes
	Reason string
}

func (e *DamageError) Error() string {
	return fmt.Sprintf("log file %s is damaged at offset %d: %s", e.File, e.Offset, e.Reason)
}

// Log is one member's write-ahead log. Use [Open] to create it.
type Log struct {
	fs   FS
	opts Options

	// These fields are owned by the goroutine that writes.
	active *segment // the last element of segments
	batch  batch
	hard   *raftpb.HardState
	synced int64 // offset in the active segment below which all is known to be synced
	marked bool  // the active segment ends with a batch that records all earlier batches as synced

	// work serializes Reclaim, Erase, DropFree and Close.
	work sync.Mutex

	// mu guards the fields below and those of the segments. It is never held during I/O.
	mu       sync.RWMutex
	base     Base
	last     uint64
	segments []*segment // sorted by start and by generation; the last is being written
	carries  []*segment // sorted by generation
	free     []freeFile
	newest   uint64 // highest generation ever used
	cache    cache
	counts   counts
	failed   error // every later write returns it
	// overfull means that the active segment is full, but there were no file descriptors to create the next segment.
	overfull bool
}

// freeFile is a reclaimed segment file that waits to be reused.
type freeFile struct {
	name string
	size int64
}

func (l *Log) failure() error {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.failed
}

// fail makes every later write return err, unless the log has failed already. It returns err.
func (l *Log) fail(err error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failed == nil {
		l.failed = err
	}
	return err
}

// generation returns a number that no file of this log has had.
func (l *Log) generation() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.newest++
	return l.newest
}

// SetBase raises the first index to b.Index+1. It touches no file. The caller must have made b durable. SetBase returns ErrBase if b
// is not in the log, or is below the current base.
func (l *Log) SetBase(b Base) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if b == l.base {
		return nil
	}
	term, err := l.term(b.Index)
	if err != nil || b.Index < l.base.Index || term != b.Term {
		return fmt.Errorf("%w: index %d term %d, log holds %d to %d", ErrBase, b.Index, b.Term, l.base.Index, l.last)
	}
	l.base = b
	return nil
}

// Close syncs what was written, waits for reads and for Reclaim, and closes the files. If the log had failed, Close returns that
// error.
func (l *Log) Close() error {
	l.work.Lock()
	defer l.work.Unlock()
	err := l.Sync()
	if errors.Is(err, ErrClosed) {
		return nil
	}
	if err == nil {
		err = l.Mark()
	}
	l.fail(ErrClosed)
	return errors.Join(err, l.closeFiles())
}

func (l *Log) closeFiles() error {
	l.mu.Lock()
	all := append(append([]*segment(nil), l.segments...), l.carries...)
	l.failed = ErrClosed
	l.mu.Unlock()
	var err error
	for _, s := range all {
		err = errors.Join(err, s.close())
	}
	return err
}

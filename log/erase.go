package log

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// Erase removes every byte that is not retained from the carries, and from the sealed segments that lie wholly below the
// base. It also deletes the files that wait to be recycled. The goroutine that calls Reclaim calls it, under the same
// conditions. A file in which nothing was released since the last call is not touched.
//
// An entry may begin with a head that is not retained, but is no reason to copy the entry. head returns its length, given
// the first HeadPrefix bytes of the entry's Data, or all if there are fewer.
//
// After an error Erase has still done what it could, and may be called again. A *DamageError is as for Reclaim.
func (l *Log) Erase(ctx context.Context, head func(prefix []byte) int) error {
	l.work.Lock()
	defer l.work.Unlock()
	if err := l.failure(); err != nil {
		return err
	}
	files, newest := l.unerased()
	var errs error
	for _, s := range files {
		if err := l.eraseFile(ctx, s, head); err != nil {
			errs = errors.Join(errs, fmt.Errorf("erase %s: %w", s.name, err))
			l.mu.Lock()
			s.erased = false
			l.mu.Unlock()
		}
	}
	errs = errors.Join(errs, l.mergeCarries(ctx, newest), l.removeFree())
	if err := l.fs.SyncDir(); err != nil { // or a crash could bring deleted files back
		errs = errors.Join(errs, fmt.Errorf("erase: %w", err))
	}
	return errs
}

// HeadPrefix is how many bytes of an entry Erase shows to its function head.
const HeadPrefix = 16

// unerased returns the files that Erase has to look at, and the newest generation. It marks them as erased at once, so that
// a Release that comes while Erase works is not forgotten.
func (l *Log) unerased() (files []*segment, newest uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range slices.Concat(l.segments[:len(l.segments)-1], l.carries) {
		if !s.erased && s.top <= l.base.Index {
			s.erased = true
			files = append(files, s)
		}
	}
	return files, l.newest
}

// eraseFile replaces a file by a carry if that is worth it. Otherwise, and if that fails, it overwrites in place what is not
// retained. So a large entry is not copied each time that one of its neighbours is released.
func (l *Log) eraseFile(ctx context.Context, s *segment, head func([]byte) int) error {
	keep, mixed, err := l.examine(ctx, s, head)
	if err != nil {
		return err
	}
	var copyErr error
	if l.worthCopying(s, mixed) {
		var replaced bool
		if _, replaced, copyErr = l.compact(ctx, []*segment{s}); replaced {
			return copyErr
		}
	}
	// A record has one CRC, and a crash could tear a change in place. So one that is partly retained moves to a carry.
	carry, moveErr := l.carryOver(ctx, mixed)
	if carry != nil {
		l.addCarry(carry)
	} else {
		for _, k := range mixed {
			keep = append(keep, span{k.at.from, k.at.to})
		}
	}
	return errors.Join(copyErr, moveErr, s.wipe(ctx, keep))
}

// smallFile is the size below which files are merged, so that sealing by age does not use up the file descriptors.
func (l *Log) smallFile() int64 { return l.opts.SegmentBytes / 8 }

// worthCopying reports whether a file is a small segment, or would be more than a quarter empty without the mixed records.
func (l *Log) worthCopying(s *segment, mixed []kept) bool {
	l.mu.RLock()
	defer l.mu.RUnlock()
	live := s.live
	for _, k := range mixed {
		live -= k.at.to - k.at.from
	}
	small := s.area() < l.smallFile() && slices.Contains(l.segments, s)
	return s.live == 0 || !s.damaged && (small || 4*(s.area()-batchHeaderSize-live) > s.area())
}

// mergeCarries merges each small carry that is newer than a generation with others of its size.
func (l *Log) mergeCarries(ctx context.Context, generation uint64) error {
	l.mu.RLock()
	carries := slices.Clone(l.carries)
	l.mu.RUnlock()
	for _, c := range carries {
		var sources []*segment
		l.mu.RLock()
		if c.generation > generation && slices.Contains(l.carries, c) {
			sources = l.withCarries(c, l.smallFile())
		}
		l.mu.RUnlock()
		if len(sources) < 2 {
			continue
		}
		if _, _, err := l.compact(ctx, sources); err != nil {
			return fmt.Errorf("merge %s: %w", c.name, err)
		}
	}
	return nil
}

// removeFree deletes the files that wait to be recycled: they hold what their segments held.
func (l *Log) removeFree() (errs error) {
	l.mu.Lock()
	free := l.free
	l.free = nil
	l.mu.Unlock()
	for _, f := range free {
		if err := l.fs.Remove(f.name); err != nil {
			errs = errors.Join(errs, fmt.Errorf("erase %s: %w", f.name, err))
			l.mu.Lock()
			l.free = append(l.free, f)
			l.mu.Unlock()
		}
	}
	return errs
}

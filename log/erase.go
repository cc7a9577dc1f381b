package log

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// Erase removes every byte that is not retained from the carries, and from the sealed segments that lie wholly below the base. It also
// deletes the files that wait to be recycled. Erase must be called by the same goroutine as Reclaim, and under the same conditions. It
// skips files in which nothing was released since the last call.
//
// An entry's Data may begin with a head: a prefix that is not retained, but need not be erased. Erase does not copy an entry merely to
// remove its head. The function head returns the length of that prefix. It is given the first headPrefix bytes of Data, or all of Data
// if that is shorter.
//
// If Erase returns an error, it has still erased what it could, and may be called again. A *DamageError means the same as for Reclaim.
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
	if err := l.fs.SyncDir(); err != nil { // without this, a crash could bring deleted files back
		errs = errors.Join(errs, fmt.Errorf("erase: %w", err))
	}
	return errs
}

// headPrefix is how many bytes of an entry's Data Erase passes to its head function.
const headPrefix = 16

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

// eraseFile replaces a file with a carry if worthCopying says so. Otherwise, or if copying fails, it zeroes the unretained bytes in
// the existing file. This avoids copying a large entry each time that one of its neighbors is released.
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
	// A partly retained record cannot be erased in place: one CRC covers the whole record, and a crash could tear the update. So such
	// records move to a carry.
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

// smallFile is the size below which files are merged, so that frequent calls of Seal do not leave enough small files to use up the
// file descriptors.
func (l *Log) smallFile() int64 { return l.opts.SegmentBytes / 8 }

// worthCopying reports whether to replace a file instead of erasing it in place. That is so if nothing in the file is retained. An
// undamaged file is also replaced if it is a small segment, or if more than a quarter of it would be unused once the partly retained
// records in mixed have moved out.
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

// mergeCarries merges each small carry that is newer than the given generation with other carries of similar or smaller size.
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

// removeFree deletes the files that wait to be recycled. They still contain the data of their former segments.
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

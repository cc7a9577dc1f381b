package log_test

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"

	"go.etcd.io/raft/v3/raftpb"

	"printq/log"
)

// cell is the size of the parts that a world retains. So many random bytes occur nowhere else.
const cell = 16

func noHead([]byte) int { return 0 }

func (w *world) retainOrReleasePart() {
	if w.commit == 0 {
		return
	}
	i := w.commit - w.rand.Uint64N(min(w.commit, 6))
	parts, cells := w.parts[i], len(w.now().entries[i-1].GetData())/cell
	switch {
	case w.retained[i] > 0 || cells == 0:
	case len(parts) > 0 && w.rand.IntN(2) == 0:
		w.log.ReleasePart(i, parts[0])
		if w.parts[i] = parts[1:]; len(parts) == 1 {
			delete(w.parts, i)
		}
	case i > w.base.Index:
		for range 3 {
			p := log.Part{Offset: uint32(cell * w.rand.IntN(cells)), Length: cell}
			w.log.RetainPart(i, p)
			w.parts[i] = append(w.parts[i], p)
		}
	}
}

func (w *world) checkParts(want *raftpb.Entry, parts []log.Part) error {
	e, err := w.log.ReadParts(want.GetIndex(), parts)
	if err != nil {
		return err
	}
	for _, p := range parts {
		got := make([]byte, cell)
		if _, err := w.log.ReadAt(want.GetIndex(), got, int64(p.Offset)); err != nil {
			return err
		}
		if !bytes.Equal(got, want.Data[p.Offset:][:cell]) || !bytes.Equal(got, e.Data[p.Offset:][:cell]) {
			return fmt.Errorf("entry %d: other bytes at %d", want.GetIndex(), p.Offset)
		}
	}
	return nil
}

// erase calls Seal or Erase alone, or does all that the contract asks for. Then no file may hold a byte that is not
// retained, even after a loss of power.
func (w *world) erase() error {
	seal := func() error {
		if err := w.log.Seal(); err != nil {
			return fmt.Errorf("%w: %w", errReclaim, err)
		}
		w.saved(true)
		return nil
	}
	erase := func() error {
		if err := w.log.Erase(context.Background(), noHead); err != nil {
			return fmt.Errorf("%w: %w", errReclaim, err)
		}
		return nil
	}
	steps := [][]func() error{{seal}, {erase}, {seal, w.compactAll, erase, seal, w.checkErased}}
	for _, step := range steps[w.rand.IntN(len(steps))] {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// compactAll commits all entries, retains most of the new ones, and moves the base to the last.
func (w *world) compactAll() error {
	for ; w.commit < uint64(len(w.now().entries)); w.retainOrReleasePart() {
		w.commit++
		if w.rand.IntN(3) > 0 {
			w.log.Retain(w.commit, 10)
			w.retained[w.commit]++
		}
	}
	if w.commit == 0 {
		return nil
	}
	w.base = log.Base{Index: w.commit, Term: w.now().entries[w.commit-1].GetTerm()}
	return w.log.SetBase(w.base)
}

func (w *world) checkErased() error {
	if !w.crashDue {
		w.disk.FreeOpens()
		w.disk.Crash(w.rand)
		if err := w.open(); err != nil {
			return err
		}
	}
	for name, content := range w.disk.Files() {
		for _, e := range w.written {
			i := e.GetIndex()
			current := i <= w.commit && w.now().entries[i-1] == e
			for at := 0; at+cell <= len(e.Data); at += cell {
				needed := current && (w.retained[i] > 0 || slices.Contains(w.parts[i], log.Part{Offset: uint32(at), Length: cell}))
				if !needed && bytes.Contains(content, e.Data[at:at+cell]) {
					w.t.Fatalf("%s still holds offset %d of entry %d of term %d", name, at, i, e.GetTerm())
				}
			}
		}
	}
	return nil
}

// TestErasedForGood lets the power fail after each complete erasure.
func TestErasedForGood(t *testing.T) {
	for seed := range uint64(40) {
		live(t, 2000+seed, 0, 150)
	}
}

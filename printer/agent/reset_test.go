package agent

import "testing"

func TestRestartAfterAnExitThatResets(t *testing.T) {
	for _, resets := range []bool{true, false} {
		dir := t.TempDir()
		s, _ := start(t, dir, new(fakePrinter))
		s.mu.Lock()
		s.store.record.Mark = Mark{Attempt: 7, Copy: 1, Page: 1}
		s.store.record.Begun = &begun{Unit: Unit{Attempt: 7, Copy: 2, Page: 1, PerCopy: 1}}
		s.mu.Unlock()
		s.noteExitResets(true)
		s.noteExitResets(resets)
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if s, _ = start(t, dir, new(fakePrinter)); s.hasDropped(7) != resets {
			t.Errorf("the first copy is in doubt: %t, want %t", !resets, resets)
		}
	}
}

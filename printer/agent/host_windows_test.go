package agent

import (
	"net/http"
	"os"
	"testing"

	"printq/printer/device"
	"printq/queue"
)

func TestWindowsErasesAUnitByItself(t *testing.T) {
	s := &Server{options: Options{Dir: os.TempDir()}}
	f, _, err := s.beginning(new(http.Request), Unit{})
	if err != nil {
		t.Fatal(err)
	}
	f.Close()
	if _, err := os.Stat(f.Name()); !os.IsNotExist(err) {
		t.Errorf("the file is still there: %v", err)
	}
}

// A released socket may still be closing in the background.
func TestWindowsCrashAfterAReleaseRaisesADoubt(t *testing.T) {
	runManual(t, "silent printer", func(t *testing.T, r *manualRig) {
		record := &r.s.store.record
		record.Mark, record.Answer = Mark{Attempt: 7, Copy: 1, Page: 1}, encodeAnswer("socket://p", device.State{Class: queue.Blind})
		r.s.release()
		if r.must(r.s.store.noteReturn()); !record.markDropped() {
			t.Error("the pages that were sent are not in doubt")
		}
	})
}

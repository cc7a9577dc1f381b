package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"printq/queue/queuepb"
)

// A fixedStream is a transport whose every stream is the reader.
type fixedStream struct {
	Transport
	io.Reader
}

func (s fixedStream) Stream(context.Context, uint64, []byte) (io.ReadCloser, error) {
	return io.NopCloser(s.Reader), nil
}

// Checking a store that is larger than memory takes minutes, for which no sender waits. This store would fail the check at once.
func TestSnapshotIsReadBeforeItIsChecked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		n := c.leader()
		c.must(setPrinter("p", "tray:/p"))
		for range 4 { // more than the receiver's buffer
			c.print(n, "p", bytes.Repeat([]byte("waiting "), 25_000))
		}
		var stream bytes.Buffer
		noError(t, n.Backup(t.Context(), &stream))
		c.end()
		clear(stream.Bytes()[1000 : 1000+2*os.Getpagesize()])

		n.transport = fixedStream{Reader: &stream}
		if _, err := n.fetchSnapshot(t.Context(), 1); err == nil || stream.Len() > 0 {
			t.Errorf("the receiver left %d bytes unread, and ended with: %v", stream.Len(), err)
		}
	})
}

type aliveCounter struct {
	bytes.Buffer
	calls int
}

func (a *aliveCounter) KeepAlive() { a.calls++ }

// All sleeps are in virtual time.
func TestCopiesHoldNoDeletedLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.opts = func(o *Options) { o.Tick = time.Second / 2 }
		c.all()
		defer c.end()
		writeLines := func(count int, why string) {
			commands := make([]*queuepb.Command, count)
			for i := range commands {
				commands[i] = setLog(&queuepb.SetLog{JobNames: new(i%2 == 1), Cause: &queuepb.Cause{Why: fmt.Sprint(why, i)}})
			}
			_, errs := c.leader().ProposeAll(t.Context(), commands, make([][]byte, count))
			noError(t, errors.Join(errs...))
		}
		for range 4 {
			writeLines(500, "deleted-")
		}
		writeLines(100, "padding-") // lines are deleted in groups
		c.must(setPrinter("p", "tray:/p"))
		c.print(c.leader(), "p", []byte("a document"))
		c.must(setLog(&queuepb.SetLog{Keep: int64(time.Hour)}))
		time.Sleep(70 * time.Minute)
		writeLines(2, "kept-")

		n := c.leader()
		var backup bytes.Buffer
		var snapshot aliveCounter
		noError(t, n.Backup(t.Context(), &backup))
		noError(t, n.serveSnapshot(t.Context(), &snapshot, snapshot.KeepAlive))
		if snapshot.calls == 0 {
			t.Error("the sender is silent while it looks for free pages")
		}
		_, err := Verify(bytes.NewReader(backup.Bytes()))
		noError(t, err)
		restored := &dir{path: t.TempDir()}
		_, err = Restore(restored.path, bytes.NewReader(backup.Bytes()), nil)
		noError(t, err)
		state, err := os.ReadFile(restored.state(0))
		noError(t, err)
		if len(state) > backup.Len()/4 {
			t.Errorf("the restored file has %d bytes, and the backup %d", len(state), backup.Len())
		}
		for name, content := range map[string][]byte{"backup": backup.Bytes(), "snapshot": snapshot.Bytes(), "restored file": state} {
			deleted, kept := bytes.Count(content, []byte("deleted-")), bytes.Count(content, []byte("kept-"))
			if deleted != 0 || kept != 2 {
				t.Errorf("the %s has %d deleted and %d kept lines, want 0 and 2", name, deleted, kept)
			}
		}
	})
}

package consensus

import (
	"errors"
	"testing"

	"printq/node/nodepb"
	"printq/queue"
)

// FuzzReceive: any frame from another member is accepted or refused, and the member goes on. Raft's messages are left
// out: they are as trusted as the members that send them, and raft panics on some that cannot be. So are forwarded
// commands, which package queue fuzzes.
func FuzzReceive(f *testing.F) {
	for _, frame := range []Frame{
		{Kind: frameStatus, Message: &nodepb.Status{Applied: 3, Version: 1, Checkpoint: &nodepb.Checkpoint{Index: 3, Chain: make([]byte, 32), Digest: 7}}},
		{Kind: frameStatus, Message: &nodepb.Status{Applied: 2, History: &nodepb.History{
			Session: 1, Seq: 1, Chain: make([]byte, 32), Question: 1, Leader: 1, Term: 2, Promises: []*nodepb.Promise{{Member: 1, Term: 2, Index: 3}},
		}}},
		{Kind: frameRefused, Urgent: true, Message: &nodepb.Refused{Seq: 1, Reason: nodepb.Refused_BUSY}},
		{Kind: frameTransfer, Urgent: true, Message: &nodepb.Transfer{To: 3}},
		{Kind: frameSnapshotResult, Urgent: true, Message: &nodepb.SnapshotResult{Installed: true}},
		{Kind: frameAskStatus, Urgent: true, Message: &nodepb.AskStatus{Applied: 9}},
		{Kind: frameEcho, Message: &nodepb.Echo{Number: 9, Padding: []byte{0}}},
	} {
		f.Add(frame.Kind, encode(frame), false)
		f.Add(frame.Kind, encode(frame), true)
	}
	f.Fuzz(func(t *testing.T, kind byte, body []byte, follower bool) {
		if kind == frameRaft || kind == frameForward {
			return
		}
		w := newWorld(t, 3)
		m := w.leader()
		from := w.follower().id
		if follower {
			m, from = w.follower(), m.id
		}
		if err := m.receive(packet{from: from, kind: kind, body: body}); err != nil && !errors.Is(err, errFrame) && !errors.Is(err, ErrRolledBack) {
			t.Fatal(err)
		}
		w.run(5)
		w.leader().must(setPrinter("p", "tray:/a"), nil)
	})
}

// Frames that are not what their kind says are refused.
func TestMalformedFrames(t *testing.T) {
	for kind := byte(frameRaft); kind <= frameEcho; kind++ {
		if _, err := Decode(kind, []byte{0xff}); !errors.Is(err, errFrame) {
			t.Errorf("kind %d: %v", kind, err)
		}
	}
	if m, err := Decode(99, []byte{1}); m != nil || err != nil {
		t.Errorf("a kind of a newer version: %v, %v", m, err)
	}
}

// A submit is refused at once if the printer's devices have said that they do not accept its format.
func TestFormatsAreRefused(t *testing.T) {
	w := newWorld(t, 3)
	leader := w.leader()
	leader.driver.formats = []string{"application/pdf"}
	leader.must(setPrinter("p", "tray:/a"), nil)
	w.until("the device has answered", func() bool { return leader.core.queue.Drives()[0].Resumed })

	text := leader.propose(submit("p", "", []byte("x")), []byte("x"))
	if !text.ended || !errors.Is(text.err, ErrFormat) {
		t.Errorf("text for a printer that accepts only PDF: %v", text.err)
	}
	leader.driver.formats = nil
	leader.must(setPrinter("new", "tray:/b"), nil)
	first := leader.must(submit("new", "key", []byte("x")), []byte("x"))
	w.until("the job has ended", func() bool { return leader.core.queue.Counts("new") == queue.Counts{} })
	leader.driver.formats = []string{"application/pdf"}
	leader.must(setPrinter("new", "tray:/c"), nil)
	w.until("the new device has answered", func() bool { return leader.core.Accepts("new", "text/plain") != nil })
	if again := leader.must(submit("new", "key", []byte("x")), []byte("x")); again.Job != first.Job {
		t.Errorf("a retry at another device got job %d, want %d", again.Job, first.Job)
	}
	if other := leader.propose(submit("new", "another key", []byte("x")), []byte("x")); !errors.Is(other.err, ErrFormat) {
		t.Errorf("text under a new key: %v", other.err)
	}
	for _, format := range []string{"application/pdf", ""} {
		cmd := submit("p", "", []byte("x"))
		cmd.GetSubmit().Format = format
		leader.must(cmd, []byte("x"))
	}
}

package node

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protodelim"
	"google.golang.org/protobuf/proto"

	"printq/log"
	"printq/node/consensus"
	"printq/node/nodepb"
	"printq/queue"
)

// The stream of a snapshot is
//
//	nodepb.SnapshotHeader
//	the bytes of state.db, with zeros in the place of its free pages
//	a raftpb.Entry for each entry that holds a live document, by index, with zeros in the place of everything else
//
// Each message has its length before it. The transport protects the stream against damage and marks its end.

// serveSnapshot streams the store and the entries of its live documents. Both are pinned meanwhile, within the limits of
// guardCopy. A pin does not outlast Options.EraseWithin: the stream fails if it comes to a document that was erased.
func (n *Node) serveSnapshot(ctx context.Context, w io.Writer, keepAlive func()) error {
	// Damaged lines must not keep a member from catching up. It repairs them by itself.
	return n.serveChecked(ctx, w, keepAlive, func(*boltStore, *contents) error { return nil })
}

// serveChecked is serveSnapshot with a check of the frozen store.
func (n *Node) serveChecked(ctx context.Context, w io.Writer, keepAlive func(), check func(*boltStore, *contents) error) error {
	if err := n.ask(context.WithoutCancel(ctx), (*consensus.Core).Pin); err != nil { // or the pin could come without its Unpin
		return err
	}
	ctx, stop := context.WithCancelCause(ctx)
	var guard sync.WaitGroup
	defer guard.Wait()
	defer stop(nil)
	live := n.currentStore()
	size := live.size()
	guard.Go(func() {
		n.guardCopy(ctx, live, size, stop)
		n.post(func(c *consensus.Core) error { c.Unpin(); return nil }) // even if a write to the receiver still blocks
	})
	store, err := live.freeze(ctx)
	if err != nil {
		return err
	}
	defer store.Close()
	c, err := n.readContents(store)
	if err == nil {
		err = check(store, c)
	}
	if err == nil {
		err = n.sendSnapshot(ctx, w, keepAlive, store, c)
	}
	if cause := context.Cause(ctx); err != nil && cause != ctx.Err() { // guardCopy has ended it
		return cause
	}
	return err
}

// contents holds the parts of the queue's state that are needed to send a snapshot.
type contents struct {
	seq, digest   uint64
	chain         [32]byte
	parts         map[uint64][]log.Part // of live documents, by entry
	documentBytes int64
}

// readContents loads one store at a time, because there is memory for only one copy of the jobs beside the member's own (R33).
func (n *Node) readContents(store *boltStore) (*contents, error) {
	n.loading.Lock()
	defer n.loading.Unlock()
	state, err := queue.Load(store.Each)
	if err != nil {
		return nil, err
	}
	c := &contents{seq: state.Seq(), digest: state.Digest(), chain: state.Chain(), parts: map[uint64][]log.Part{}}
	for e := range state.Documents() {
		c.parts[e.Index] = append(c.parts[e.Index], log.Part{Offset: e.Offset, Length: e.Length})
	}
	for _, bytes := range neededBytes(state) {
		c.documentBytes += int64(bytes)
	}
	return c, nil
}

func (n *Node) sendSnapshot(ctx context.Context, w io.Writer, keepAlive func(), store *boltStore, c *contents) error {
	file, size, err := store.db.Content(keepAlive)
	if err != nil {
		return err
	}
	head := store.Head()
	indexes := slices.Sorted(maps.Keys(c.parts))
	if _, err := protodelim.MarshalTo(w, &nodepb.SnapshotHeader{
		Index: head.Applied.Index, Term: head.Applied.Term, StateBytes: size, Entries: uint64(len(indexes)),
		Chain: c.chain[:], Digest: c.digest, DocumentBytes: c.documentBytes,
	}); err != nil {
		return err
	}
	if _, err := io.CopyN(w, file, size); err != nil {
		return err
	}
	_ = store.Close() // the documents may take long, and do not need it
	lg := n.currentLog()
	for _, index := range indexes {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		e, err := n.soundEntry(ctx, lg, index, c.parts[index])
		if err != nil {
			return fmt.Errorf("entry %d, which holds a live document: %w", index, err)
		}
		if _, err := protodelim.MarshalTo(w, e); err != nil {
			return err
		}
	}
	return nil
}

// soundEntry reads the live documents of an entry. If this member's copy is damaged, they come from another member.
func (n *Node) soundEntry(ctx context.Context, lg *log.Log, index uint64, parts []log.Part) (*raftpb.Entry, error) {
	e, damaged := lg.ReadParts(index, parts)
	if damaged == nil {
		return e, nil
	}
	if errors.Is(damaged, log.ErrNotFound) {
		return nil, fmt.Errorf("%w: a copy that takes longer than a third of --erase-within may lose documents that expire meanwhile", damaged)
	}
	n.logger.Error("an entry on this member's disk is damaged; fetching it from another member", "entry", index, "error", damaged)
	others, err := n.others()
	if err != nil {
		return nil, err
	}
	for _, id := range others {
		if e, err := n.fetchEntry(ctx, id, index, parts); err == nil {
			return log.OnlyParts(e, parts), nil
		}
	}
	return nil, damaged
}

// fetchEntry asks another member for parts of an entry. The request is the index, then offset and length of each part, as
// varints. A member that has erased one of them refuses.
func (n *Node) fetchEntry(ctx context.Context, from, index uint64, parts []log.Part) (*raftpb.Entry, error) {
	header, named := binary.AppendUvarint([]byte{streamEntry}, index), map[log.Part]bool{}
	for _, p := range parts {
		if !named[p] { // any number of reprints may share a part
			named[p] = true
			header = binary.AppendUvarint(binary.AppendUvarint(header, uint64(p.Offset)), uint64(p.Length))
		}
	}
	b, err := n.fetch(ctx, from, header, maxSnapshotEntry)
	if err != nil {
		return nil, err
	}
	e := new(raftpb.Entry)
	return e, proto.Unmarshal(b, e)
}

// serveEntry sends another member an entry that it asks for.
func (n *Node) serveEntry(header []byte, w io.Writer) error {
	e, err := n.requestedEntry(bytes.NewReader(header))
	if err != nil {
		return err
	}
	b, err := proto.Marshal(e)
	if err != nil {
		return err
	}
	_, err = w.Write(b)
	return err
}

func (n *Node) requestedEntry(request *bytes.Reader) (*raftpb.Entry, error) {
	index, _ := binary.ReadUvarint(request)
	var parts []log.Part
	for request.Len() > 0 {
		offset, errOffset := binary.ReadUvarint(request)
		length, errLength := binary.ReadUvarint(request)
		if err := errors.Join(errOffset, errLength); err != nil {
			return nil, fmt.Errorf("read the request for entry %d: %w", index, err)
		}
		parts = append(parts, log.Part{Offset: uint32(offset), Length: uint32(length)})
	}
	return n.currentLog().ReadParts(index, parts)
}

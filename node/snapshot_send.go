package node

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"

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
//	the bytes of state.db
//	a raftpb.Entry for each entry that holds a live document, by index, with zeros in the place of everything else
//
// Each message has its length before it. The transport protects the stream against damage and marks its end.

// serveSnapshot streams a copy of the store and the entries of its live documents. Both are pinned meanwhile. The store
// is copied first, so that no transaction stays open for as long as the receiver takes. A pin does not outlast
// Options.EraseWithin: the stream fails if it comes to a document that was erased.
func (n *Node) serveSnapshot(ctx context.Context, w io.Writer) error {
	// Damaged lines must not keep a member from catching up. It repairs them by itself.
	return n.serveChecked(ctx, w, func(*boltStore, *contents) error { return nil })
}

// serveChecked is serveSnapshot with a check of the copy.
func (n *Node) serveChecked(ctx context.Context, w io.Writer, check func(*boltStore, *contents) error) error {
	if err := n.ask(context.WithoutCancel(ctx), (*consensus.Core).Pin); err != nil { // or the pin could come without its Unpin
		return err
	}
	defer n.post(func(c *consensus.Core) error { c.Unpin(); return nil })
	path, err := n.copyStore()
	if err != nil {
		return err
	}
	defer os.Remove(path)
	store, err := openStore(path)
	if err != nil {
		return err
	}
	defer store.Close()
	c, err := n.readContents(store)
	if err != nil {
		return err
	}
	if err := check(store, c); err != nil {
		return err
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	return n.sendSnapshot(ctx, w, f, store.Head(), c)
}

// contents holds the parts of the queue's state that are needed to send a snapshot.
type contents struct {
	seq, digest uint64
	chain       [32]byte
	parts       map[uint64][]log.Part // of live documents, by entry
}

// readContents loads one store at a time, because there is memory for only one copy of the jobs beside the member's own (R33).
func (n *Node) readContents(store *boltStore) (*contents, error) {
	n.loading.Lock()
	defer n.loading.Unlock()
	state, err := queue.Load(store.Each)
	if err != nil {
		return nil, err
	}
	c := &contents{state.Seq(), state.Digest(), state.Chain(), map[uint64][]log.Part{}}
	for e := range state.Documents() {
		c.parts[e.Index] = append(c.parts[e.Index], log.Part{Offset: e.Offset, Length: e.Length})
	}
	return c, nil
}

func (n *Node) copyStore() (path string, err error) {
	f, err := os.CreateTemp(n.cfg.Dir, "state-copy-*.tmp")
	if err != nil && n.dataLost.Load() {
		f, err = os.CreateTemp("", "printq-state-copy-*.tmp")
	}
	if err != nil {
		return "", err
	}
	if err := errors.Join(n.currentStore().writeTo(f), f.Close()); err != nil {
		_ = os.Remove(f.Name())
		return "", err
	}
	return f.Name(), nil
}

func (n *Node) sendSnapshot(ctx context.Context, w io.Writer, file *os.File, head consensus.Head, c *contents) error {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	indexes := slices.Sorted(maps.Keys(c.parts))
	if _, err := protodelim.MarshalTo(w, &nodepb.SnapshotHeader{
		Index: head.Applied.Index, Term: head.Applied.Term, StateBytes: info.Size(), Entries: uint64(len(indexes)),
		Chain: c.chain[:], Digest: c.digest,
	}); err != nil {
		return err
	}
	if _, err := io.Copy(w, file); err != nil {
		return err
	}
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
// varints. A member that has erased one of them refuses. An older program reads only the index, and sends the whole entry.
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
	if request.Len() == 0 { // an older program names no parts
		return n.currentLog().ReadEntry(index)
	}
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

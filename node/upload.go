package node

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"time"

	"printq/internal/memlimit"
	"printq/queue"
	"printq/queue/queuepb"
)

// Upload reads a document of at most limit bytes. A small one is returned whole. The chunks of a larger one are
// committed when Upload returns, and become a job by the submit command that names them. If none does, they expire.
func (n *Node) Upload(ctx context.Context, r io.Reader, limit int64) (*Document, error) {
	return n.UploadFor(ctx, 0, r, limit)
}

// UploadFor is Upload for a job that waits for its document. Each chunk extends the time for which the job waits.
func (n *Node) UploadFor(ctx context.Context, job uint64, r io.Reader, limit int64) (*Document, error) {
	ctx, cancel := context.WithCancel(ctx)
	u := &upload{n: n, job: job, claim: claimOf(ctx), r: r, hash: sha256.New(), limit: limit, id: randomBytes(16)}
	defer func() {
		cancel()
		for len(u.window) > 0 { // after an error: nobody waits for these any more
			_ = u.awaitOldest(ctx)
		}
	}()
	first, err := u.read()
	switch {
	case err != nil:
		return nil, err
	case len(first) == 0:
		return nil, fmt.Errorf("%w: a job needs at least one byte to print", ErrEmpty)
	case len(first) < queue.MaxInline:
		return &Document{Inline: first, Bytes: u.bytes, SHA256: [32]byte(u.hash.Sum(nil))}, nil
	}
	if err := u.sendAll(ctx, first); err != nil {
		return nil, err
	}
	return &Document{Upload: u.id, Chunks: u.chunks, Bytes: u.bytes, SHA256: [32]byte(u.hash.Sum(nil))}, nil
}

// uploadWindow is how many chunks of one upload may be under way: enough to keep the log busy, and few enough that
// other clients' labels do not wait behind them. The window shrinks while memory is low.
const uploadWindow = 4

type upload struct {
	n         *Node
	job       uint64 // 0: none yet
	claim     Claim
	r         io.Reader
	hash      hash.Hash
	limit     int64
	id        []byte
	bytes     int64
	chunks    uint32
	window    []sentChunk // oldest first
	keptAlive time.Time
}

// A sentChunk is under way.
type sentChunk struct {
	proposal *proposal
	number   uint32
	data     []byte
}

// read returns the next chunk. A short one is the last.
func (u *upload) read() ([]byte, error) {
	buf, err := u.readFull()
	n := len(buf)
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF) && !u.atEnd():
		return nil, err
	case err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF):
		return nil, err
	}
	u.bytes += int64(n)
	if u.bytes > u.limit {
		return nil, fmt.Errorf("%w: the limit is %d bytes", ErrTooLarge, u.limit)
	}
	u.hash.Write(buf)
	if n < cap(buf)/2 {
		return append([]byte(nil), buf...), nil // a label does not need a buffer for a chunk
	}
	return buf[:n:n], nil
}

// readFull reads up to queue.MaxInline bytes. Whoever has sent one chunk gets a whole buffer for the next.
func (u *upload) readFull() ([]byte, error) {
	if u.bytes == 0 {
		return ReadFull(u.r, queue.MaxInline)
	}
	buf := make([]byte, queue.MaxInline)
	n, err := io.ReadFull(u.r, buf)
	return buf[:n], err
}

// atEnd tells the end of the document from a client that broke off. io.ReadFull returns io.ErrUnexpectedEOF for both,
// but only a reader that has reached its end returns io.EOF when it is asked again.
func (u *upload) atEnd() bool {
	var one [1]byte
	_, err := u.r.Read(one[:])
	return errors.Is(err, io.EOF)
}

// sendAll commits the first chunk and all that follow.
func (u *upload) sendAll(ctx context.Context, chunk []byte) error {
	for {
		if len(chunk) > 0 {
			if err := u.send(ctx, chunk); err != nil {
				return err
			}
		}
		if len(chunk) < queue.MaxInline {
			break
		}
		var err error
		if chunk, err = u.read(); err != nil {
			return err
		}
	}
	for len(u.window) > 0 {
		if err := u.awaitOldest(ctx); err != nil {
			return err
		}
	}
	return nil
}

// send proposes a chunk once there is room in the window.
func (u *upload) send(ctx context.Context, data []byte) error {
	if u.chunks == queue.MaxChunks {
		return fmt.Errorf("%w: more than %d chunks", ErrTooLarge, queue.MaxChunks)
	}
	room := memlimit.Get().Buffer(queue.MaxInline, uploadWindow*queue.MaxInline)
	for len(u.window) >= int(room/queue.MaxInline) {
		if err := u.awaitOldest(ctx); err != nil {
			return err
		}
	}
	p, err := u.n.propose(u.command(u.chunks), data)
	if err != nil {
		return err
	}
	u.window = append(u.window, sentChunk{p, u.chunks, data})
	u.chunks++
	return nil
}

func (u *upload) command(number uint32) *queuepb.Command {
	chunk := &queuepb.Chunk{Upload: u.id, N: number, Job: u.job, Printer: u.claim.Printer}
	return &queuepb.Command{Via: uint32(u.claim.Via), Body: &queuepb.Command_Chunk{Chunk: chunk}}
}

// awaitOldest waits for a chunk. That of a raw sender, who would miss a refusal, also waits for disk space.
func (u *upload) awaitOldest(ctx context.Context) error {
	oldest := u.window[0]
	u.window = u.window[1:]
	_, err := oldest.proposal.wait(ctx)
	if u.claim.Via != queue.ViaRaw {
		return err
	}
	return AwaitSpace(ctx, err, func() error {
		u.keepAlive(ctx)
		p, err := u.n.propose(u.command(oldest.number), oldest.data)
		if err == nil {
			_, err = p.wait(ctx)
		}
		return err
	})
}

// keepAliveInterval is well below the minute after which a shortage drops an idle upload.
const keepAliveInterval = 15 * time.Second

// keepAlive keeps the committed chunks from expiring. If they do expire, the submit fails.
func (u *upload) keepAlive(ctx context.Context) {
	if time.Since(u.keptAlive) < keepAliveInterval {
		return
	}
	u.keptAlive = time.Now()
	cmd := u.command(0)
	cmd.GetChunk().KeepAlive = true
	_, _ = u.n.Propose(ctx, cmd, nil)
}

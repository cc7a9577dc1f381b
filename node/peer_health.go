package node

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/internal/wait"
	"printq/node/consensus"
	"printq/node/nodepb"
)

// pollTimeout is how long a silent member has to answer for its health.
const pollTimeout = 1500 * time.Millisecond

// noteHindrance keeps the core's hindrance for Ready.
func (n *Node) noteHindrance(err error) {
	if err == nil {
		n.hindrance.Store(nil)
	} else {
		n.hindrance.Store(&err)
	}
}

// SetPagesUnwritable tells whether the driver cannot store rendered pages, which makes this member unfit to lead.
func (n *Node) SetPagesUnwritable(on bool) {
	n.post(func(c *consensus.Core) error { c.SetPagesUnwritable(on); return nil })
}

// SetNoRenderer tells whether the driver cannot start a renderer, which makes this member unfit to lead.
func (n *Node) SetNoRenderer(on bool) {
	n.post(func(c *consensus.Core) error { c.SetNoRenderer(on); return nil })
}

// pollSilent dials the members whose messages do not arrive, and asks for their health. One that answers is not down: its
// connections to this member are blocked.
func (n *Node) pollSilent(ctx context.Context) {
	wait.Every(ctx, time.Second, func() {
		silent, _ := read(n, func(c *consensus.Core) ([]uint64, error) { return c.Silent(), nil })
		var polls sync.WaitGroup
		for _, id := range silent {
			polls.Go(func() {
				if h, err := n.fetchHealth(ctx, id); err == nil {
					n.post(func(c *consensus.Core) error { c.NoteHealth(id, h); return nil })
				}
			})
		}
		polls.Wait()
	})
}

func (n *Node) fetchHealth(ctx context.Context, id uint64) (*nodepb.Health, error) {
	const limit = 4 << 10
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	body, err := n.fetch(ctx, id, []byte{streamHealth}, limit)
	if err != nil {
		return nil, err
	}
	h := new(nodepb.Health)
	return h, proto.Unmarshal(body, h)
}

func (n *Node) serveHealth(w io.Writer) error {
	h, err := read(n, func(c *consensus.Core) (*nodepb.Health, error) { return c.Health(), nil })
	if err != nil {
		return err
	}
	if h == nil {
		return fmt.Errorf("member %d is starting", n.cfg.ID)
	}
	body, err := proto.Marshal(h)
	if err != nil {
		return err
	}
	_, err = w.Write(body)
	return err
}

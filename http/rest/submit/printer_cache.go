package submit

import (
	"context"
	"errors"
	"sync"

	"printq/http/intake"
	"printq/queue"
)

// A printerCache saves submits a round trip through the node's loop.
type printerCache struct {
	mu     sync.Mutex    // guards both fields
	access *queue.Access // the printers are valid as long as this is the node's
	byName map[string]*intake.Printer
}

func (c *printerCache) get(n Node, name string) (*intake.Printer, error) {
	access := n.Access() // first, so that the printer is at least as new
	c.mu.Lock()
	if c.access != access || c.byName == nil {
		c.access, c.byName = access, map[string]*intake.Printer{}
	}
	p, valid := c.byName[name], c.byName
	c.mu.Unlock()
	if p != nil {
		return p, nil
	}
	status, err := n.Printer(name)
	if err != nil {
		return nil, err
	}
	p = intake.For(status)
	c.mu.Lock()
	defer c.mu.Unlock()
	valid[name] = p
	return p, nil
}

// findPrinter sets the printer of a submission. One that does not exist is no error here: a repeated request still gets its
// job, and the queue refuses any other.
func (h *Handler) findPrinter(ctx context.Context, t *submission) (err error) {
	if t.store == nil {
		t.ifUsed = h.keyLookup(ctx)
		t.useKey(t.key)
	}
	if t.to, err = h.intake.get(h.node, t.printer); errors.Is(err, queue.ErrNoPrinter) {
		if _, err = h.Barrier(ctx); err == nil { // this member may be behind
			t.to, err = h.intake.get(h.node, t.printer)
		}
	}
	if errors.Is(err, queue.ErrNoPrinter) {
		t.to, err = &intake.Printer{Name: t.printer, Edition: queue.Edition(h.node.Cluster().Version)}, nil
	}
	return err
}

package sharedaddr

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"

	"printq/internal/wait"
	"printq/node"
)

const subject = "shared-address"

// A standing is the leader's answer about the address.
type standing struct {
	Address netip.Addr `json:"address"`
	Holds   bool       `json:"holds"`
}

func (h *Holder) answer(ctx context.Context, _ []byte) ([]byte, error) {
	return json.Marshal(standing{h.addr, h.Source(ctx).IsValid()})
}

// follow asks each new leader for its setting, and repeats that until the leader holds its address.
func (h *Holder) follow(ctx context.Context) {
	var settled uint64 // a term
	wait.Every(ctx, renewal, func() {
		c := h.node.Cluster()
		if c.Leader == 0 || c.Term == settled {
			return
		}
		var leader standing // a leader of an earlier release refuses the question, and has no address
		answer, err := h.node.AskLeader(ctx, subject, nil)
		if errors.Is(err, node.ErrNoQuorum) || ctx.Err() != nil || err == nil && json.Unmarshal(answer, &leader) != nil {
			return
		}
		if leader.Holds || !leader.Address.IsValid() {
			settled = c.Term
		}
		if h.node.LeadingTerm() == 0 {
			h.inherits.Store(leader.Holds && leader.Address == h.addr)
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		h.mismatch = ""
		if leader.Address != h.addr {
			h.mismatch = fmt.Sprintf("this member has %s, but member %d has %s: give all members the same shared-address",
				describe(h.addr), c.Leader, describe(leader.Address))
		}
	})
}

func describe(addr netip.Addr) string {
	text, _ := addr.MarshalText() // empty for the zero address
	return cmp.Or(string(text), "no shared address")
}

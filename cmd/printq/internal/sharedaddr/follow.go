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

// A standing is what a follower and the leader tell each other about the address.
type standing struct {
	Member  uint64     `json:"member"`
	Term    uint64     `json:"term"`
	Address netip.Addr `json:"address"`
	Holds   bool       `json:"holds"`
}

func (h *Holder) answer(ctx context.Context, question []byte) ([]byte, error) {
	var follower standing
	if err := json.Unmarshal(question, &follower); err != nil {
		return nil, err
	}
	h.compare(follower)
	return json.Marshal(standing{Address: h.addr, Holds: h.Source(ctx).IsValid()})
}

// follow exchanges the setting with each new leader, and repeats that until the leader holds its address.
func (h *Holder) follow(ctx context.Context) {
	var settled uint64 // a term
	wait.Every(ctx, renewal, func() {
		c := h.node.Cluster()
		if c.Leader == 0 || c.Term == settled {
			return
		}
		question, _ := json.Marshal(standing{Member: c.ID, Term: c.Term, Address: h.addr}) // it has no field that can fail
		answer, err := h.node.AskLeader(ctx, subject, question)
		var leader standing // a leader of an earlier release refuses the question, and has no address
		if errors.Is(err, node.ErrNoQuorum) || ctx.Err() != nil || err == nil && json.Unmarshal(answer, &leader) != nil {
			return
		}
		if leader.Holds || !leader.Address.IsValid() {
			settled = c.Term
		}
		if h.node.LeadingTerm() == 0 {
			h.inherits.Store(leader.Holds && leader.Address == h.addr)
		}
		leader.Member, leader.Term = c.Leader, c.Term
		h.compare(leader)
	})
}

// compare raises or clears the alarm about another member's setting. A new term clears all such alarms.
func (h *Holder) compare(other standing) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if other.Term > h.compared {
		h.compared, h.mismatches = other.Term, map[uint64]string{}
	}
	delete(h.mismatches, other.Member)
	if other.Address != h.addr && other.Term == h.compared {
		h.mismatches[other.Member] = fmt.Sprintf("this member has %s, but member %d has %s: give all members the same shared-address",
			describe(h.addr), other.Member, describe(other.Address))
	}
}

func describe(addr netip.Addr) string {
	text, _ := addr.MarshalText() // empty for the zero address
	return cmp.Or(string(text), "no shared address")
}

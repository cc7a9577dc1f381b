package node

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestAskLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.all()
		defer c.end()
		first := c.h.nodes[1].leader.Load()
		follower := c.h.nodes[first%3+1]
		for id, n := range c.h.nodes {
			n.Answer("who", func(ctx context.Context, question []byte) ([]byte, error) {
				switch string(question) {
				case "fail":
					return nil, errors.New("no such printer")
				case "long":
					return make([]byte, maxAnswer+1), nil
				case "never":
					<-ctx.Done()
				case "hang":
					if id == first {
						c.h.mu.Lock()
						c.h.cut[id] = true
						c.h.mu.Unlock()
						<-ctx.Done()
					}
				}
				return fmt.Appendf(nil, "%s %d", question, id), nil
			})
		}
		for id, n := range c.h.nodes {
			if got, err := n.AskLeader(t.Context(), "who", []byte("a\x00b")); err != nil || string(got) != fmt.Sprint("a\x00b ", first) {
				t.Errorf("member %d got %q, %v from leader %d", id, got, err, first)
			}
			for _, bad := range []struct{ subject, question, want string }{
				{"who", "fail", "no such printer"},
				{"who", "long", "the limit is"},
				{"who", "never", "took too long"},
				{"who", strings.Repeat("x", maxQuestion+1), "at most 4096 bytes"},
				{"what", "", `does not answer questions on "what"`},
			} {
				if _, err := n.AskLeader(t.Context(), bad.subject, []byte(bad.question)); err == nil || !strings.Contains(err.Error(), bad.want) {
					t.Errorf("member %d, %s %.10s: %v, want %q", id, bad.subject, bad.question, err, bad.want)
				}
			}
		}

		began := time.Now()
		got, err := follower.AskLeader(t.Context(), "who", []byte("hang"))
		if next := follower.leader.Load(); err != nil || next == first || string(got) != fmt.Sprint("hang ", next) || time.Since(began) > 10*time.Second {
			t.Errorf("leader %d hangs, and %d follows: got %q, %v after %v", first, next, got, err, time.Since(began))
		}
		time.Sleep(10 * time.Second) // virtual: the old leader steps down
		if _, err := c.h.nodes[first].AskLeader(t.Context(), "who", nil); !errors.Is(err, ErrNoQuorum) {
			t.Errorf("a member that is cut off: %v, want ErrNoQuorum", err)
		}
		c.h.cutAll(false)
	})
}

package sitehub

import (
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestHandshakesTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &gate{interval: 10 * time.Millisecond, passes: map[string]chan struct{}{}}
		var in, away atomic.Int64
		for i := range 1000 {
			go func() {
				if g.admit(t.Context(), fmt.Sprint(i)) == nil {
					in.Add(1)
				} else {
					away.Add(1)
				}
			}()
		}
		time.Sleep(time.Second - 1)
		if in.Load() != handshakeBurst+100 || g.grace() == grace {
			t.Errorf("%d handshakes in a second, and requests wait for %v", in.Load(), g.grace())
		}
		began := time.Now()
		if err := g.admit(t.Context(), ""); err != nil || time.Since(began) > 0 {
			t.Errorf("the other queue: %v after %v", err, time.Since(began))
		}
		time.AfterFunc(time.Second, func() { (&Hub{gate: g}).Expect("shop") })
		if err := g.admit(t.Context(), "shop"); err != nil || time.Since(began) != time.Second {
			t.Errorf("a site that gets a job: %v after %v", err, time.Since(began))
		}
		time.Sleep(maxWait)
		if in.Load() != handshakeBurst+601 || in.Load()+away.Load() != 1000 || g.grace() != grace {
			t.Errorf("%d got in, %d were sent away, and requests wait for %v", in.Load(), away.Load(), g.grace())
		}
	})
}

func TestSiteWithWorkGetsInFirst(t *testing.T) {
	c := newCluster(t, 2) // the second tunnel is relayed
	busy, idle := c.join("busy"), c.join("idle")
	for _, h := range c.hubs {
		h.gate.mu.Lock()
		h.gate.named, h.gate.unnamed = time.Now().Add(time.Hour), time.Now().Add(time.Hour)
		h.gate.mu.Unlock()
		h.Expect("busy")
	}
	c.run(idle)
	c.run(busy)
	if c.awaitTunnels("busy", true); c.hubs[0].Reaches("idle") {
		t.Error("an idle site has got in before its turn")
	}
}

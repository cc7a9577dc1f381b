package integration

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// Large packets between the leader and the others are lost, and heartbeats pass.
func TestMTUMismatchAtTheLeader(t *testing.T) {
	t.Parallel()
	s := newRack(harness.Within(t, 60*time.Second), t, "", nil)
	until := func(what string, i int, command string) {
		t.Helper()
		harness.Until(s.ctx, t, what, func() bool {
			harness.Sleep(s.ctx, pause)
			return s.works(s.member(i), command)
		})
	}
	until("member 1 leads", 0, "printq --server /var/lib/printq leader transfer --to 1")
	s.take(s.member(0), `nft 'add table ip cut; add chain ip cut in { type filter hook input priority 0; }; `+
		`add rule ip cut in iif eth0 meta length > 1400 drop'`)
	for i := 1; i <= 2; i++ {
		s.take(s.member(i), `nft 'add table ip cut; add chain ip cut in { type filter hook input priority 0; }; `+
			`add rule ip cut in ip saddr 10.0.0.1 meta length > 1400 drop'`)
	}
	const curl = "curl -s -m 2 http://127.0.0.1:8631"
	text := strings.Repeat("x", 4000)
	submit := curl + "/v1/printers/office/jobs -f -H 'Idempotency-Key: k' -H 'Content-Type: text/plain' -d " + text
	if s.works(s.member(0), submit) {
		t.Fatal("a large entry was committed")
	}
	began := time.Now()
	until("an alarm names member 1", 1, "printq --server /var/lib/printq status | grep -E 'member 1 is (unfit to lead|cut off)'")
	until("member 2 accepts the job", 1, submit)
	harness.Until(s.ctx, t, "the job prints", func() bool { return s.printed()[text] > 0 })
	t.Log("printed after", harness.Since(began))
	until("member 1 is not ready", 0, fmt.Sprintf("%s/readyz | grep 'not ready'", curl))
	if harness.Long() { // TCP takes its time to try again
		for i := range s.members {
			s.heal(i)
		}
		s.awaitReady(0)
	}
	if n := s.printed()[text]; n != 1 {
		t.Errorf("the job printed %d times", n)
	}
}

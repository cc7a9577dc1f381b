package integration

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
	"printq/printer/reach"
)

func TestLostLeaderIsNamed(t *testing.T) {
	testsize.NeedFull(t, "it waits for an election")
	t.Parallel()
	for name, strike := range map[string]outage{"power cut": powerCut, "freeze": freeze} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newPlant(harness.Within(t, time.Minute), t, 3, "")
			s.addPrinters("")
			leader, zebra := s.leader(), s.presses[0]
			zebra.Submit(s.ctx, s.cluster, 200)
			harness.Until(s.ctx, t, "the Zebra prints", func() bool { return len(zebra.Pages()) > 0 })
			strike(leader)
			s.cluster.Turn.Store(uint32(leader.number)) // the next member
			want := fmt.Sprintf("probably still waiting for the connection of member %d,", leader.number)
			var job api.Job
			harness.Until(s.ctx, t, "the job names the leader", func() bool {
				err := s.cluster.Call(s.ctx, http.MethodGet, "/v1/jobs/1", nil, &job)
				return err == nil && strings.Contains(job.Waits, want)
			})
			t.Log(job.Waits)
			harness.Until(s.ctx, t, "the leader is silent", func() bool { return s.status().Members[leader.number-1].Silent })
		})
	}
}

// The printer must see a reset of a supplanted connection, although its client has not closed it.
func TestSupplantedConnectionEnds(t *testing.T) {
	t.Parallel()
	s := &plant{walk: &walk{ctx: harness.Within(t, time.Minute), t: t, hosts: newHosts(t), exports: map[*host]string{}}}
	member, l := s.plug(1), s.listen(s.plug(50), nearPrinters+":9100")
	var conn net.Conn
	if err := member.do(func() (err error) { conn, err = net.Dial("tcp", nearPrinters+":9100"); return err }); err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	served, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer served.Close()
	var restore func()
	if err := member.do(func() error { restore = reach.Supplant(conn); return nil }); err != nil || restore == nil {
		t.Fatal("the connection was not supplanted:", err)
	}
	defer restore()
	_ = served.SetReadDeadline(time.Now().Add(10 * time.Second))
	if _, err := io.ReadAll(served); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("the printer got %v, want a reset", err)
	}
}

package devices

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// No job can be printed to a member's own port, not even if the flags let devices be on its host.
func TestMembersAreNoDevices(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	leader := c.Leader(ctx)
	other := c.Others(leader)[0]
	for _, port := range []string{leader.Peer, leader.Addr} {
		err := leader.Call(ctx, http.MethodPut, "/v1/printers/own", api.PrinterSettings{Device: "socket://" + port + "?pjl=off"}, nil)
		if err == nil || !strings.Contains(err.Error(), "port of printq itself") {
			t.Errorf("set %s: %v", port, err)
		}
	}
	if err := leader.Call(ctx, http.MethodPut, "/v1/printers/other", api.PrinterSettings{Device: "socket://" + other.Peer + "?pjl=off"}, nil); err != nil {
		t.Fatal(err)
	}
	var p api.Printer
	harness.Until(ctx, t, "the leader has tried the device", func() bool {
		err := leader.Call(ctx, http.MethodGet, "/v1/printers/other", nil, &p)
		return err == nil && (p.Status[0].Detail != "" || p.Status[0].Resumed)
	})
	if !strings.Contains(p.Status[0].Detail, "port of printq itself") {
		t.Errorf("the port of member %d: %+v", other.ID, p.Status[0])
	}
}

package failover

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// TestDurability asks for more members than a majority, while one of them is down.
func TestDurability(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	c := harness.NewCluster(t)
	for i, m := range c.Members {
		m.Args = []string{"--zone", []string{"east", "east", "west"}[i]}
	}
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	settings := api.PrinterSettings{Device: "tray:" + filepath.ToSlash(c.Dir) + "/tray", Durability: "zones"}
	if err := c.Call(ctx, http.MethodPut, "/v1/printers/office", settings, nil); err != nil {
		t.Fatal(err)
	}
	missing := func(durability string) []uint64 {
		t.Helper()
		r := &harness.Request{Method: http.MethodPost, Path: "/v1/printers/office/jobs", Body: harness.InMemory([]byte("a page"))}
		if durability != "" {
			r.Query = url.Values{"durability": {durability}}
		}
		_, answer, err := c.Do(ctx, r)
		if err != nil {
			t.Fatal(err)
		}
		var job api.Job
		if err := json.Unmarshal(answer, &job); err != nil {
			t.Fatal(err)
		}
		return job.MissingMembers
	}
	for down, want := range map[int]map[string][]uint64{
		0: {"": nil, "all": nil},
		2: {"": nil, "majority": nil, "all": {2}},
		3: {"": {3}, "majority": {3}, "all": {3}},
	} {
		t.Run(fmt.Sprintf("member %d is down", down), func(t *testing.T) {
			harness.Until(ctx, t, "all members are connected, and their zones known", func() bool {
				return !slices.ContainsFunc(c.Members, func(m *harness.Member) bool { return !connected(ctx, m) })
			})
			if down > 0 {
				m := c.Members[down-1]
				c.Kill(m)
				c.LeaderAmong(ctx, c.Others(m)...)
				defer func() { c.Start(m); c.Ready(ctx, m) }()
			}
			for durability, want := range want {
				if got := missing(durability); !slices.Equal(got, want) {
					t.Errorf("durability %q: missing %v, want %v", durability, got, want)
				}
			}
		})
	}
}

// connected reports whether a member is connected to all others, and knows where they are.
func connected(ctx context.Context, m *harness.Member) bool {
	v := m.Status(ctx)
	return v != nil && !slices.ContainsFunc(v.Members, func(other api.Member) bool { return other.ID != v.ID && !other.Connected || other.Zone == "" })
}

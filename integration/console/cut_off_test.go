package console

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/link"
)

// The page's server is cut off from the others. The page goes on with one of those, and names the right server.
func TestConsoleCutOff(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	b := openBrowser(ctx, t)
	h := &hospital{Cluster: harness.StartLinkedCluster(ctx, t)}
	cut := h.Members[2]
	harness.Until(ctx, t, "the server knows the others' addresses", func() bool {
		v := cut.Status(ctx)
		return v != nil && !slices.ContainsFunc(v.Members, func(m api.Member) bool { return m.HTTP == "" })
	})
	made := new(api.AccessToken)
	h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "Ana", Roles: []string{"submit", "admin"}}, made)
	b.run(chromedp.Navigate("http://" + cut.Addr))
	b.signIn(made.Token)
	b.reads("Add\u00a0a\u00a0printer")
	b.open("#/servers")
	b.reads("All three servers are online")
	for _, other := range h.Others(cut) {
		h.Network.Link(uint64(other.ID), uint64(cut.ID)).Set(link.Fault{Kind: link.Cut})
	}
	b.reads("This page now uses server")
	b.reads("Server 3 is cut off from the others")
	b.reads("2 of 3 servers online, printing continues")
}

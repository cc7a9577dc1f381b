package console

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// Who looks after the servers needs no terminal, but for the line that starts a new one, and no pointer.
func TestConsoleAdministrator(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	h.furnish(ctx)
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr))
	b.signIn(h.password)
	b.passwords(ctx, h)
	b.networks(ctx, h)
	menu := h.submitAs(ctx, "kitchen", "Menu, week 52", "Kitchen", letter(1))
	b.open(fmt.Sprintf("#/jobs/%d", menu))
	b.reads("All of it is printed")
	b.choose("Reprint")
	b.fill("Reason", "the first one was torn")
	b.reads(fmt.Sprintf("Ana reprinted job %d as this job", menu))
	b.upkeep(ctx, h)
	b.newServer(ctx, h)
	b.usable("the servers")
}

// passwords gives somebody a password, changes what it is for, and takes it back.
func (b *browser) passwords(ctx context.Context, h *hospital) {
	b.t.Helper()
	may := func(want ...string) {
		b.t.Helper()
		harness.Until(ctx, b.t, fmt.Sprint("ben may ", want), func() bool { // a change takes a request for each role
			tokens := new(api.AccessTokens)
			h.must(ctx, http.MethodGet, "/v1/tokens", nil, tokens)
			ben := tokens.Tokens[len(tokens.Tokens)-1]
			return ben.Name == "ben" && slices.Equal(ben.Roles, want)
		})
	}
	b.choose("People")
	b.choose("New access token")
	b.sees("dialog[open]")
	b.fill("Name", "ben")
	b.reads("Choose their permissions")
	b.tabTo("At some printers")
	b.run(chromedp.KeyEvent("Print"), chromedp.KeyEvent(kb.Tab), chromedp.KeyEvent("Kitchen"+kb.Tab))
	b.usable("a new password")
	// A double click makes one password.
	b.run(chromedp.Evaluate[chromedp.Void](`{ const yes = document.querySelector("dialog .ink"); yes.click(); yes.click(); }`))
	b.reads("pq1_")
	may("submit:kitchen")
	b.choose("Done")
	b.reads("Print on Kitchen")
	b.choose("Change: ben")
	b.sees("dialog[open]")
	b.tabTo("Manage all jobs")
	b.run(chromedp.KeyEvent(" "))
	b.tabTo("Print on Kitchen")
	b.run(chromedp.KeyEvent(" "))
	b.choose("Save")
	b.reads("The permissions of ben are saved")
	may("operate")
	b.choose("Undo")
	b.reads("Print on Kitchen")
	may("submit:kitchen")
	b.choose("Revoke: ben")
	b.choose("Revoke it")
	b.reads("That access token of ben no longer works")
	b.reads("One access token is in use")
}

// networks lets addresses print without a password.
func (b *browser) networks(ctx context.Context, h *hospital) {
	b.t.Helper()
	allowed := func(typed string, want ...string) {
		b.t.Helper()
		b.choose("Change: Printing without sign-in")
		b.tabTo("Go back")
		b.fill("Addresses or networks", typed)
		b.reads("Printing without sign-in\n" + cmp.Or(strings.Join(want, ", "), "No networks") + "\n")
		p := new(api.Printer)
		h.must(ctx, http.MethodGet, "/v1/printers/kitchen", nil, p)
		if !slices.Equal(p.Networks, want) {
			b.t.Errorf("%v may print, want %v", p.Networks, want)
		}
	}
	b.open("#/printers/kitchen")
	b.choose("More settings")
	b.reads("Printing without sign-in")
	allowed("10.1.0.0/16 10.2.0.7", "10.1.0.0/16", "10.2.0.7/32")
	allowed("10.2.0.7/32", "10.2.0.7/32")
}

// upkeep does what changes no server.
func (b *browser) upkeep(ctx context.Context, h *hospital) {
	b.t.Helper()
	b.choose("Servers")
	b.reads("Maintenance")
	b.choose("Change: Leader election")
	b.choose("Save")
	b.reads("Pinned until")
	b.choose("Hold: Cluster version")
	b.reads("Held: new features stay off")
	b.choose("Undo")
	b.reads("New features start when")
	b.choose("Change: Audit log retention")
	b.tabTo("Job names")
	b.run(chromedp.KeyEvent(kb.ArrowDown))
	b.fill("Days", "365")
	b.reads("Kept for 365 days, at most 10,000,000 lines")
	b.reads("Job names are omitted")
	b.choose("Replace: Failed server")
	b.sees("dialog[open]")
	b.run(chromedp.KeyEvent(kb.ArrowDown + kb.ArrowDown))
	b.choose("Replace")
	b.reads("printq serve --join")
	b.choose("Done")
	b.reads("It takes the place of server 2")
	b.choose("Withdraw: Server 4")
	b.reads("Server 4 may no longer join")
	b.choose("Rotate: Certificates")
	b.reads("all access tokens must be replaced")
	b.choose("Go back")
	if v := h.Members[0].Status(ctx); v.Pinned.IsZero() || v.VersionHeld || len(v.Invitations) > 0 {
		b.t.Errorf("pinned until %v, version held: %v, invitations: %v", v.Pinned, v.VersionHeld, v.Invitations)
	}
}

// newServer adds a server with the line that the page shows, and removes it again.
func (b *browser) newServer(ctx context.Context, h *hospital) {
	b.t.Helper()
	b.choose("Add: New server")
	b.reads("printq serve --join")
	line, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](`document.querySelector("dialog code").textContent`))
	if err != nil {
		b.t.Fatal(err)
	}
	addrs := harness.FreeAddrs(b.t, 2)
	fifth := &harness.Member{
		ID: 5, Addr: addrs[0], Peer: addrs[1], Client: harness.NewClient(addrs[0]), Invitation: strings.Fields(line)[3],
		Dir: filepath.Join(h.Dir, "member-5"), Output: filepath.Join(b.t.ArtifactDir(), "member-5.log"),
	}
	b.choose("Done")
	h.Start(fifth)
	h.Members = append(h.Members, fifth)
	b.reads("All four servers are online")
	b.reads("Joining")
	h.Kill(fifth, h.Members[2]) // two of the three that vote are left
	b.reads("2 of 4 servers online, printing continues")
	h.Start(fifth, h.Members[2])
	b.reads("All four servers are online")
	fifth.ExitExpected = true
	b.choose("Remove: Unused server")
	b.sees("dialog[open]")
	b.run(chromedp.KeyEvent(strings.Repeat(kb.ArrowDown, len(h.Members))))
	b.choose("Remove")
	b.reads("Server 5 is leaving")
	b.reads("All three servers are online")
}

package console

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// offers is what each role is offered: on every page, and on some. What the servers refuse is in
// http/access/testdata/rights.txt.
const offers = `
submit: Printers, Jobs, In doubt, Find a job, Print a file
  #/printers/kitchen: Finished jobs, Print a test page, Copy, Copy, Copy
  #/print: Choose a file, Choose a file to print
operate: Printers, Jobs, In doubt, Usage, Servers, Find a job
  #/: Answer, All printers, Resume Kitchen
  #/jobs/1: Move, Cancel, Let the others go first, Answer
  #/doubt: Yes, it is complete, No, missing or half printed, An earlier page is missing, too, Do not print the rest, Let the others go first
  #/printers/kitchen: Finished jobs, Resume, Redirect, Change the reason, Accepting jobs, Fewer settings, Open: Release sign
admin: Printers, Jobs, In doubt, Usage, Servers, People, Find a job
  #/: Answer, All printers, Add a printer
  #/jobs/1: Let the others go first, Answer
  #/doubt: Yes, it is complete, No, missing or half printed, An earlier page is missing, too, Let the others go first
  #/printers/kitchen: Finished jobs, Change: Name and location, Change: Address, Change: Connection, Change: Secure release, Fewer settings, Change: When a page is in doubt, Change: Job expiration, Open: Release sign, Change: Keep printed documents, Operators may reprint, Change: Job history, Default printer, Change: Default options, Change: Print options, Change: Durability, Change: Printing without sign-in, Remove this printer, Copy, Copy, Copy
  #/servers: Make server N the leader, Make server N the leader, Add email recipients, Add a webhook, Add: New server, Replace: Failed server, Remove: Unused server, Add a site: Printers at another site, Change: Leader election, Hold: Cluster version, Change: Audit log retention, Rotate: Certificates
  #/people: New access token, Change: Ana, Sign in a phone: Ana, Revoke: Ana, Change: Ben, Sign in a phone: Ben, Revoke: Ben, Change: Ben, Sign in a phone: Ben, Revoke: Ben, Change: Ben, Sign in a phone: Ben, Revoke: Ben
audit: Printers, Jobs, Usage, Audit log, Servers, Find a job
  #/: All printers
  #/printers/kitchen: Finished jobs
operate:kitchen: Printers, Jobs, In doubt, Usage, Servers, Find a job
  #/: Resume Kitchen
  #/printers/kitchen: Finished jobs, Resume, Redirect, Change the reason, Accepting jobs, Fewer settings, Open: Release sign
admin:kitchen: Printers, Jobs, In doubt, Usage, Servers, Find a job
  #/: All printers
  #/printers/kitchen: Finished jobs, Change: Name and location, Change: Address, Change: Connection, Change: Secure release, Fewer settings, Change: When a page is in doubt, Change: Job expiration, Open: Release sign, Change: Keep printed documents, Operators may reprint, Change: Job history, Default printer, Change: Default options, Change: Print options, Change: Durability, Change: Printing without sign-in, Remove this printer, Copy, Copy, Copy
`

// People are offered what their roles allow, and nothing else.
func TestConsoleRoles(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	h.furnish(ctx)
	h.work(ctx)
	home := "http://" + h.Members[0].Addr + "/console/#/?sign-in="
	var got strings.Builder
	for _, role := range []string{"submit", "operate", "admin", "audit", "operate:kitchen", "admin:kitchen"} {
		made := new(api.AccessToken)
		h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "Ben", Roles: []string{role}, Rotate: true}, made)
		b.run(chromedp.EmulateViewport(1280, 844), chromedp.Navigate("about:blank"), chromedp.Navigate(home+made.Token))
		b.reads("Paused")
		fmt.Fprintf(&got, "\n%s: %s", role, b.offered("header"))
		for _, page := range [][2]string{ // and what is there last
			{"#/", "[data-state=doubt]"}, {"#/jobs?person=all", "table"}, {"#/jobs/1", ".side"}, {"#/doubt", "h1"}, {"#/printers/kitchen", ".side"}, {"#/servers", "h1 + p"}, {"#/people", "h1"}, {"#/print", "h1"},
		} {
			b.open(page[0])
			b.sees("main " + page[1])
			if role == "admin" && page[0] == "#/servers" {
				b.reads("Maintenance") // these need requests of their own
				b.reads("Add a webhook")
			}
			if page[0] == "#/printers/kitchen" && role != "submit" && role != "audit" {
				b.press("More settings")
				b.reads("Fewer settings")
			}
			if names := b.offered("main"); names != "" {
				fmt.Fprintf(&got, "\n  %s: %s", page[0], names)
			}
		}
	}
	if got.String()+"\n" != offers {
		t.Errorf("got: %s\nwant: %s", got.String(), offers)
	}
}

// open goes to another page, and waits until the one before is gone.
func (b *browser) open(page string) {
	b.t.Helper()
	b.run(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`new Promise((gone) => {
		if (location.hash === %[1]q) return gone();
		addEventListener("hashchange", () => requestAnimationFrame(() => setTimeout(gone)));
		location.hash = %[1]q;
	})`, page), chromedp.EvalAwaitPromise))
}

// offered returns the names of the links and buttons in a part of the page that somebody could press now.
func (b *browser) offered(part string) string {
	b.t.Helper()
	names, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](fmt.Sprintf(`[...document.querySelectorAll("%[1]s :is(nav a, a.btn, main button, [role=switch])")]
		.filter((e) => e.checkVisibility() && !e.disabled && e.ariaDisabled !== "true")
		.map((e) => (e.ariaLabel ?? (e.querySelector("b") ?? e).innerText).split("\n")[0].trim().replace(/server \d/, "server N").replace(/^Copy: .*/, "Copy")).join(", ")`, part)))
	if err != nil {
		b.t.Fatal(err)
	}
	return names
}

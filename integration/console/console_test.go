package console

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/integration/internal/harness"
)

// TestConsole is a payroll clerk's day: she drops a file, watches it print, its server dies, she looks at the paper and
// says what is there. Then each page is on the paper once.
func TestConsole(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	h.furnish(ctx)
	leader := h.Leader(ctx)
	b.run(chromedp.Navigate("http://" + leader.Addr)) // it sends browsers to the console
	b.signIn(h.password)

	cheques := cheques(8)
	b.run(chromedp.Click(chromedp.CSS(".print-btn")))
	b.reads("Drop a file here")
	b.printAt("Payslips")
	b.drop("cheques.txt", string(cheques.Text()))
	b.reads("cheques.txt")
	killLeader := h.killLeaderAt(ctx, 3)
	b.press("Print")
	b.reads("is printing on")
	killLeader()
	b.reads("This page now uses server")
	b.reads("Is page")

	b.press("Answer")
	b.reads("No, missing or half printed")
	doubt := h.job(ctx, 1).InDoubt.From
	right, wrong, out := "No, missing or half printed", "Yes, it is complete", doubt-1
	if len(cheques.Out(h.payslips.Pages())[doubt-1]) > 0 {
		right, wrong, out = wrong, right, doubt
	}
	b.press(wrong) // a slip, which she takes back
	b.reads("Press again to take it back")
	b.press(wrong)
	b.press(right)
	b.reads("There is no other question")
	b.run(chromedp.Evaluate[chromedp.Void](`location.hash = "#/jobs/1"`))
	b.reads("All of it was sent")
	b.reads(fmt.Sprintf("Ana answered: %d page", out))
	h.rests(ctx)
	for i, places := range cheques.Out(h.payslips.Pages()) {
		if len(places) != 1 {
			t.Errorf("page %d is on the paper %d times", i+1, len(places))
		}
	}
	b.clean("the whole day")
}

// Every page works at both widths, and for people who do not see it or use no pointer.
func TestConsolePages(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	home := "http://" + h.Members[0].Addr + "/console/"
	b.run(chromedp.Navigate(home + "#/sign-in"))
	b.usable("sign in")
	b.signIn(h.password)
	b.reads("Add\u00a0a\u00a0printer")
	b.usable("first run")
	h.furnish(ctx)
	h.work(ctx)
	long := strings.Repeat("interdisciplinary", 7)
	h.add(ctx, "long", long, long, "tray:"+filepath.ToSlash(filepath.Join(h.Dir, "tray-long"))+"?delay=10s")
	for range 2 {
		h.submitAs(ctx, "long", long, long, letter(40)) // it outlasts the test's deadline
	}
	for _, page := range [][2]string{
		{"#/", "need attention"},
		{"#/doubt", "Look at the paper"},
		{"#/jobs", "Annual report"},
		{"#/jobs/3", "is printing on"},
		{"#/jobs/1", "Is page"},
		{"#/printers/print-room", "Settings"},
		{"#/printers/long", "Settings"},
		{"#/jobs/14", "is printing on"},
		{"#/servers", "All three servers are online"},
		{"#/people", "One access token is in use"},
		{"#/print", "Drop a file here"},
		{"#/wall", "need attention"},
	} {
		for _, width := range []int64{1280, 390} {
			b.run(chromedp.EmulateViewport(width, 844), chromedp.Evaluate[chromedp.Void](fmt.Sprintf("location.hash = %q", page[0])))
			b.reads(page[1])
			b.usable(fmt.Sprintf("%s at %d pixels", page[0], width))
		}
	}
}

// Without a majority nothing prints. The pages say so, and still show what the last server knows.
func TestConsoleWithoutMajority(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	h.add(ctx, "kitchen", "Kitchen", "Basement", "tray:"+filepath.ToSlash(filepath.Join(h.Dir, "tray-kitchen")))
	h.submitAs(ctx, "kitchen", "Menu, week 52", "Kitchen", letter(1))
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr))
	b.signIn(h.password)
	h.Kill(h.Members[1])
	h.Kill(h.Members[2])
	b.reads("Nothing prints until another server is back")
	b.open("#/jobs")
	b.reads("Menu, week 52")
	b.open("#/servers")
	b.reads("Two servers do not answer")
	h.Start(h.Members[1])
	b.reads("One server does not answer")
	b.open("#/")
	b.reads("The printer is fine")
}

func (b *browser) signIn(password string) {
	b.t.Helper()
	const field = chromedp.CSS("input[name=password]")
	if !strings.Contains(b.text(), "Cannot sign in?") {
		b.run(chromedp.Click(chromedp.CSS(`a[href^="#/sign-in"]`)))
	}
	b.run(chromedp.WaitVisible(field), chromedp.SendKeys(field, password+"\n"))
	b.reads("Print a file")
}

// press clicks on the button or link with a text.
func (b *browser) press(text string) {
	b.t.Helper()
	b.click(fmt.Sprintf(`//main//*[self::button or self::a][starts-with(normalize-space(.), %q)]`, text))
}

// pause keeps the page from taking the next click for the second half of a double click. A test is faster than any person.
var pause = chromedp.Evaluate[chromedp.Void](`void dispatchEvent(new Event("input"))`)

// drop drops a file on the page.
func (b *browser) drop(name, content string) {
	b.t.Helper()
	b.run(chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`{
		const dataTransfer = new DataTransfer();
		dataTransfer.items.add(new File([%q], %q, {type: "text/plain"}));
		document.querySelector("[data-drop], form.submit").dispatchEvent(new DragEvent("drop", {dataTransfer, bubbles: true, cancelable: true}));
	}`, content, name)))
}

// usable fails the test if the page has reported an error, if it is wider than the window, or if axe-core finds that
// some people cannot use it.
func (b *browser) usable(where string) {
	b.t.Helper()
	b.clean(where)
	if !evaluate[bool](b, `"axe" in window`) {
		b.run(chromedp.Evaluate[chromedp.Void](b.axe))
	}
	found, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](`axe.run({resultTypes: ["violations"]}).then((found) => JSON.stringify({
		wide: document.documentElement.scrollWidth > innerWidth,
		violations: found.violations.filter((v) => v.impact === "serious" || v.impact === "critical")
			.map((v) => v.help + ": " + v.nodes.map((n) => n.html + " " + n.failureSummary).join("\n"))}))`, chromedp.EvalAwaitPromise))
	if err != nil {
		b.t.Fatal(err)
	}
	var report struct {
		Wide       bool
		Violations []string
	}
	if err := json.Unmarshal([]byte(found), &report); err != nil {
		b.t.Fatal(err)
	}
	if report.Wide {
		b.t.Errorf("%s: the page is wider than the window", where)
	}
	for _, v := range report.Violations {
		b.t.Errorf("%s: %s", where, v)
	}
}

// The console calls one member a valid setup, and says what it lacks.
func TestConsoleWithSingleMember(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	b := openBrowser(ctx, t)
	h := hospitalOn(ctx, t, harness.StartSingle(ctx, t))
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr))
	b.signIn(h.password)
	b.open("#/servers")
	b.reads("A single server is a supported setup, without failover or replication")
	b.reads("failover needs three servers")
	b.savePicture("single-member")
}

package console

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"printq/http/access/ldap/ldaptest"
	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/queue"
)

// sendWith submits a letter with a name and a password, as a print dialog would.
func (h *hospital) sendWith(ctx context.Context, login, password, printer, name string, pages int) uint64 {
	h.T.Helper()
	address := "http://" + h.Members[1].Addr + harness.JobsPath(printer) + "?name=" + url.QueryEscape(name)
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(letter(pages)))
	if err != nil {
		h.T.Fatal(err)
	}
	r.SetBasicAuth(login, password)
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		h.T.Fatal(err)
	}
	defer answer.Body.Close()
	var job api.Job
	if err := json.NewDecoder(answer.Body).Decode(&job); err != nil || job.Reason != queue.HeldForRelease {
		h.T.Fatalf("%s: %s, %+v, %v", name, answer.Status, job, err)
	}
	return job.ID
}

func (h *hospital) wantHeld(ctx context.Context, ids ...uint64) {
	h.T.Helper()
	for _, id := range ids {
		if job := h.job(ctx, id); job.Reason != queue.HeldForRelease {
			h.T.Errorf("job %d is %s (%s)", id, job.State, job.Reason)
		}
	}
}

// onPhone checks the page, and leaves it at the width of a phone.
func (b *browser) onPhone(name string) {
	b.t.Helper()
	b.usableAtAnyWidth(name)
	b.run(chromedp.EmulateViewport(390, 844))
}

// A nurse from the directory collects her jobs with a phone and a keyboard, while printers and her server fail.
func TestConsoleRelease(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 120*time.Second)
	b := openBrowser(ctx, t)
	d := ldaptest.Start(t)
	d.AddPerson("zoë", "Zoë Martin", "sécret", "nurses")
	h := openHospital(ctx, t, d.Flags()...)
	h.must(ctx, http.MethodPost, "/v1/groups/roles", map[string]string{"group": "nurses", "role": "submit"}, nil)
	h.must(ctx, http.MethodPut, "/v1/printers/follow-me", api.PrinterSettings{HoldForRelease: "8h"}, nil)
	h.Printer(ctx, "ward4", "")
	h.must(ctx, http.MethodPatch, "/v1/printers/ward4", api.PrinterPatch{"info": "Letters, Ward 4", "location": "2nd floor", "hold_for_release": "8h"}, nil)
	dead := emulator.NewJetDirect(emulator.Options{})
	deadURI := socketOf(t, dead, "?pjl=off")
	dead.PowerOff() // before it is added, because a printer that has answered once is described differently
	h.add(ctx, "ward3", "Letters, Ward 3", "1st floor", deadURI)
	send := func(printer, name string, pages int) uint64 {
		return h.sendWith(ctx, "zoë", "sécret", printer, name, pages)
	}
	discharge, rota, menu := send("follow-me", "Discharge letter", 3), send("ward4", "Rota", 2), send("follow-me", "Menu", 1)
	results, anas := send("follow-me", "Lab results", 4), h.sendWith(ctx, "ana", h.password, "ward4", "Payslip", 1)

	b.run(chromedp.EmulateViewport(390, 844), chromedp.Navigate("http://"+h.Members[0].Addr+"/console/#/release/ward4"))
	b.sees("input[name=name]")
	b.run(chromedp.SendKeys(chromedp.CSS("input[name=name]"), "zoë"), chromedp.SendKeys(chromedp.CSS("input[name=password]"), "sécret\n"))
	b.reads("Four jobs are waiting for you")
	b.reads("3 pages, kept until")
	b.onPhone("release-waiting")
	if strings.Contains(b.text(), "Payslip") {
		t.Error("she sees somebody else's job")
	}
	h.wantHeld(ctx, discharge, rota, menu, results, anas)
	b.lists(".strip, .nav [href='#/usage']") // she only prints

	b.choose("Delete: Menu")
	b.choose("Delete it")
	b.reads("Three jobs are waiting for you")

	h.Post(ctx, "/v1/printers/ward4/pause")
	b.reads("This printer is paused.")
	b.onPhone("release-paused")
	b.choose("Print: Rota")
	b.choose("Print anyway")
	b.reads("Your pages are waiting for the printer")
	b.onPhone("release-stuck")
	b.choose("Hold again: Rota")
	b.reads("Three jobs are waiting for you")
	h.Post(ctx, "/v1/printers/ward4/resume")
	h.must(ctx, http.MethodPost, "/v1/printers/ward4/redirect", api.Redirect{To: "ward3", Force: true}, nil)
	b.reads("Comes out at Letters, Ward 3, 1st floor, not here.")
	h.must(ctx, http.MethodPost, "/v1/printers/ward4/redirect", api.Redirect{Back: true}, nil)
	h.submitAs(ctx, "ward3", "Note", "Ben", letter(1))
	b.open("#/release/ward3")
	b.reads("Does not answer")
	b.choose("Print all 3 jobs")
	b.choose("Keep them waiting")
	h.wantHeld(ctx, discharge, rota, results)

	bands := emulator.NewJetDirect(emulator.Options{HostStatus: true})
	h.add(ctx, "bands", "Wristbands, Ward 4", "2nd floor", socketOf(t, bands, "?status=zpl&media=25x279mm"))
	b.open("#/release/bands")
	b.lists(".release li mark", slices.Repeat([]string{"This printer prints labels"}, 3)...)
	b.choose("Print: Discharge letter")
	b.reads("Formatted for a different paper size: Discharge letter.")
	b.onPhone("release-other-paper")
	b.choose("Keep them waiting")
	h.wantHeld(ctx, discharge)

	b.open("#/release/ward4")
	b.sees(".release .all.ink")
	b.choose("Print: Rota")
	b.reads("Two jobs are waiting for you")
	b.sees(".release .all:not([aria-disabled])")
	// The next release arrives, but its answer is lost with the server.
	b.run(chromedp.Evaluate[chromedp.Void](`{
		const real = fetch;
		window.fetch = async (...request) => {
			const answer = await real(...request);
			if (!request[0].endsWith(":release")) return answer;
			window.fetch = real;
			document.body.dataset.sent = "";
			await new Promise((killed) => { window.killed = killed; });
			throw new TypeError("the connection broke");
		};
		const all = document.querySelector(".release .all");
		all.click();
		all.click();
	}`))
	b.sees("body[data-sent]")
	h.Kill(h.Members[0])
	h.LeaderAmong(ctx, h.Members[1:]...)
	b.run(chromedp.Evaluate[chromedp.Void](`killed()`))
	b.reads("Your pages are printed")
	b.onPhone("release-printed")

	var paper []uint64
	for _, sheet := range h.Papers()["ward4"] {
		paper = append(paper, sheet.Job)
	}
	want := slices.Concat(slices.Repeat([]uint64{rota}, 2), slices.Repeat([]uint64{discharge}, 3), slices.Repeat([]uint64{results}, 4))
	if !slices.Equal(paper, want) {
		t.Errorf("the pages are of the jobs %v, want %v", paper, want)
	}
	h.wantHeld(ctx, anas)
}

// An administrator lets a printer hold jobs, and prints its sign. ZBar reads the code from the printed sheet.
func TestConsoleReleaseSign(t *testing.T) {
	t.Parallel()
	for program, debian := range map[string]string{"zbarimg": "zbar-tools", "pdftoppm": "poppler-utils"} {
		if _, err := exec.LookPath(program); err != nil {
			harness.Missing(t, "PRINTQ_BROWSER", program+" is not installed (Debian: apt-get install "+debian+")")
		}
	}
	ctx, b, h := atConsole(t)
	b.open("#/printers/kitchen")
	b.choose("Change: Secure release")
	b.sees("dialog[open]")
	b.run(chromedp.KeyEvent("Hold"))
	b.choose("Save")
	b.reads("Secure release: hold jobs for up to one hour.")
	b.choose("Print a test page")
	b.reads("waits until you release it")
	b.usableAtAnyWidth("release-settings")
	b.open("#/jobs/1")
	b.reads("It is deleted if it is not released by")
	b.usableAtAnyWidth("release-job")
	b.choose("Print it now")
	b.sees("dialog[open]")
	b.choose("Print it now")
	b.reads("All of it is printed")

	b.open("#/printers/kitchen")
	b.choose("More settings")
	b.choose("Open: Release sign")
	b.reads("Phones cannot open this address.")
	b.fill("Address that phones use", "https://print.example.org/a")
	b.reads("No sign can be made.")
	b.run(chromedp.Evaluate[chromedp.Void](`document.activeElement.select()`), chromedp.KeyEvent("https://print.example.org:8631\r"))
	const address = "https://print.example.org:8631/console/#/release/kitchen"
	b.reads(address)
	b.usableAtAnyWidth("release-sign")
	b.wantSign("release-sign-a4", 8.27, 11.69, address)
	h.must(ctx, http.MethodPatch, "/v1/printers/kitchen", api.PrinterPatch{"info": strings.Repeat("WM", 63)}, nil)
	b.reads("WMWM")
	b.choose("Light or dark theme")
	b.wantSign("release-sign-letter", 8.5, 11, address)

	b.run(chromedp.Evaluate[chromedp.Void](`import("./lib/watch.js").then(({ cluster }) => {
		cluster.value = { ...cluster.value, members: cluster.value.members.map((m) => (m.id === 2 ? { ...m, http: "print.example.org:8631" } : m)) };
	})`, chromedp.EvalAwaitPromise))
	b.reads("This is the address of server 2 alone.")
}

// wantSign prints the page on paper of a size in inches. It must give one sheet whose code has the address.
func (b *browser) wantSign(name string, width, height float64, address string) {
	b.t.Helper()
	dir := b.t.TempDir()
	b.run(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		pdf, err := cdp.Call(ctx, t, page.PrintToPDF, page.PrintToPDFParams{PaperWidth: width, PaperHeight: height})
		if err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(dir, "sign.pdf"), pdf.Data, 0o600)
	}))
	if out, err := exec.CommandContext(b.ctx, "pdftoppm", "-r", "60", "-png", filepath.Join(dir, "sign.pdf"), filepath.Join(dir, name)).CombinedOutput(); err != nil {
		b.t.Fatalf("pdftoppm: %v: %s", err, out)
	}
	sheets, _ := filepath.Glob(filepath.Join(dir, "*.png"))
	if len(sheets) != 1 {
		b.t.Fatalf("%s takes %d sheets", name, len(sheets))
	}
	if file := pictureFile(b.t, name); file != "" {
		picture, _ := os.ReadFile(sheets[0])
		_ = os.WriteFile(file, picture, 0o666)
	}
	if code, err := exec.CommandContext(b.ctx, "zbarimg", "--quiet", "--nodbus", sheets[0]).Output(); err != nil || string(code) != fmt.Sprintf("QR-Code:%s\n", address) {
		b.t.Errorf("%s says %q: %v", name, code, err)
	}
}

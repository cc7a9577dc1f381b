package console

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// A dialog saves all that it shows, or nothing.
func TestConsoleSavesAllOrNothing(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	b.press("Add a printer")
	b.retype("dialog [name=name]", "w4")
	b.retype("dialog [name=info]", "Wristbands")
	b.retype("dialog [name=address]", "socket://127.0.0.1:1?speaks=zpl")
	b.retype("dialog [name=location]", strings.Repeat("Ж", 73))
	b.confirm()
	b.reads("Not added. Location may have at most 127 bytes")
	var all api.Printers
	if h.must(ctx, http.MethodGet, "/v1/printers", nil, &all); len(all.Printers) > 0 {
		t.Fatalf("%s was added", all.Printers[0].Name)
	}
	b.retype("dialog [name=location]", "Ward 4")
	b.choose("Add")
	b.reads("Connect a computer")
	if p := h.printer(ctx, "w4"); p.Info != "Wristbands" || p.Location != "Ward 4" {
		t.Errorf("the printer is %q at %q", p.Info, p.Location)
	}

	b.choose("Change: Label size")
	for size, refusal := range map[string]string{"100x50": "Add the unit", "1x1mm": "No printer takes", "5000x5000mm": "No printer takes paper of 5000"} {
		b.retype("dialog [name=media]", size)
		b.choose("Save")
		b.reads("Not saved. " + refusal)
	}
	h.must(ctx, http.MethodPatch, "/v1/printers/w4", api.PrinterPatch{"ttl": "1h"}, nil)
	b.retype("dialog [name=media]", "100 × 50 mm")
	b.choose("Save")
	b.reads("Somebody else has just changed this printer")
	b.choose("Save")
	b.reads("The label size is saved")
	if p := h.printer(ctx, "w4"); !strings.HasSuffix(p.Device, "media=100x50mm") || p.TTL != "1h0m0s" {
		t.Errorf("the printer has %s, and the time to live %s", p.Device, p.TTL)
	}
	h.submitAs(ctx, "w4", "Band", "Ana", []byte(formats("A", "")))
	b.choose("Remove this printer")
	b.choose("Remove")
	b.reads("Not removed. The printer still has jobs. Select them under Jobs")
	b.gets("409")
	b.open("#/log")
	b.reads("media=100x50mm")
}

// The dialog for roles ignores no field, and the page follows a change of roles or settings without a reload.
func TestConsoleRolesAreWhatWasChosen(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	h.addRoll(ctx, "ward4")
	job := h.submitAs(ctx, "ward4", "Band", "Admissions", []byte(formats("A", "")))
	token := new(api.AccessToken)
	h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "nurse", Roles: []string{"submit"}}, token)
	rolesOf := func(name string) []string {
		var all api.AccessTokens
		h.must(ctx, http.MethodGet, "/v1/tokens", nil, &all)
		return all.Tokens[slices.IndexFunc(all.Tokens, func(t api.AccessToken) bool { return t.Name == name })].Roles
	}
	nurse := openBrowser(ctx, t)
	nurse.run(chromedp.Navigate(fmt.Sprint("http://", h.Members[0].Addr, "/console/#/jobs/", job)))
	nurse.signIn(token.Token)
	nurse.reads("Job details") // the bookmark has outlasted signing in

	b.open("#/printers/ward4")
	b.lists("h1", "Labels ward4")
	b.open("#/people")
	b.choose("Change: nurse")
	b.pickPrinter("Labels ward4")
	b.choose("Save")
	b.reads("Not changed. Choose their permission under At some printers")
	b.pick("At some printers", "Print on")
	b.choose("Save")
	b.reads("covers all printers")
	b.run(chromedp.Evaluate[chromedp.Void](`document.querySelector("[name=task]").value = "operate"`))
	b.choose("Save")
	b.reads("The permissions of nurse are saved")
	if got := rolesOf("nurse"); !slices.Equal(slices.Sorted(slices.Values(got)), []string{"operate:ward4", "submit"}) {
		t.Errorf("the nurse has the roles %v", got)
	}
	nurse.reads("Only its sender or an administrator")
	h.must(ctx, http.MethodPatch, "/v1/printers/ward4", api.PrinterPatch{"reprint_by": "operators"}, nil)
	nurse.lists(".head .btn", "Reprint")
	h.addRoll(ctx, "spare")
	h.must(ctx, http.MethodPost, "/v1/printers/ward4/redirect", api.Redirect{To: "spare"}, nil)
	nurse.reads("Operators cannot reprint while the printer is redirected")

	b.choose("Change: Ana")
	b.tabTo("Change printers, servers and people")
	b.run(chromedp.KeyEvent(" "))
	b.choose("Save")
	b.reads("You would no longer be an administrator")
	if !slices.Contains(rolesOf("Ana"), "admin") {
		t.Error("Ana has lost her role without a question")
	}
	b.choose("Save")
	b.reads("You do not have access to this page")
	b.excuse("403") // the lists were being read again
}

// The print page refuses what cannot print, and offers the cures of a job that is held for its content.
func TestConsolePrintsWhatWasSeen(t *testing.T) {
	t.Parallel()
	ctx, b, h := singleConsole(t)
	out := filepath.Join(h.Dir, "out.prn")
	h.add(ctx, "office", "Office", "", "file:"+out+"?speaks=ps")
	file := filepath.Join(t.TempDir(), "menu.txt")
	choose := func(text string, saved time.Time) {
		t.Helper()
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(file, saved, saved); err != nil {
			t.Fatal(err)
		}
	}
	b.open("#/print")
	b.sees("input[type=file]")
	choose("Soup\n", time.Now().Add(-time.Hour))
	b.run(chromedp.SetUploadFiles(chromedp.CSS("input[type=file]"), []string{file}))
	b.reads("Sheet 1 of 1")
	choose("Caf\xe9\n", time.Now())
	b.choose("Print")
	b.reads("Not sent. The file has changed")
	b.drop("empty.txt", "")
	b.reads("The file is empty.")
	b.sees(".send button[aria-disabled]")
	b.lacks("curl", "Not sent")
	h.wantJobs(ctx, 0)

	held := h.submitWith(ctx, h.password, "office", "Menu", "", []byte("Caf\xe9 au lait\n"))
	b.open(fmt.Sprint("#/jobs/", held))
	b.reads("Print it differently")
	b.lacks("printq job")
	b.readable("cures")
	b.press("Choose options")
	b.reads("This replaces the held job Menu")
	b.sees("select[name=charset]")
	b.pick("Character set", "Western European")
	b.readsNo("would print wrongly")
	b.readable("cure-preview")
	b.choose("Print")
	harness.Until(ctx, t, "the new job has printed, and the old one is canceled", func() bool {
		return h.job(ctx, held).State == "canceled" && h.job(ctx, held+1).State == "completed"
	})
	printed, err := os.ReadFile(out)
	if j := h.job(ctx, held+1); err != nil || bytes.Count(printed, []byte("%!PS")) != 1 || j.Options["charset"] != "windows-1252" || j.Name != "Menu" {
		t.Errorf("%s has printed %d bytes with %v: %v", j.Name, len(printed), j.Options, err)
	}
}

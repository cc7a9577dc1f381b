package integration

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// A ward is the cluster of "Start" with the printers that the recipes name. The device of ward3 is gone for good after two of a
// job's four pages, A1 and A2. Behind that job waits one with the page B1.
type ward struct {
	*site
	job                int
	ward4, replacement *emulator.JetDirect
}

// newWard gives the interrupted job the id that a recipe names. It is in doubt already, or still waits for its printer.
func newWard(t *testing.T, job int, inDoubt bool) *ward {
	w := &ward{site: &site{}, job: job}
	w.walk, w.members = startByTheBook(harness.Within(t, time.Minute), t, "10.0.0.10", "10.0.0.11", "10.0.0.12")
	broken := w.plugIn("10.0.0.10")
	w.ward4, w.replacement = w.plugIn("10.0.0.11"), w.plugIn("10.0.0.12")
	if inDoubt {
		broken.AfterPages(2, broken.CancelJob)
	} else {
		broken.AfterPages(2, broken.PaperOut)
	}
	w.enter(fmt.Sprintf(`printq printer set ward3 --device 'socket://10.0.0.10?pjl=on'
		printq printer set ward4 --device 'socket://10.0.0.11?pjl=on'
		for i in $(seq %d); do echo unused | printq submit - -p ward4 --hold >/dev/null; done
		printq job cancel $(seq %[1]d) >/dev/null
		printf 'A1\fA2\fA3\fA4\f' | printq submit - -p ward3
		printf 'B1\f' | printq submit - -p ward3`, job-1))
	w.await(job, "has two pages out", func(j api.Job) bool { return j.Printed == 2 && (j.InDoubt != nil) == inDoubt })
	harness.Until(w.ctx, t, "ward4 has answered", func() bool { return strings.Contains(w.ask("printq printer show ward4"), "Counts its pages") })
	broken.Close()
	return w
}

func (w *ward) plugIn(addr string) *emulator.JetDirect {
	p, ln := emulator.NewJetDirect(emulator.Options{Languages: []string{"PCL"}}), w.listen(w.byAddr[addr], addr+":9100")
	w.t.Cleanup(func() { p.Close() })
	go p.Serve(ln)
	return p
}

// enter runs commands on the reader's computer.
func (w *ward) enter(commands ...string) {
	w.t.Helper()
	for _, command := range commands {
		w.take(w.byAddr[computer], command)
	}
}

// recipe returns the commands that a page gives after some words: a code block, or one command in the text.
func (w *ward) recipe(page, words string) []string {
	w.t.Helper()
	text, err := os.ReadFile("../docs/operating/" + page)
	_, rest, _ := strings.Cut(string(text), words)
	m := regexp.MustCompile("(?m)((?:^    printq .*\n)+)|`(printq [^`]+)`").FindStringSubmatch(rest)
	if err != nil || m == nil {
		w.t.Fatalf("%s has no commands after %q: %v", page, words, err)
	}
	return strings.Split(strings.TrimSpace(m[1]+m[2]), "\n")
}

func (w *ward) await(id int, what string, is func(api.Job) bool) {
	w.t.Helper()
	harness.Until(w.ctx, w.t, fmt.Sprintf("job %d %s", id, what), func() bool {
		var j api.Job
		return json.Unmarshal([]byte(w.ask(fmt.Sprintf("printq job show %d -o json", id))), &j) == nil && is(j)
	})
}

// ends waits until the interrupted job is in that state and the next one is completed. It compares what a printer has put out
// with the interrupted job's pages. B1 may come before or after them.
func (w *ward) ends(state string, p *emulator.JetDirect, pages string) {
	w.t.Helper()
	w.await(w.job, "is "+state, func(j api.Job) bool { return j.State == state })
	w.await(w.job+1, "is completed", func(j api.Job) bool { return j.State == "completed" })
	var out []string
	for _, page := range p.Pages() {
		out = append(out, string(regexp.MustCompile(`[AB]\d`).Find(page.Data)))
	}
	if got := strings.Join(out, " "); got != strings.TrimSpace(pages+" B1") && got != "B1 "+pages {
		w.t.Errorf("the paper is %q, want %q and B1", got, pages)
	}
}

// TestGonePrinterRecipes takes the commands of printers.md and troubleshooting.md as they are written.
func TestGonePrinterRecipes(t *testing.T) {
	t.Parallel()
	redirect := func(w *ward, words string) {
		toAndBack := w.recipe("printers.md", "## Redirect a broken printer")
		w.enter(toAndBack[0])
		w.enter(w.recipe("troubleshooting.md", words)...)
	}
	const replace = "To finish it on a replacement"
	for _, c := range []struct {
		name    string
		job     int
		inDoubt bool
		follow  func(*ward)
	}{
		{"redirect a job that stays", 17, false, func(w *ward) {
			redirect(w, "If the broken printer does not come back")
			w.ends("completed", w.ward4, "A3 A4")
			w.enter(w.recipe("printers.md", "## Redirect a broken printer")[1:]...)
		}},
		{"redirect a job in doubt", 18, true, func(w *ward) {
			redirect(w, "A job that is in doubt already")
			w.ends("completed", w.ward4, "A3 A4")
		}},
		{"redirect from the first page", 17, false, func(w *ward) {
			redirect(w, "from its first page instead")
			w.ends("completed", w.ward4, "A1 A2 A3 A4")
		}},
		{"get rid of the job", 17, false, func(w *ward) {
			w.enter(w.recipe("troubleshooting.md", "To get rid of the job")...)
			w.enter(w.recipe("troubleshooting.md", replace)[1])
			w.ends("canceled", w.replacement, "")
		}},
		{"replace", 17, false, func(w *ward) {
			w.enter(w.recipe("troubleshooting.md", replace)...)
			w.ends("completed", w.replacement, "A3 A4")
		}},
		{"replace for a job in doubt", 17, true, func(w *ward) {
			w.enter(w.recipe("troubleshooting.md", "If the job is already in doubt")...)
			w.enter(w.recipe("troubleshooting.md", replace)[1:]...)
			w.ends("completed", w.replacement, "A3 A4")
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.follow(newWard(t, c.job, c.inDoubt))
		})
	}
}

// TestGonePrinterAfterRestore loses the cluster as well, and takes the commands of restore.md.
func TestGonePrinterAfterRestore(t *testing.T) {
	t.Parallel()
	w := newWard(t, 17, false)
	w.restore()
	w.follow("restore.md", "## Resume printing\n", 6)
	w.enter(w.recipe("restore.md", "### If a printer is gone for good")...)
	w.ends("completed", w.replacement, "A3 A4")
}

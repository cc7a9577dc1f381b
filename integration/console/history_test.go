package console

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// A desk is a hospital with a short past, and a browser in which the help desk and an auditor ask about it.
type desk struct {
	*hospital
	ctx     context.Context
	b       *browser
	zoe     string // her access token
	letter  uint64 // Zoë's, which Ana has read and reprinted
	reprint uint64
	gone    uint64 // Zoë's, which only the log still knows
}

// The weekly questions have answers: who did what, who has read this document, where is that job, and who printed how much.
func TestConsoleHistory(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 4*time.Minute)
	d := &desk{ctx: ctx, b: openBrowser(ctx, t), hospital: openHospital(ctx, t)}
	d.b.run(chromedp.EmulateViewport(1280, 844))
	d.become(d.password, "#/")
	d.live()
	for _, step := range []func(){d.words, d.backup, d.update, d.auditLog, d.story, d.findJobs, d.usage, d.largeUsage, d.ownJobs} {
		step()
	}
}

// live makes the past.
func (d *desk) live() {
	ctx := d.ctx
	d.zoe = d.tokenFor(ctx, "zoe")
	d.add(ctx, "payslips", "Payslips", "Finance", socketOf(d.T, d.payslips, "?pjl=off"))
	d.add(ctx, "kitchen", "Kitchen", "Basement", "tray:"+filepath.ToSlash(filepath.Join(d.Dir, "tray-kitchen")))
	d.add(ctx, "ward4-office", "Office, Ward 4", "Ward 4", "tray:"+filepath.ToSlash(filepath.Join(d.Dir, "tray-office")))
	d.must(ctx, http.MethodPut, "/v1/printers/ward4-brief", api.PrinterSettings{
		Device: "tray:" + filepath.ToSlash(filepath.Join(d.Dir, "tray-brief")), Keep: "1s", Retention: "1s", Defaults: map[string]string{"job-account-id": "Surgery"},
	}, nil)
	d.gone = d.submitWith(ctx, d.zoe, "ward4-brief", "Résumé of the night", "", letter(2))
	d.letter = d.submitWith(ctx, d.zoe, "ward4-office", "Discharge letter", "", letter(3))
	d.finished(d.letter)
	d.asAna(http.MethodGet, fmt.Sprintf("/v1/jobs/%d/document?why=complaint", d.letter), "")
	var again api.Job
	if err := json.Unmarshal([]byte(d.asAna(http.MethodPost, fmt.Sprintf("/v1/jobs/%d/reprint", d.letter), `{"printer": "kitchen", "why": "it got wet"}`)), &again); err != nil {
		d.T.Fatal(err)
	}
	d.reprint = again.ID
	d.finished(d.reprint)
	harness.Until(ctx, d.T, "the first job has left the queue", func() bool {
		list := new(api.Jobs)
		d.must(ctx, http.MethodGet, "/v1/jobs?printer=ward4-brief", nil, list)
		return len(list.Jobs) == 0
	})
}

func (d *desk) finished(id uint64) {
	harness.Until(d.ctx, d.T, "the job is printed", func() bool { return d.job(d.ctx, id).State == "completed" })
}

// asAna sends a request from the page, in which Ana is signed in, and returns the response.
func (d *desk) asAna(method, path, body string) string {
	d.T.Helper()
	return evaluate[string](d.b, fmt.Sprintf(`import("./lib/server.js").then(({call}) => call(%q, %q, {body: %q || undefined, change: false, slow: true, read: (answer) => answer.text()}))`, method, path, body))
}

// become opens a page for somebody else.
func (d *desk) become(token, page string) {
	d.b.run(chromedp.Navigate("about:blank"), chromedp.Navigate("http://"+d.Members[0].Addr+"/console/"+page+"?sign-in="+token))
	d.b.reads("Sign out")
}

func (d *desk) tokenWith(name string, roles ...string) string {
	made := new(api.AccessToken)
	d.must(d.ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: name, Roles: roles}, made)
	return made.Token
}

// words checks that each documented type of line has a sentence or a plain form, and a sentence if it takes a person's reason.
// The lines are those of package queue's golden files. A type that they lack gets 1 in all its fields.
func (d *desk) words() {
	lines := map[string][]string{"from-the-future": {`{"type": "from-the-future", "by": "ana", "via": "http", "colour": "<red>"}`}}
	golden, _ := filepath.Glob("../../queue/testdata/golden-*.ndjson")
	for _, file := range golden {
		for _, m := range regexp.MustCompile(`(?m)^\{"seq".*?"type":"([a-z-]+)".*$`).FindAllStringSubmatch(readFile(d.T, file), -1) {
			lines[m[1]] = append(lines[m[1]], m[0])
		}
	}
	types, _, _ := strings.Cut(readFile(d.T, "../../docs/reference/log-lines.md"), "## Fields")
	_, types, _ = strings.Cut(types, "## Jobs")
	rows := regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\|.*\\| ([a-z0-9_ ]*) \\|$").FindAllStringSubmatch(types, -1)
	if len(rows) < 70 || len(lines) < 50 {
		d.T.Fatalf("found only %d documented types, and lines of %d", len(rows), len(lines))
	}
	for _, row := range rows {
		kind, fields := row[1], strings.Fields(row[2])
		if lines[kind] == nil {
			lines[kind] = []string{fmt.Sprintf(`{"type": %q, "printer": "p", "job": 1, "%s": 1}`, kind, strings.Join(fields, `": 1, "`))}
		}
		for _, said := range d.sentences(lines[kind]) {
			if plain := strings.Contains(said, ": "+kind); said == "" || regexp.MustCompile(`undefined|NaN|\[object|  `).MatchString(said) || plain && strings.HasSuffix(row[2], "for why") {
				d.T.Errorf("%s reads %q", kind, said)
			}
		}
	}
	if got, want := d.sentences(lines["from-the-future"])[0], "ana: from-the-future (colour <red>)"; got != want {
		d.T.Errorf("an unknown type reads %q, want %q", got, want)
	}
	for answer, want := range map[string]string{
		`"pending", "printed": 0`:   "print it from its beginning",
		`"pending", "printed": 4`:   "continue with page or label format 5",
		`"completed", "printed": 5`: "print no more of it",
		`"pending", "printed": 1, "out": 3, "answer": "reprint_from", "unit": "label", "came_out": 3`: "continue with label 4",
		`"pending", "printed": 1, "out": 4, "answer": "came_out", "unit": "label", "came_out": 4`:     "4 labels came out",
		`"pending", "printed": 0, "answer": "came_out", "unit": "copy", "came_out": 0`:                "nothing came out",
	} {
		if got := d.sentences([]string{`{"type": "resolve", "by": "ana", "job": 1, "state": ` + answer + `}`})[0]; got != "ana answered for job 1: "+want {
			d.T.Errorf("the answer %s reads %q", answer, got)
		}
	}
}

func (d *desk) sentences(lines []string) []string {
	return evaluate[[]string](d.b, fmt.Sprintf(`Promise.all([import("./audit/lines.js"), import("preact"), import("./pages.js")]).then(([{sentenceOf}, {render}]) => [%s].map((line) => {
		const p = document.createElement("p");
		render(sentenceOf(line), p);
		return p.textContent;
	}))`, strings.Join(lines, ",")))
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func (d *desk) backup() {
	b := d.b
	b.open("#/servers")
	b.sees("#backup mark")
	b.reads("None yet")
	b.reads("except a change of leader")
	for _, backup := range []struct {
		age    time.Duration
		reads  string
		marked bool
	}{{73 * time.Hour, "3 days old", true}, {time.Minute, "Less than an hour old", false}} {
		d.asAna(http.MethodPost, "/v1/backup/saved", fmt.Sprintf(`{"sha256": "%064d", "begun": %q}`, 0, time.Now().Add(-backup.age).Format(time.RFC3339)))
		b.reads(backup.reads)
		if marked := evaluate[bool](b, `document.querySelector("#backup mark") !== null`); marked != backup.marked {
			d.T.Errorf("%q is marked: %v", backup.reads, marked)
		}
	}
}

// update shows the page a cluster in which one server has the new program, one the old, and one has not been heard.
func (d *desk) update() {
	b := d.b
	b.run(chromedp.Evaluate[chromedp.Void](`{
		const real = fetch, programs = [{software: "v7.1.0", knows_version: 99}, {software: "v7.0.0", knows_version: 98}, {}];
		window.fetch = async (url, options) => {
			if (!url.endsWith("/v1/cluster")) return real(url, options);
			const status = await (await real(url, options)).json();
			const members = status.members.map(({software, knows_version, ...m}, i) => ({...m, ...programs[i]}));
			return Response.json({...status, members, next_version: 99, version_waits_for: [2, 3]});
		};
	}`))
	b.open("#/")
	b.open("#/servers")
	b.reads("1 of 3 servers is updated")
	b.inSequence("v7.1.0, updated", "v7.0.0, not updated yet", "Not known", "New features wait for servers 2 and 3.")
}

func (d *desk) auditLog() {
	b := d.b
	for range 51 { // more than a page of lines
		d.Post(d.ctx, "/v1/printers/payslips/pause")
		d.Post(d.ctx, "/v1/printers/payslips/resume")
	}
	d.Transfer(d.ctx, d.Others(d.Leader(d.ctx))[0])
	d.become(d.tokenWith("Iris", "audit"), "#/")
	b.choose("Audit log")
	b.reads("The latest 100 lines")
	b.press("Older lines")
	for _, text := range []string{
		"administrator added Kitchen", "zoe sent Discharge letter", "Ana stored a backup", "administrator gave Iris an access token, to read the audit log",
		"Ana read the document of Discharge letter\nreason: “complaint”", fmt.Sprintf("Ana reprinted Discharge letter as job %d", d.reprint),
	} {
		b.reads(text)
	}
	b.lacks("Older lines", "usage (", "The leader has changed")

	b.run(chromedp.SendKeys(chromedp.CSS("input[type=search]"), "zoe"))
	b.readsNo("paused")
	b.reads("zoe sent Discharge letter")
	b.usableAtAnyWidth("log")
	if _, csv := b.download("Download as CSV"); !strings.Contains(csv, "document-read") || strings.Contains(csv, "printer-paused") {
		d.T.Errorf("the download for zoe is:\n%s", csv)
	}
	b.press("Discharge letter")
	b.reads("Job details")
	b.run(chromedp.Evaluate[chromedp.Void](`history.back()`))
	b.reads("zoe sent Résumé")
	b.lacks("paused")

	for query, want := range map[string]string{
		fmt.Sprint("job=", d.letter): "Three lines", "only=readings": "Two lines", "printer=ward4-brief&person=zoe": "One line", "to=2020-01-01": "No matching events",
		"job=one": "Job must be", "printer=ward4-brief&person=ZOE": "One line", "person=zo": "Only a whole name", "printer=nowhere": "No printer has the queue name",
		"from=2020-01-02&to=2020-01-01": "The end date is before the start date",
	} {
		b.open("#/")
		b.open("#/log?" + query)
		b.reads(want)
		b.lacks("deleted")
	}
	day := b.dayOf(d.job(d.ctx, d.letter).Submitted.Time)
	b.open(fmt.Sprintf("#/log?from=%s&to=%[1]s&printer=ward4-*", day))
	b.reads("zoe sent Discharge letter")
}

// story is what an auditor reads on the pages of jobs.
func (d *desk) story() {
	b := d.b
	b.open(fmt.Sprint("#/jobs/", d.letter))
	b.reads("Document access\nAna\nRead")
	b.inSequence("zoe sent it", "Pages 1 to 3 printed", "All of it is printed", "Ana read the document", "Reason: “complaint”", "Ana reprinted it as job", "Reason: “it got wet”")
	b.usableAtAnyWidth("job-read")

	b.open(fmt.Sprint("#/jobs/", d.gone))
	b.reads("Nobody else has opened or reprinted it")
	b.inSequence("Résumé of the night", "now only in the audit log", "zoe sent it", "Pages 1 to 2 printed", "All of it is printed", "Account\nSurgery")

	id := d.submitInDoubt(d.ctx, "Cheques")
	d.must(d.ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/resolve", id), map[string]int{"came_out": 0}, nil)
	b.open(fmt.Sprint("#/jobs/", id))
	b.reads("administrator answered: nothing came out")
	b.inSequence("sent it", " in doubt", "answered: nothing came out")

	b.open("#/jobs/abc")
	b.reads("There is no job abc")
	b.open("#/jobs/999")
	b.reads("There is no job 999")
	b.gets("404")
}

func (d *desk) findJobs() {
	b := d.b
	d.become(d.tokenWith("helpdesk", "operate"), "#/jobs")
	b.reads("Finished jobs go back to")
	b.run(chromedp.SendKeys(chromedp.CSS("input[type=search]"), "night zoe resume"))
	b.readsNo("Discharge letter")
	b.reads("Résumé of the night")
	b.usableAtAnyWidth("jobs-found")
	b.press("Résumé")
	b.reads("now only in the audit log")
	b.run(chromedp.Evaluate[chromedp.Void](`history.back()`))
	b.reads("Finished jobs go back to")
	if text := b.text(); !strings.Contains(text, "Résumé") || strings.Contains(text, "Discharge letter") {
		d.T.Errorf("after Back, the page says:\n%s", text)
	}

	b.open(fmt.Sprint("#/jobs/", d.letter))
	b.reads("Sent from\n127.0.0.1\nDevice\ntray-office\n")
	b.reads("Only its sender or an administrator can reprint it.")
	b.lists(".head button")
	b.usableAtAnyWidth("job-of-another")

	b.open(fmt.Sprint("#/jobs?find=Job+", d.letter))
	b.reads("Discharge letter")
	for _, page := range []string{"#/constructor", "#/__proto__"} {
		b.open("#/jobs")
		b.open(page)
		b.sees(`nav a[href="#/"][aria-current]`)
	}

	b.open("#/jobs?day=2020-01-01")
	b.reads("No such job")
	b.open("#/jobs?day=" + b.dayOf(d.job(d.ctx, d.letter).Submitted.Time))
	b.reads("Discharge letter")
	b.open("#/jobs")
	b.reads("Cheques")
	b.pickPrinter("all of ward4")
	b.readsNo("Cheques")
	b.reads("Résumé")
	b.reads("Discharge letter")

	b.tabTo("Printer")
	b.run(chromedp.KeyEvent("kitchen"))
	b.sees("[role=combobox][aria-activedescendant]")
	b.open("#/usage") // the field chooses as it loses the focus
	if at := evaluate[string](b, `location.hash`); at != "#/usage" {
		d.T.Errorf("a filter has followed to %s", at)
	}
}

// always is a period that has all of the test, whatever the date is.
func always() string {
	return fmt.Sprintf("period=days&from=%s&to=%s", time.Now().AddDate(0, 0, -2).Format(time.DateOnly), time.Now().AddDate(0, 0, 2).Format(time.DateOnly))
}

func (d *desk) usage() {
	b := d.b
	b.open("#/usage?period=days&from=2020-01-01&to=2020-01-31")
	b.reads("Nothing counted from 1 Jan 2020 to 31 Jan 2020")
	b.open("#/usage?period=days&from=2020-01-02&to=2020-01-01")
	b.reads("The end date is before the start date")
	b.open("#/usage?printer=ward4-*&" + always())
	b.reads("5 sides from")
	b.reads("Everybody’s jobs on ward4-*")
	b.reads("\t2\t5\t0\t5\t5\t0\t0")
	b.reads("confirmed") // the chart, for those who hear it
	b.run(chromedp.Click(`//label[normalize-space(.)="Account"]`))
	b.reads("Surgery\t1\t2")
	b.reads("No account\t1\t3")
	if _, csv := b.download("Download as CSV"); !strings.Contains(csv, "Surgery") {
		d.T.Errorf("the download is:\n%s", csv)
	}
}

// largeUsage shows the page a report that would take a month to print.
func (d *desk) largeUsage() {
	b := d.b
	b.run(chromedp.Evaluate[chromedp.Void](`{
		const real = fetch, amounts = (n) => ({jobs: n, sides: 9 * n, labels: 2 * n, sheets: 7 * n, confirmed: 8 * n, sent: 3 * n, unknown: n % 4, reprints: n % 3, doubts: n % 2});
		const report = {
			by: "user", scope: "printers", complete: false, gaps: [{reason: "trimmed", until: "2020-11-04T12:00:00Z"}], total: amounts(400_001),
			rows: Array.from({length: 5000}, (_, i) => ({key: "person:" + i, name: "Nurse Müller " + i, unverified: i === 1, ...amounts(5000 - i)})),
			days: Array.from({length: 26}, (_, i) => ({key: "2020-11-" + String(i + 5).padStart(2, "0"), ...amounts(i % 7 > 4 ? 3000 : 15_000 + i % 5 * 1000)})),
		};
		window.fetch = (url, options) => url.includes("/v1/usage") && (window.asked = url) ? Promise.resolve(Response.json(report)) : real(url, options);
	}`))
	b.open("#/usage?period=last")
	b.reads("800,002 labels in ")
	asked, _ := url.Parse(evaluate[string](b, `asked`))
	since, _ := time.Parse(time.DateOnly, asked.Query().Get("since"))
	if until := asked.Query().Get("until"); since.Day() != 1 || until != since.AddDate(0, 1, 0).Format(time.DateOnly) || until > b.dayOf(time.Now()) {
		d.T.Errorf("last month is %s", asked.RawQuery)
	}
	b.open("#/usage?period=days&from=2020-11-01&to=2020-11-30")
	b.reads("At least 3,600,009 sides and 800,002 labels from 1 Nov 2020 to 30 Nov 2020")
	b.inSequence("the printers that you manage", "Confirmed: 3,200,008. Only sent: 1,200,003.", "The pages of one job could not be counted", "This is not the whole period. The audit log no longer has the time before",
		"5 Nov 2020: 120,000 confirmed, 45,000 only sent", "Nurse Müller 1 (not\u00a0verified)", "4,950 are left")
	b.run(chromedp.SendKeys(chromedp.CSS("input[type=search]"), "4321 muller"))
	b.reads("Nurse Müller 4321")
	b.reads("1 row")
	b.usableAtAnyWidth("usage")
}

// ownJobs is what somebody sees who only prints.
func (d *desk) ownJobs() {
	b := d.b
	d.submitWith(d.ctx, d.password, "kitchen", "Menu", "", letter(1))
	d.become(d.zoe, "#/jobs")
	b.reads("Résumé")
	b.lacks("Payslips</td>", `href="#/log"`)
	b.pick("Person", "Everybody")
	b.reads("Payslips")
	b.open("#/usage?" + always())
	b.reads("Only your own jobs.")
	b.reads("8 sides from") // with the reprint of her letter
	b.open("#/log")
	b.reads("You do not have access to this page")
	b.clean("the help desk's day")
}

// readsNo waits until the page no longer says something.
func (b *browser) readsNo(text string) {
	b.t.Helper()
	harness.Until(b.ctx, b.t, fmt.Sprintf("the page does not say %q", text), func() bool { return !strings.Contains(b.text(), text) })
}

// inSequence fails the test unless the page says these texts one after another.
func (b *browser) inSequence(texts ...string) {
	b.t.Helper()
	all := b.text()
	rest, found := all, false
	for _, text := range texts {
		if _, rest, found = strings.Cut(rest, text); !found {
			b.t.Errorf("%q is missing or out of order:\n%s", text, all)
			return
		}
	}
}

// dayOf returns the day of a time in the browser's zone.
func (b *browser) dayOf(at time.Time) string {
	return evaluate[string](b, fmt.Sprintf(`new Date(%d).toLocaleDateString("sv")`, at.UnixMilli()))
}

// download presses a button, and returns the file that the page gives the browser to save.
func (b *browser) download(button string) (name, content string) {
	b.t.Helper()
	b.run(chromedp.Evaluate[chromedp.Void](`void (window.saved = new Promise((save) => {
		const make = URL.createObjectURL;
		let content;
		URL.createObjectURL = (file) => (content = file.text(), URL.createObjectURL = make, make(file));
		HTMLAnchorElement.prototype.click = function () {
			delete HTMLAnchorElement.prototype.click;
			save(Promise.all([this.download, content]));
		};
	}))`))
	b.press(button)
	saved := evaluate[[2]string](b, `saved`)
	return saved[0], saved[1]
}

//go:build unix

package devices

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
	"printq/printer/codec/dialect"
	"printq/printer/codec/star"
	"printq/printer/language"
)

// followPlan answers a whole check at a printer whose sheets are pictures. plan has the numbers that must come out, for each question
// about them. Only the long run takes the steps that need a lot of waiting.
func (x *checkup) followPlan(plan []string) {
	out := map[string]bool{}
	awaitSheets := func(n int) {
		if paper, _ := x.jet.Wait(x.ctx, func(paper []emulator.Page) bool { return len(paper) >= n }); len(paper) != n {
			x.Fatalf("%d sheets are out, want %d:\n%s", len(paper), n, &x.heard)
		}
	}
	for q := x.question(); q != ""; q = x.question() {
		answer := ""
		switch says := func(text string) bool { return strings.Contains(q, text) }; {
		case says("Turn the printer on, load"):
			answer = "all"
		case says("Which numbers") && len(plan) > 0:
			answer, plan = plan[0], plan[1:]
			for number := range strings.FieldsSeq(strings.TrimPrefix(answer, "none")) {
				out[number] = true
			}
			awaitSheets(len(out))
		case says("Is that the roll"):
			answer = "yes"
		case says("not mirrored"):
			awaitSheets(len(out) + 1)
			answer = "yes"
		case says("yes or no"):
			answer = "no"
		case says("drawer pulse"), says("rendered by printq"):
		case says("skip") && !testsize.Long():
			answer = "skip"
		case says("Press Enter as soon as"):
			awaitSheets(len(out) + 1)
		case says("take out the"):
			x.jet.PaperOut()
		case says("runs out of"):
			x.jet.AfterPages(1, x.jet.PaperOut)
		case says("back, and close"):
			x.jet.PaperIn()
		case says("Open the cover"):
			x.jet.OpenCover()
		case says("Close the cover"):
			x.jet.CloseCover()
		}
		fmt.Fprintln(x.keyboard, answer)
	}
}

// printsNextJob checks that a job prints one more sheet.
func (x *checkup) printsNextJob(data []byte) {
	before, d := len(x.jet.Pages()), harness.TextOf(x.printer, "next", 1, 1)
	d.Data = harness.InMemory(data)
	job, err := d.Send(x.ctx, x.cluster.Client)
	if err != nil {
		x.Fatal(err)
	}
	if j, err := x.cluster.WaitJob(x.ctx, job.ID, harness.Ended); err != nil || j.State != "completed" || len(x.jet.Pages()) != before+1 {
		x.Errorf("the next job is %+v, %v, with %d sheets", j, err, len(x.jet.Pages())-before)
	}
}

func TestStarAndQLCheckAtASite(t *testing.T) {
	testsize.NeedFull(t, "a check waits for the printer's reports")
	t.Parallel()
	ctx := harness.Within(t, 5*time.Minute)
	c := harness.StartCluster(ctx, t)
	openShop(ctx, t, c)
	var checks sync.WaitGroup // parallel subtests would wait for other tests, while ctx runs out
	defer checks.Wait()
	run := func(name string, f func(*testing.T)) { checks.Go(func() { t.Run(name, f) }) }
	start := func(t *testing.T, name, status string, model emulator.Options) *checkup {
		model.PageTime = time.Second
		p, jet := press.JetDirect(t, name, "?site=shop&status="+status, model, false)
		if status == "ql" {
			agent, err := jet.StartSNMP("127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			_, port, _ := net.SplitHostPort(agent)
			p.URI += "&snmp=" + port
		}
		p.Make(ctx, c)
		return checkupOf(ctx, t, c, name, &jet.Engine)
	}
	for _, p := range []struct {
		name, status string
		model        emulator.Options
		short, long  string
	}{
		{"star", "star", emulator.StarTSP143, "1,2 3,4", "1,2,3 4,5,6,7,8,8 9 10"},
		{"starprnt", "star&speaks=starprnt", emulator.StarMCPrint3, "1,2 3,4", "1,2,3 4,5,6,7,8,8 9 10"},
		{"ql", "ql", emulator.BrotherQL820NWB, "1", "1,none,none,4,4 5 6"},
	} {
		run(p.name, func(t *testing.T) {
			plan, result := p.short, ", incomplete"
			if testsize.Long() {
				plan, result = p.long, ", passed"
			}
			x := start(t, p.name, p.status, p.model)
			x.followPlan(strings.Split(plan, ","))
			x.ends(0, "The printer answers printq's questions")
			x.hasSiteRecord()
			if testsize.Long() { // the renderer is slow to start
				x.printsNextJob([]byte("next\n"))
			}
			if out := harness.Command(ctx, t, "--server", c.Members[0].Addr, "printer", "show", p.name); !strings.Contains(out.Stdout, result) {
				t.Errorf("want %q, got %+v", result, out)
			}
		})
	}
	run("stop cuts no blank slip", func(t *testing.T) {
		received, err := os.Create(filepath.Join(t.TempDir(), "received"))
		if err != nil {
			t.Fatal(err)
		}
		defer received.Close()
		model := emulator.StarTSP143
		model.Received = received
		x := start(t, "stopped", "star", model)
		for _, answer := range []string{"", "1", "no", "stop"} { // the last question follows the confirmation
			x.question()
			fmt.Fprintln(x.keyboard, answer)
		}
		x.ends(9, "the check was stopped")
		x.printsNextJob(append(star.Raster([]byte{0xff}, 1), star.RasterCut...))
		if data, _ := os.ReadFile(received.Name()); strings.Contains(string(data), dialect.Receipts[language.Star].CutOff) {
			t.Error("a blank slip was cut off")
		}
	})
}

package console

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/integration/internal/harness"
)

// After a restore, whoever releases a job that may be printed already is asked first.
func TestConsoleAfterRestore(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 90*time.Second)
	b, h := openBrowser(ctx, t), openHospital(ctx, t)
	h.add(ctx, "payslips", "Payslips", "Finance", socketOf(t, h.payslips, "?pjl=off"))
	h.must(ctx, http.MethodPost, "/v1/printers/payslips/pause", nil, nil)
	id := h.submitAs(ctx, "payslips", "March", "Ana", letter(2))
	m := h.Leader(ctx)
	h.Kill(h.Members...)
	if out := harness.Command(ctx, t, "recover", "--others-are-gone", "--data", m.Dir); out.Code != 0 {
		t.Fatal(out.Stderr)
	}
	h.Members, h.Client = []*harness.Member{m}, m.Client
	h.Start(m)
	h.Ready(ctx, m)
	h.must(ctx, http.MethodPost, "/v1/access/confirm", nil, nil)
	h.must(ctx, http.MethodPost, "/v1/printers/payslips/resume", nil, nil)

	b.run(chromedp.Navigate("http://" + m.Addr))
	b.signIn(h.password)
	b.reads("The cluster was restored from a backup")
	b.usableAtAnyWidth("restored-board")
	b.open("#/jobs")
	b.lists(".next", "Release it if it has not come out, or else cancel it.")
	b.open(fmt.Sprintf("#/jobs/%d", id))
	b.reads("The printer cannot say whether it has printed this job")
	b.usableAtAnyWidth("restored-job")
	b.choose("Release")
	b.reads("March may print twice")
	b.choose("Print it")
	b.reads("March is released, and waits for Payslips")
	b.open("#/printers/payslips")
	b.choose("Adopt the printer")
	b.reads("Make sure that the old servers are off for good")
	b.choose("Adopt the printer")
	harness.Until(ctx, t, "the job is completed", func() bool { return h.job(ctx, id).State == "completed" })

	b.open("#/usage?" + always())
	b.reads("This is not the whole period")
	if name, _ := b.download("Download as CSV"); !strings.HasPrefix(name, "usage-by-user-") || !strings.HasSuffix(name, "-incomplete.csv") {
		t.Errorf("the download is called %s", name)
	}
}

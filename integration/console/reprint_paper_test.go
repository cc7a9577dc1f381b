package console

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// No serial number prints twice or is skipped, unless somebody asks for that.
func TestSerialNumbersOnPaper(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	b.open("#/")
	r, id := h.tear(ctx, b, "east", formats("a", "^SN001,1,Y^FS^PQ8")+formats("b", "^SN098,1,Y^FS^PQ4")+formats("c", "^SN500^FS"), 1, 4)
	seen, why := 0, api.Cause{Why: "smudged"}
	prints := func(id uint64, want string) {
		t.Helper()
		harness.Until(ctx, t, "the job has printed", func() bool { return h.job(ctx, id).State == "completed" })
		var numbers []string
		for _, label := range r.Pages()[seen:] {
			if seen++; !label.Torn {
				numbers = append(numbers, string(regexp.MustCompile(`\^SN(\d+)`).FindSubmatch(label.Data)[1]))
			}
		}
		if got, g := strings.Join(numbers, " "), h.job(ctx, id).Progress; got != want || int(g.Total) != len(numbers) || g.Out != g.Total {
			t.Fatalf("job %d has printed %s with the progress %+v, want %s", id, got, g, want)
		}
	}
	act := func(id uint64, verb string, body any) uint64 {
		t.Helper()
		var j api.Job
		h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/%s", id, verb), body, &j)
		return j.ID
	}
	prints(act(id, "resolve", api.Resolve{CameOut: new(uint32(3))}), "001 002 003 004 005 006 007 008 098 099 100 101 500")
	prints(act(id, "reprint", api.Reprint{Labels: "5", Cause: why}), "005")
	prints(act(id, "reprint", api.Reprint{Labels: "12-", Cause: why}), "101 500")
	part := act(id, "reprint", api.Reprint{Labels: "7-11", Priority: 90, Cause: why})
	prints(part, "007 008 098 099 100")
	prints(act(part, "reprint", api.Reprint{Labels: "2-3", Cause: why}), "008 098")

	b.open("#/jobs")
	b.reads(fmt.Sprint("Reprint of job ", part))

	r.failAt(4)
	again := act(part, "reprint", api.Reprint{Cause: why})
	harness.Until(ctx, t, "the reprint is in doubt", func() bool { return h.job(ctx, again).Reason == "in-doubt" })
	if d := h.job(ctx, again).InDoubt; d.AtMost > 5 {
		t.Errorf("the doubt is %+v", d)
	}
	prints(act(again, "resolve", api.Resolve{CameOut: new(uint32(3))}), "007 008 098 099 100")

	copies := evaluate[uint64](b, `fetch("/v1/printers/east/jobs?copies=2", {method: "POST", body: "^XA^SN7^FS^XZ"}).then((a) => a.json()).then((job) => job.id)`)
	harness.Until(ctx, t, "the copies are held", func() bool { return h.job(ctx, copies).Reason == "document-serials-repeated" })
	prints(act(copies, "release", struct{}{}), "7 7")
}

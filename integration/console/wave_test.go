package console

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// holdWave submits held jobs of one page to the kitchen, and selects them in the list.
func holdWave(ctx context.Context, b *browser, h *hospital, n int) (ids []uint64) {
	h.must(ctx, http.MethodPost, "/v1/printers/kitchen/pause", api.Cause{}, nil)
	for i := range n {
		ids = append(ids, h.submitAs(ctx, "kitchen", fmt.Sprint("Order ", i+1), "Ana", letter(1)))
	}
	h.must(ctx, http.MethodPost, "/v1/jobs:hold", api.Selector{Jobs: ids}, nil)
	b.open("#/jobs")
	b.lists("table.jobs .state", slices.Repeat([]string{"Held"}, n)...)
	b.tabTo("Select all")
	b.run(chromedp.KeyEvent(" "))
	b.reads(fmt.Sprint(n, " selected"))
	return ids
}

// wantOrder waits until a printer has printed a page for each of the jobs, and checks their order.
func (h *hospital) wantOrder(ctx context.Context, printer string, ids []uint64) {
	h.T.Helper()
	for _, id := range ids {
		harness.Until(ctx, h.T, "the job has printed", func() bool { return h.job(ctx, id).State == "completed" })
	}
	var paper []uint64
	for _, sheet := range h.Papers()[printer] {
		paper = append(paper, sheet.Job)
	}
	if !slices.Equal(paper, ids) {
		h.T.Errorf("%s has printed the jobs %v, want %v", printer, paper, ids)
	}
}

func TestConsoleReleasesWaveInOrder(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	h.Trays = append(h.Trays, filepath.Join(h.Dir, "tray-kitchen"))
	ids := holdWave(ctx, b, h, 12)
	h.must(ctx, http.MethodPost, "/v1/printers/kitchen/resume", api.Cause{}, nil)
	b.run(chromedp.KeyEvent("r"))
	b.reads("To print: 12 pages.")
	b.choose("Release")
	b.reads("jobs are released")
	h.wantOrder(ctx, "kitchen", ids)
}

// One job of the wave is canceled while the dialog is open. The others move, and the page says that one did not.
func TestConsoleMovesWaveInOrder(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	tray := filepath.Join(h.Dir, "tray-pantry")
	h.Trays = append(h.Trays, tray)
	h.add(ctx, "pantry", "Pantry", "Basement", "tray:"+filepath.ToSlash(tray))
	b.open("#/printers/pantry")
	b.lists("h1", "Pantry") // the dialog lists only the printers that the page knows when the dialog opens
	ids := holdWave(ctx, b, h, 13)
	h.must(ctx, http.MethodPost, "/v1/jobs:release", api.Selector{Jobs: ids}, nil)
	b.run(chromedp.KeyEvent("m"))
	b.sees("dialog[open]")
	h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", ids[4]), nil, nil)
	b.pickPrinter("Pantry")
	b.choose("Move them")
	b.reads("jobs are moved. One other job: not moved")
	h.wantOrder(ctx, "pantry", slices.Delete(ids, 4, 5))
}

package campaign

import (
	"context"
	"fmt"
	"syscall"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
)

// TestPDFCampaign prints PDFs on every kind of device and checks every page. Meanwhile it kills the leader, the processes that draw
// for it, or the printers. With PRINTQ_LONG=1, it does so at each of 50 pages.
func TestPDFCampaign(t *testing.T) {
	t.Parallel()
	rounds, pages := 1, 3
	if testsize.Long() {
		rounds, pages = 3, 50
	}
	ctx := harness.Within(t, 2*time.Minute)
	head := press.NewHead(t, t.TempDir())
	c := harness.StartCluster(ctx, t, "--device-secrets", head.File)
	g := &pdfCampaign{Cluster: c, presses: pdfPresses(c, head), happened: map[string]int{}}
	g.gates = make([]*gate, len(g.presses))
	for _, p := range g.presses {
		p.Make(ctx, c)
	}
	g.goOn(ctx)
	accidents := []func(context.Context){g.killLeader, g.killRenderers, g.breakPrinters}
	for round := range rounds {
		for _, p := range g.presses {
			p.Submit(ctx, c, pages)
			p.Submit(ctx, c, 2) // it must not get inside the first
		}
		for page := range pages {
			g.awaitPage(ctx, page+1)
			accidents[(round+page)%len(accidents)](ctx)
		}
	}
	for _, at := range g.gates {
		at.open()
	}
	t.Log(counts(g.happened))
	press.Reckon(ctx, c, g.presses)
}

// pdfPresses are one of each kind of device that gets the pages of PDFs in a way of its own.
func pdfPresses(c *harness.Cluster, head *press.Head) []*press.Press {
	t, reader, page := c.T, press.NewPDFReader(c.T), 5*time.Millisecond
	xl := press.Small(emulator.Options{Languages: []string{"PCL", "PCLXL"}}, page)
	presses := []*press.Press{
		press.Tray(c, 500*time.Millisecond),
		head.Press(c, press.Socket(t, "", "?speaks=pcl&dpi=75", press.Small(emulator.Options{}, page), true)),
		press.Socket(t, "pdf", "?speaks=pdf", press.Small(emulator.Options{Pages: reader.Pages}, page), true),
		press.Socket(t, "pcl-xl", "", xl, true), // display lists
		press.Socket(t, "pcl-xl-stored", "?streams=on&jpeg=on", xl, true),
		press.Socket(t, "pcl-xl-plain", "?dpi=150&images=plain", xl, true), // larger than the printer's buffers
		press.Socket(t, "pcl-blind", "?pjl=off&speaks=pcl&dpi=75", press.Small(emulator.Options{PJL: emulator.PJLSkipped}, page), false),
		press.Socket(t, "zpl", "?status=zpl", press.Small(emulator.Options{HostStatus: true}, page), true),
		press.Socket(t, "pdf-blind", "?pjl=off&speaks=pdf", press.Small(emulator.Options{PJL: emulator.PJLSkipped, Pages: reader.Pages}, page), false),
		press.IPP(t, "ipp-blind", emulator.IPPOptions{PageTime: page, Pages: reader.Pages, NoCreateJob: true}, false),
		press.IPP(t, "ipp-pdf", emulator.IPPOptions{PageTime: page, Pages: reader.Pages}, true),
		press.IPP(t, "ipp-raster", emulator.IPPOptions{PageTime: page, Formats: []string{"image/pwg-raster"}}, true),
	}
	for _, p := range presses {
		p.WithPDFs(reader)
	}
	return presses
}

type pdfCampaign struct {
	*harness.Cluster
	presses  []*press.Press
	gates    []*gate // of the presses; nil: their printers cannot be stopped
	happened map[string]int
}

// A gate stops a printer in the middle of a page.
type gate struct{ reached, opened chan struct{} }

func newGate(ctx context.Context, p press.Emulated) *gate { return gateAt(ctx, p, 1) }

// gateAt returns a gate at the nth page from now.
func gateAt(ctx context.Context, p press.Emulated, n int) *gate {
	g := &gate{make(chan struct{}), make(chan struct{})}
	p.DuringPage(n, func() {
		close(g.reached)
		select {
		case <-g.opened:
		case <-ctx.Done():
		}
	})
	return g
}

func (g *gate) isReached() bool {
	select {
	case <-g.reached:
		return true
	default:
		return false
	}
}

// goOn lets the printers print up to the middle of the next page.
func (g *pdfCampaign) goOn(ctx context.Context) {
	for i, p := range g.presses {
		if at := g.gates[i]; p.Printer != nil && (at == nil || at.isReached()) {
			g.gates[i] = newGate(ctx, p.Printer)
			at.open()
		}
	}
}

func (g *gate) open() {
	if g != nil {
		close(g.opened)
	}
}

// awaitPage waits until each printer is in the middle of a page, unless it has no more. One that cannot be stopped there has to
// have printed that page.
func (g *pdfCampaign) awaitPage(ctx context.Context, page int) {
	g.T.Helper()
	for i, p := range g.presses {
		harness.Until(ctx, g.T, fmt.Sprintf("%s prints page %d", p.Name, page), func() bool {
			at := g.gates[i]
			if at != nil && at.isReached() {
				return true
			}
			p.Attend(ctx, g.Cluster)
			j, err := g.WaitJob(ctx, p.Jobs[len(p.Jobs)-2], func(*api.Job) bool { return true })
			if err != nil {
				g.T.Fatal(err)
			}
			return api.Ended(j.State) || at == nil && int(j.Printed) >= page
		})
	}
}

func (g *pdfCampaign) killLeader(ctx context.Context) {
	leader := g.Leader(ctx)
	g.Kill(leader)
	g.happened["leaders killed"]++
	g.goOn(ctx)
	g.Start(leader)
	g.Ready(ctx, g.Members...)
}

// killRenderers kills the processes that draw pages, and those that are started instead.
func (g *pdfCampaign) killRenderers(ctx context.Context) {
	g.goOn(ctx)
	for range 5 {
		for _, m := range g.Members {
			for _, pid := range m.Process.Children() {
				_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended
				g.happened["renderers killed"]++
			}
		}
		harness.Sleep(ctx, 30*time.Millisecond)
	}
}

// breakPrinters turns off all printers for a moment, and kills the print head. Only a blind printer stays on: it would lose pages that it
// has received, and nobody could know.
func (g *pdfCampaign) breakPrinters(ctx context.Context) {
	for _, p := range g.presses {
		for _, name := range []string{"head", "power"} {
			if happen := p.Accidents[name]; happen != nil {
				happen(func() {})
				g.happened["printers broken"]++
			}
		}
	}
	g.goOn(ctx)
}

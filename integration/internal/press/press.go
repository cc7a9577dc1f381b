package press

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/paper"
)

// A Press is a device with paper that a test can look at, and with accidents of its own.
type Press struct {
	Name, URI string
	// Pages is the paper.
	Pages func() []emulator.Page
	// Rests: nothing more will come out of what it was given.
	Rests   func() bool
	Printer Emulated // nil: it has none
	// Accidents by name. Each ends with the device as it was before, after some time.
	Accidents map[string]func(pause func())
	Documents []paper.Document
	Jobs      []uint64
	Size      int // of a page; 0: as paper has it
	// begin and end are the commands around each page. Without them, its pages go as text.
	begin, end string
	codes      bool // its documents are PDFs with a code on each page
	// Jobs that were in doubt, and units; of those that are pages, which.
	Doubts, inDoubt int
	Vouched         int // units that are out only by a person's answer
	doubted         []paper.Unit
	whys            map[string]int
	forgotten       int // jobs; see Forget
}

// Emulated is what the emulators have in common.
type Emulated interface {
	DuringPage(int, func())
	Pages() []emulator.Page
	Status() emulator.Status
	PaperOut()
	PaperIn()
	Jam()
	ClearJam()
	Hang(bool)
	PowerOff()
	PowerOn() error
}

// Make creates a printer with this device in the cluster.
func (p *Press) Make(ctx context.Context, c *harness.Cluster) {
	c.T.Helper()
	if err := c.Call(ctx, http.MethodPut, "/v1/printers/"+p.Name, api.PrinterSettings{Device: Identified(p.URI)}, nil); err != nil {
		c.T.Fatalf("make printer %s: %v", p.Name, err)
	}
}

// Submit sends a document.
func (p *Press) Submit(ctx context.Context, c *harness.Cluster, pages int) {
	c.T.Helper()
	d := paper.Document{Name: fmt.Sprintf("%s job %d", p.Name, p.forgotten+len(p.Jobs)+1), Pages: pages, Size: p.Size}
	sent := harness.TextOf(p.Name, d.Name, pages, 1)
	sent.Data = harness.InMemory(d.Text())
	if p.end != "" {
		sent.Data = harness.InMemory([]byte(p.begin + strings.ReplaceAll(strings.TrimSuffix(string(d.Text()), "\f"), "\f", p.end+p.begin) + p.end))
	}
	if p.codes {
		sent.Data, sent.Pages = harness.InMemory(codedPDF(len(p.Documents), pages)), make([]harness.Body, 1)
	}
	r := sent.Request()
	if p.codes && strings.HasPrefix(p.URI, "ipp:") {
		r.Query.Set("print-color-mode", "monochrome") // it is drawn faster
	}
	if _, err := sent.SendAs(ctx, c.Client, r); err != nil {
		c.T.Fatal(err)
	}
	p.Documents, p.Jobs = append(p.Documents, d), append(p.Jobs, sent.Job)
}

// Forget drops the jobs and the paper so far, so that a long campaign need not look at them again.
func (p *Press) Forget() {
	pages, old := p.Pages, len(p.Pages())
	p.Pages = func() []emulator.Page { return pages()[old:] }
	p.forgotten += len(p.Jobs)
	p.Jobs, p.Documents = nil, nil
	p.doubted, p.inDoubt = nil, 0
}

// Settle waits until each job is completed, held or behind a held one, and the printer is at rest. It returns the jobs that
// are held.
func (p *Press) Settle(ctx context.Context, c *harness.Cluster) (held []*api.Job) {
	c.T.Helper()
	var blocked bool // a job may wait for a later one that was in the printer with it
	for _, id := range p.Jobs {
		j, err := c.WaitJob(ctx, id, func(j *api.Job) bool { return api.Ended(j.State) || j.State == "held" || j.WaitCause == "blocked" })
		switch {
		case err != nil:
			c.T.Fatalf("%s: job %d: %v\n%s", p.Name, id, err, c.Describe([]uint64{id}))
		case j.State == "held":
			held = append(held, j)
		case !api.Ended(j.State):
			blocked = true
			continue
		case j.State != "completed":
			c.T.Errorf("%s: job %d is %s (%s)", p.Name, id, j.State, j.Reason)
		}
		if j.Reserved != 0 {
			break
		}
	}
	if blocked && len(held) == 0 {
		return p.Settle(ctx, c)
	}
	harness.Until(ctx, c.T, p.Name+" is at rest", p.Rests)
	return held
}

// Resolve looks at the paper of each held job, compares it with what the log says, and says what is out. It reports whether the paper
// agrees.
func (p *Press) Resolve(ctx context.Context, c *harness.Cluster, held []*api.Job) (agrees bool) {
	c.T.Helper()
	p.noteDoubts(held)
	pages := p.Pages()
	agrees = true
	for _, j := range held {
		places := p.Documents[slices.Index(p.Jobs, j.ID)].Out(pages)
		out := slices.IndexFunc(places, func(at []int) bool { return len(at) == 0 })
		if out < 0 {
			out = len(places)
		}
		if err := doubtful(j, places); err != nil {
			c.T.Errorf("%s: job %d: %v", p.Name, j.ID, err)
			agrees = false
			continue
		}
		p.Doubts++
		p.Vouched += out - int(j.Printed)
		p.inDoubt += int(lastDoubt(j) - j.Printed)
		p.doubt(j)
		printed := uint32(out)
		if err := c.Call(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/resolve", j.ID), api.Resolve{Printed: &printed, Doubt: j.InDoubt.ID}, nil); err != nil {
			c.T.Fatal(err)
		}
	}
	return agrees
}

// doubt takes down which pages a job has in doubt.
func (p *Press) doubt(j *api.Job) {
	d := slices.Index(p.Jobs, j.ID)
	from, to := int(j.Printed)+1, int(lastDoubt(j))
	if j.Units == 1 { // a document: any page of it
		from, to = 1, p.Documents[d].Pages
	}
	for n := from; n <= to; n++ {
		p.doubted = append(p.doubted, paper.Unit{Document: d, Page: n})
	}
}

// lastDoubt is the last unit of one copy that is in doubt.
func lastDoubt(j *api.Job) uint32 {
	if j.InDoubt.Last != 0 {
		return j.InDoubt.Last
	}
	return j.InDoubt.To
}

// doubtful says where a job that is held says something of its pages that the paper does not.
func doubtful(j *api.Job, places [][]int) error {
	if j.Reason != "in-doubt" || j.InDoubt == nil {
		return fmt.Errorf("it is held for %q, and nothing is in doubt", j.Reason)
	}
	if j.InDoubt.From != j.Printed%j.Units+1 {
		return fmt.Errorf("%d are printed, and in doubt is what follows page %d", j.Printed, j.InDoubt.From)
	}
	for i, at := range places {
		inDoubt := j.Units == 1 || i >= int(j.Printed) && i < int(lastDoubt(j))
		switch {
		case inDoubt:
		case i < int(j.Printed) && len(at) != 1:
			return fmt.Errorf("page %d is called printed, and is out %d times", i+1, len(at))
		case i >= int(j.Printed) && len(at) != 0:
			return fmt.Errorf("page %d is out, in doubt are only those to %d", i+1, lastDoubt(j))
		}
	}
	return nil
}

// Verdict compares all paper with all documents. Sheets that the printer tore by itself, for want of power, are not looked at.
func (p *Press) Verdict(pages []emulator.Page) (t paper.Tally, wrong []string) {
	pages = slices.DeleteFunc(pages, func(s emulator.Page) bool { return s.Torn })
	t = paper.Count(pages, p.Documents...)
	if t.Lost > 0 || t.Doubled > p.inDoubt || t.Mixed > 0 {
		wrong = append(wrong, fmt.Sprintf("%s: %v; %d jobs with %d units were in doubt", p.Name, t, p.Doubts, p.inDoubt))
	}
	for _, at := range paper.Unexplained(pages, p.Documents, p.doubted) {
		wrong = append(wrong, fmt.Sprintf("%s: sheet %d is torn, and was not in doubt: %.40q", p.Name, at+1, pages[at].Data))
	}
	return t, wrong
}

package printer

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/render/rendertest"
	"printq/queue"
	"printq/queue/queuepb"
)

// submitNew submits a document as the members of a cluster with that edition do. Options are written as in "a=1 b=2".
func (l *fakeLog) submitNew(edition uint32, format string, data []byte, units, copies int, options string) {
	m := &queuepb.Submit{Printer: "p", Format: format, Units: uint32(units), Copies: uint32(copies), Intake: &queuepb.Intake{Edition: edition}}
	if units > 1 {
		m.Pages = m.Units
	}
	for _, o := range strings.Fields(options) {
		name, value, _ := strings.Cut(o, "=")
		m.Options = append(m.Options, &queuepb.Option{Name: name, Value: value})
	}
	slices.SortFunc(m.Options, func(a, b *queuepb.Option) int { return strings.Compare(a.Name, b.Name) })
	l.submitDocument(m, string(data))
}

// warningCodes returns those of the only job.
func (l *fakeLog) warningCodes() string { return l.warningCodesOf(1) }

func (l *fakeLog) warningCodesOf(job uint64) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	j, _ := l.state.Job(job, l.records)
	var codes []string
	for _, w := range j.GetWarnings() {
		codes = append(codes, w.Code)
	}
	return strings.Join(codes, " ")
}

// stapler describes a printer that staples, like saying.
func stapler(attributes string) func(goipp.Attributes) goipp.Attributes {
	says := saying("finishings-supported=3,4,60 " + attributes)
	return func(own goipp.Attributes) goipp.Attributes {
		all := says(own)
		if values(all, "job-pages-per-set-supported") == "true" {
			all = replaced(all, goipp.Attributes{goipp.MakeAttr("job-pages-per-set-supported", goipp.TagBoolean, goipp.Boolean(true))})
		}
		return all
	}
}

// jobs returns the number of pages in each of the printer's jobs, with the given attributes.
func (x *ippRig) jobs(attributes ...string) string {
	var jobs []string
	pages := x.emulated.Pages()
	for len(pages) > 0 {
		n := 0
		for n < len(pages) && pages[n].Job == pages[0].Job {
			n++
		}
		job := fmt.Sprint(n)
		for _, name := range attributes {
			if v := values(x.emulated.Ticket(pages[0]), name); v != "" {
				job += " " + name + "=" + v
			}
		}
		jobs, pages = append(jobs, job), pages[n:]
	}
	return strings.Join(jobs, ", ")
}

func TestSets(t *testing.T) {
	t.Parallel()
	const (
		pdf, pwg, photo = document.PDF, document.PWG, document.JPEG
		staple, duplex  = "finishings=4", " sides=two-sided-long-edge"
		banners         = "job-sheets-supported=none,standard"
		perSet          = "job-pages-per-set-supported=true"
		twice, twoSets  = "1 2 3 1 2 3", "3 finishings=4, 3 finishings=4"
	)
	r := rendertest.Borrow(t)
	for name, c := range map[string]struct {
		takes, format, says, options string // format: of the job; default: PDF
		edition                      uint32 // default: the newest
		paper, jobs, blind           string // blind: the jobs of a printer without Create-Job, if they differ
	}{
		"printer's copies":   {takes: pdf, options: staple, paper: twice, jobs: "6 copies=2 finishings=4", blind: twoSets},
		"no copies":          {takes: pdf, says: "copies-supported=1", options: staple, paper: twice, jobs: twoSets},
		"selected pages":     {takes: pdf, says: "copies-supported=1", options: staple + " page-ranges=2-3", paper: "2 3 2 3", jobs: "2 finishings=4, 2 finishings=4"},
		"raster":             {takes: pwg, options: staple, paper: twice, jobs: twoSets},
		"Apple raster":       {takes: document.URF, options: staple + duplex, paper: "1/2 3 1/2 3", jobs: "4 finishings=4, 4 finishings=4"},
		"a client's raster":  {takes: pwg, format: pwg, says: perSet, options: staple, paper: twice, jobs: twoSets},
		"number-up":          {takes: pdf + " " + pwg, options: staple + " number-up=2", paper: "1+2 3+- 1+2 3+-", jobs: "2 finishings=4, 2 finishings=4"},
		"staples by default": {takes: pwg, says: "finishings-default=4", paper: twice, jobs: "3, 3"},
		"pages per set":      {takes: pwg, says: perSet, options: staple, paper: twice, jobs: "6 finishings=4 job-pages-per-set=3", blind: twoSets},
		"pages per two-sided set": {
			takes: pwg, says: perSet, options: staple + duplex, paper: "1/2 3 1/2 3",
			jobs: "8 finishings=4 job-pages-per-set=4", blind: "4 finishings=4, 4 finishings=4",
		},
		"pages per set as a range": {takes: pwg, says: "job-pages-per-set-supported=99", options: staple, paper: twice, jobs: twoSets},
		"one banner": {
			takes: pwg, says: banners, options: staple + " job-sheets=standard", paper: twice,
			jobs: "3 finishings=4 job-sheets=standard, 3 finishings=4 job-sheets=none",
		},
		"one banner for single sheets": {
			takes: pdf, options: "job-sheets=standard page-ranges=1", says: banners + " copies-supported=1", paper: "1 1",
			jobs: "2 job-sheets=standard", blind: "1 job-sheets=standard, 1 job-sheets=none",
		},
		"copies that cannot be joined": {takes: photo, format: photo, says: "copies-supported=1", jobs: "1, 1"},
		"no staples":                   {takes: pwg, says: perSet, paper: twice, jobs: "6"},
		"a cut after each page":        {takes: pwg, options: "finishings=60", paper: twice, jobs: "6 finishings=60"},
		"an older edition":             {takes: pwg, edition: 1, options: staple, paper: twice, jobs: "6 finishings=4"},
	} {
		for class, blind := range map[string]bool{"whole-job": false, "blind": true} {
			t.Run(name+"/"+class, func(t *testing.T) {
				t.Parallel()
				x := newIPPRig(t, r, emulator.IPPOptions{Formats: strings.Fields(c.takes), Describe: stapler(c.says), NoCreateJob: blind})
				format, units, want := cmp.Or(c.format, pdf), 1, c.jobs
				if format == pwg {
					units = 3
				}
				if blind {
					want = cmp.Or(c.blind, want)
				}
				x.submitNew(cmp.Or(c.edition, setsEdition), format, threePagesAs(t, r, format), units, 2, c.options)
				if format == photo {
					x.awaitUnits(1, 2)
					await(t, func() string { return fmt.Sprint(x.emulated.Idle()) }, "true")
				} else {
					expect(t, x.result(1+strings.Count(c.options, "number-up=2")), c.paper)
				}
				expect(t, x.jobs("copies", "finishings", "job-pages-per-set", "job-sheets"), want)
				expect(t, x.warningCodes(), "")
			})
		}
	}
}

// Joined copies of a text would share a sheet, because printq does not know where its pages end.
func TestTwoSidedCopiesOfText(t *testing.T) {
	t.Parallel()
	x := newIPPRig(t, nil, emulator.IPPOptions{Formats: []string{document.Text}, Describe: saying("copies-supported=1")})
	x.submitNew(setsEdition, document.Text, []byte("a\fb\fc\f"), 3, 2, "sides=two-sided-long-edge")
	x.awaitUnits(1, 6)
	await(t, func() string { return x.jobs("sides") }, "3 sides=two-sided-long-edge, 3 sides=two-sided-long-edge")
}

// A person reprints a job from the middle of its first copy.
func TestInterruptedSet(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	for blind, want := range map[bool]string{false: "2, 6 copies=2", true: "2, 3, 3"} {
		var ready atomic.Bool
		x := newIPPRig(t, r, emulator.IPPOptions{Formats: []string{document.PDF}, NoCreateJob: blind, Describe: func(own goipp.Attributes) goipp.Attributes {
			return replaced(stapler("")(own), goipp.Attributes{goipp.MakeAttr("printer-is-accepting-jobs", goipp.TagBoolean, goipp.Boolean(ready.Load()))})
		}})
		x.submitNew(setsEdition, document.PDF, threePages(), 1, 3, "finishings=4")
		await(t, func() string {
			x.mu.Lock()
			defer x.mu.Unlock()
			j, _ := x.state.Job(1, x.records)
			return fmt.Sprint(j.GetPlanned())
		}, "true")
		x.fact(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 1}}})
		x.mu.Lock()
		x.documents[2] = x.documents[1]
		x.mu.Unlock()
		x.fact(&queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: 1, From: 2}}})
		ready.Store(true)
		expect(t, x.resultOf(2, 1), "2 3 1 2 3 1 2 3")
		expect(t, x.jobs("copies"), want)
		expect(t, x.warningCodesOf(2), warningSplit)
	}
}

// The log says where the printer's job ends. A leader that would have let the printer make the copies must not take one for all.
func TestSetsAcrossLeaders(t *testing.T) {
	t.Parallel()
	var makesCopies atomic.Bool
	x := newIPPRig(t, rendertest.Borrow(t), emulator.IPPOptions{Formats: []string{document.PDF}, Describe: func(own goipp.Attributes) goipp.Attributes {
		if makesCopies.Load() {
			return stapler("")(own)
		}
		return stapler("copies-supported=1 printer-state=3 printer-state-reasons=none")(own) // it takes the job without paper
	}})
	x.emulated.PaperOut()
	x.submitNew(setsEdition, document.PDF, threePages(), 1, 3, "finishings=4")
	await(t, func() string {
		x.mu.Lock()
		defer x.mu.Unlock()
		w := x.state.Drive(1).Work
		return fmt.Sprint(w != nil && w.Sent == 3)
	}, "true")
	makesCopies.Store(true)
	x.lead()
	x.emulated.PaperIn()
	expect(t, x.result(1), "1 2 3 1 2 3 1 2 3")
	expect(t, x.jobs("copies"), "3, 6 copies=2")
}

func TestOneBannerForSeveralDocuments(t *testing.T) {
	t.Parallel()
	x := newIPPRig(t, nil, emulator.IPPOptions{Formats: []string{document.Text}, Describe: saying("job-sheets-supported=none,standard")})
	x.fact(&queuepb.Command{Body: &queuepb.Command_CreateJob{CreateJob: &queuepb.CreateJob{
		Printer: "p", Options: []*queuepb.Option{{Name: "job-sheets", Value: "standard"}},
	}}})
	x.attach("a\f", false)
	x.attach("b\f", true)
	x.awaitUnits(2, 1)
	expect(t, x.jobs("job-sheets"), "1 job-sheets=standard, 1 job-sheets=none")
}

// attach gives job 1 a text of one page.
func (l *fakeLog) attach(text string, last bool) {
	sum := sha256.Sum256([]byte{0})
	l.mu.Lock()
	id := uint64(len(l.documents) + 1)
	l.documents[id] = text
	l.mu.Unlock()
	l.fact(&queuepb.Command{Payload: 1, Body: &queuepb.Command_AttachDocument{AttachDocument: &queuepb.AttachDocument{
		Job: 1, Number: uint32(id), Bytes: 1, Sha256: sum[:], Format: document.Text, Pages: 1, Units: 1, Last: last,
	}}})
}

func TestHeldOptionIsNotCalledIgnored(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	for option, reason := range map[string]string{"sides=two-sided-long-edge": "sides", "number-up=2": "number-up"} {
		x := newIPPRig(t, r, emulator.IPPOptions{Formats: []string{document.PDF}, Describe: saying("sides-supported=one-sided")})
		x.submitNew(setsEdition, document.PDF, threePages(), 1, 1, option+" print-darkness=30")
		x.awaitJob(1, "held "+reason+"-unsupported 0")
		expect(t, x.warningCodes(), "option-unsupported") // the darkness
	}
	d := &plainDevice{state: device.State{Class: queue.Blind, Formats: []string{document.PDF}}}
	l := printAs(t, "file:/p", d, Options{Renderer: r, Dir: t.TempDir()})
	l.submitNew(setsEdition, document.PDF, threePages(), 1, 1, "imposition-template=booklet")
	l.awaitJob(1, "held booklet-unsupported 0")
	expect(t, l.warningCodes(), "")
}

package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/printer/render/rendertest"
)

// TestUsageEqualsPaper prints copies, two-sided pages, labels and reprints, through doubts and failovers. The report must equal
// what the printers have put out, on every member and after a restore.
func TestUsageEqualsPaper(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 5*time.Minute)
	c := harness.StartCluster(ctx, t)
	counted, countedJet := press.JetDirect(t, "counted", "", emulator.Options{}, true)
	blind, blindJet := press.JetDirect(t, "blind", "?pjl=off", emulator.Options{PJL: emulator.PJLSkipped}, false)
	labels := press.Label(t, 0)
	duplex := press.IPP(t, "duplex", emulator.IPPOptions{Pages: pdfPages}, false)
	simplex := press.IPP(t, "simplex", emulator.IPPOptions{Pages: pdfPages, Describe: withoutDuplexer}, false)
	all := []*press.Press{counted, blind, labels, duplex, simplex}
	for _, p := range all {
		p.Make(ctx, c)
	}
	m := &month{ctx: ctx, Cluster: c}

	five := rendertest.PDF(slices.Repeat([]string{"9 9 50 20 re f"}, 5)...)
	report := m.print("duplex", five, "sides=two-sided-long-edge&copies=3&job-account-id=finance")
	m.print("duplex", five, "page-ranges=2-4&copies=2")
	m.print("simplex", five, "sides=two-sided-long-edge")
	tags := m.print("labels", []byte("^XA^FDa^FS^PQ50^XZ"), "copies=2")
	m.print("labels", []byte("^XA^FDa^FS^PQ3^XZ^XA^FDb^FS^PQ4^XZ"), "")
	m.print("blind", []byte("one\ftwo\f"), "copies=2")
	m.print("blind", slices.Repeat(append(slices.Repeat([]byte("line\n"), 55), '\f'), 2), "")
	m.reprint(report)
	m.reprint(tags)

	// The leader dies in the middle of a job at two printers.
	leader := c.Leader(ctx)
	reached, killed := make(chan struct{}, 2), make(chan struct{})
	for _, jet := range []*emulator.JetDirect{countedJet, blindJet} {
		jet.AfterPages(2, func() {
			reached <- struct{}{}
			select {
			case <-killed:
			case <-ctx.Done():
			}
		})
	}
	counted.Submit(ctx, c, 6)
	blind.Submit(ctx, c, 6)
	harness.Until(ctx, t, "both printers are in their jobs", func() bool { return len(reached) == 2 })
	c.Kill(leader)
	close(killed)
	c.Start(leader)
	c.Ready(ctx, c.Members...)
	counted.Finish(ctx, c)
	blind.Finish(ctx, c)

	// The power fails during a page, and a person answers the doubt.
	off := make(chan struct{}, 1)
	countedJet.DuringPage(3, func() { countedJet.PowerOff(); off <- struct{}{} })
	counted.Submit(ctx, c, 5)
	harness.Until(ctx, t, "the power has failed", func() bool { return len(off) == 1 })
	if err := countedJet.PowerOn(); err != nil {
		t.Fatal(err)
	}
	counted.Finish(ctx, c)

	want := map[string]api.UsageAmounts{}
	for _, p := range all {
		harness.Until(ctx, t, p.Name+" is at rest", p.Rests)
		paper := paperOf(p, p == labels)
		if paper.Sent = uint64(p.Vouched); p == blind || p == labels {
			paper.Sent = paper.Sides + paper.Labels
		}
		want[p.Name] = paper
	}
	if d := want["duplex"]; d.Sides != 36 || d.Sheets != 24 || want["simplex"].Sheets != 5 || want["labels"].Labels != 207 || counted.Doubts == 0 {
		t.Fatalf("the printers have put out %+v, with %d doubts", want, counted.Doubts)
	}
	total := api.UsageAmounts{Jobs: m.jobs + uint64(len(counted.Jobs)+len(blind.Jobs)), Reprints: 2, Doubts: uint64(counted.Doubts + blind.Doubts)}
	for _, member := range c.Members {
		m.compare(member, want, total)
	}
	restore(ctx, c, backUp(ctx, c))
	m.compare(c.Members[0], want, total)
}

// A month prints jobs one after the other.
type month struct {
	*harness.Cluster
	ctx  context.Context
	jobs uint64
}

func (m *month) print(printer string, document []byte, options string) uint64 {
	m.T.Helper()
	query, _ := url.ParseQuery(options)
	return m.complete(&harness.Request{Path: harness.JobsPath(printer), Query: query, Body: harness.InMemory(document)})
}

func (m *month) reprint(job uint64) {
	m.T.Helper()
	m.complete(&harness.Request{Path: fmt.Sprintf("/v1/jobs/%d/reprint", job)})
}

// complete makes a job, and waits until it has ended.
func (m *month) complete(r *harness.Request) uint64 {
	m.T.Helper()
	m.jobs++
	r.Method, r.Key = http.MethodPost, fmt.Sprint("month-", m.jobs)
	if _, _, err := m.Do(m.ctx, r); err != nil {
		m.T.Fatal(err)
	}
	if _, err := m.WaitJob(m.ctx, m.jobs, harness.Ended); err != nil { // the cluster has no other jobs yet
		m.T.Fatal(err)
	}
	return m.jobs
}

// compare compares a member's reports with the paper of each printer, and with the jobs, reprints and doubts of all.
func (m *month) compare(member *harness.Member, paper map[string]api.UsageAmounts, total api.UsageAmounts) {
	m.T.Helper()
	var all, finance api.Usage
	for query, u := range map[string]*api.Usage{"by=printer": &all, "account=finance": &finance} {
		values, _ := url.ParseQuery("since=2d&" + query)
		_, body, err := member.Client.Do(m.ctx, &harness.Request{Method: http.MethodGet, Path: "/v1/usage", Query: values})
		if err = errors.Join(err, json.Unmarshal(body, u)); err != nil {
			m.T.Fatal(err)
		}
	}
	for _, row := range all.Rows {
		got := api.UsageAmounts{Sides: row.Sides, Labels: row.Labels, Sheets: row.Sheets, Sent: row.Sent, Unknown: row.Unknown}
		if got != paper[row.Key] || row.Confirmed+row.Sent != row.Sides+row.Labels {
			m.T.Errorf("%s reports %+v for %s, which has put out %+v", member.Addr, row.UsageAmounts, row.Key, paper[row.Key])
		}
	}
	if got := (api.UsageAmounts{Jobs: all.Total.Jobs, Reprints: all.Total.Reprints, Doubts: all.Total.Doubts}); got != total || len(all.Rows) != len(paper) {
		m.T.Errorf("%s reports %+v in %d rows, want %+v", member.Addr, got, len(all.Rows), total)
	}
	if want := (api.UsageAmounts{Jobs: 2, Reprints: 1, Sides: 30, Sheets: 18, Confirmed: 30}); finance.Total != want {
		m.T.Errorf("%s charges finance %+v, want %+v", member.Addr, finance.Total, want)
	}
}

// paperOf returns the whole pages that a printer has put out.
func paperOf(p *press.Press, labels bool) api.UsageAmounts {
	pages, sheets := slices.DeleteFunc(p.Pages(), func(page emulator.Page) bool { return page.Torn }), map[int]bool{}
	if labels {
		return api.UsageAmounts{Labels: uint64(len(pages))}
	}
	for _, page := range pages {
		sheets[page.Sheet] = true
	}
	return api.UsageAmounts{Sides: uint64(len(pages)), Sheets: uint64(len(sheets))}
}

var pageObject = regexp.MustCompile(`/Type\s*/Page\b`)

// pdfPages finds the pages of a PDF whose objects are not compressed.
func pdfPages(document []byte) [][]byte { return pageObject.FindAll(document, -1) }

func withoutDuplexer(attrs goipp.Attributes) goipp.Attributes {
	for i, a := range attrs {
		if a.Name == "sides-supported" {
			attrs[i] = goipp.MakeAttribute(a.Name, goipp.TagKeyword, goipp.String("one-sided"))
		}
	}
	return attrs
}

package campaign

import (
	"slices"
	"testing"

	"printq/integration/internal/harness"
)

// promisedPaper returns the promises and the correct paper of one printer: job 1 of 3 pages; job 2 of 2 pages, which
// was held after the first one and started again; job 3 of 2 pages, canceled after the first one. The sheets, from 0,
// are 1.1 1.2 1.3 2.1 3.1 2.1 2.2.
func promisedPaper() (papers map[string][]harness.AttemptSheet, promises []*promise, states map[uint64]string) {
	var docs []*harness.Document
	for i, pages := range []int{3, 2, 2} {
		d := harness.TextOf("a", "desk", pages, 1)
		d.Job = uint64(i + 1)
		docs = append(docs, d)
		promises = append(promises, promised(d))
	}
	promises[1].restarts = 1
	promises[2].states = []string{"canceled", "completed"}
	page := func(job, page int, attempt uint64) harness.AttemptSheet {
		return harness.AttemptSheet{Sheet: harness.Sheet{Job: uint64(job), Copy: 1, Page: page, Data: docs[job-1].Pages[page-1]}, Attempt: attempt}
	}
	papers = map[string][]harness.AttemptSheet{"a": {page(1, 1, 10), page(1, 2, 10), page(1, 3, 10), page(2, 1, 20), page(3, 1, 30), page(2, 1, 40), page(2, 2, 40)}}
	return papers, promises, map[uint64]string{1: "completed", 2: "completed", 3: "canceled"}
}

// TestCheckPromises checks that checkPromises finds every kind of violation.
func TestCheckPromises(t *testing.T) {
	type stage struct {
		paper    []harness.AttemptSheet
		promises []*promise
		states   map[uint64]string
	}
	for _, c := range []struct {
		name  string
		spoil func(s *stage)
		want  [6]int // lost, doubled, mixed, altered, broken, strange
	}{
		{"nothing", func(*stage) {}, [6]int{}},
		{"a page is lost", func(s *stage) { s.paper = slices.Delete(s.paper, 1, 2) }, [6]int{0: 1}},
		{"a last page is lost", func(s *stage) { s.paper = s.paper[:6] }, [6]int{0: 1}},
		{"a job is lost", func(s *stage) { s.paper = s.paper[3:] }, [6]int{0: 1}},
		{"a page comes twice", func(s *stage) { s.paper = slices.Insert(s.paper, 1, s.paper[1]) }, [6]int{1: 1}},
		{"a job comes twice", func(s *stage) {
			s.paper = append(s.paper, asAttempt(s.paper[:3], 50)...)
		}, [6]int{1: 1}},
		{"a job begins anew unasked", func(s *stage) { s.promises[1].restarts = 0 }, [6]int{1: 1}},
		{"pages follow a job that was all out", func(s *stage) {
			s.promises[0].restarts = 1
			s.paper = append(s.paper, asAttempt(s.paper[:1], 50)...)
		}, [6]int{1: 1}},
		{"two attempts mix", func(s *stage) { s.paper[4], s.paper[5] = s.paper[5], s.paper[4] }, [6]int{2: 1}},
		{"another's page comes between", func(s *stage) { s.paper[2], s.paper[3] = s.paper[3], s.paper[2] }, [6]int{2: 1}},
		{"other bytes", func(s *stage) { s.paper[0].Data = s.paper[1].Data }, [6]int{3: 1}},
		{"a page that does not exist", func(s *stage) { s.paper[6].Page = 3 }, [6]int{0: 1, 3: 1}},
		{"nobody's page", func(s *stage) { s.paper[4].Job = 9 }, [6]int{5: 1}},
		{"another printer's", func(s *stage) { s.promises[0].printers = []string{"b"} }, [6]int{5: 1}},
		{"canceled and not asked to", func(s *stage) { s.states[1] = "canceled" }, [6]int{4: 1}},
		{"canceled and all out", func(s *stage) { s.states[1], s.promises[0].states = "canceled", []string{"canceled"} }, [6]int{4: 1}},
		{"not ended", func(s *stage) { delete(s.states, 2) }, [6]int{4: 1}},
		{"two became one", func(s *stage) { s.promises = append(s.promises, s.promises[0]) }, [6]int{5: 1}},
	} {
		t.Run(c.name, func(t *testing.T) {
			papers, promises, states := promisedPaper()
			s := &stage{papers["a"], promises, states}
			c.spoil(s)
			v := checkPromises(map[string][]harness.AttemptSheet{"a": s.paper}, s.promises, s.states)
			got := [6]int{len(v.lost), len(v.doubled), len(v.mixed), len(v.altered), len(v.broken), len(v.strange)}
			if got != c.want {
				t.Errorf("%v, want %v: %q", got, c.want, v.violations())
			}
		})
	}
}

// asAttempt returns the pages as if another attempt had printed them.
func asAttempt(paper []harness.AttemptSheet, attempt uint64) []harness.AttemptSheet {
	paper = slices.Clone(paper)
	for i := range paper {
		paper[i].Attempt = attempt
	}
	return paper
}

package harness

import (
	"fmt"
	"slices"
	"testing"
)

// printedPaper returns the documents and the correct paper of two printers: job 1 of 3 pages, job 2 of 2 pages in 2 copies,
// job 3 of one page at another printer, job 4 of one page.
func printedPaper() (papers map[string][]Sheet, documents []*Document) {
	papers = map[string][]Sheet{}
	for i, d := range []*Document{TextOf("a", "one", 3, 1), TextOf("a", "two", 2, 2), TextOf("b", "three", 1, 1), TextOf("a", "four", 1, 1)} {
		d.Job = uint64(i + 1)
		documents = append(documents, d)
		for n := range d.Copies {
			for page, data := range d.Pages {
				papers[d.Printer] = append(papers[d.Printer], Sheet{d.Job, n + 1, page + 1, data})
			}
		}
	}
	return papers, documents
}

func swap(paper []Sheet, i, j int) { paper[i], paper[j] = paper[j], paper[i] }

// TestCheck checks that check finds every kind of violation. The sheets of printer a, from 0, are 1.1 1.2 1.3 2.1 2.2
// 2.1' 2.2' 4.1.
func TestCheck(t *testing.T) {
	for _, c := range []struct {
		name  string
		spoil func(papers map[string][]Sheet, documents *[]*Document)
		want  Report
	}{
		{"nothing", func(map[string][]Sheet, *[]*Document) {}, Report{printed: 4}},
		{"no paper at all", func(p map[string][]Sheet, _ *[]*Document) { clear(p) }, Report{lost: make([]string, 9)}},
		{"a page is lost", func(p map[string][]Sheet, _ *[]*Document) { p["a"] = slices.Delete(p["a"], 1, 2) }, Report{printed: 3, lost: make([]string, 1)}},
		{"a last page is lost", func(p map[string][]Sheet, _ *[]*Document) { p["a"] = p["a"][:7] }, Report{printed: 3, lost: make([]string, 1)}},
		{"a whole job is lost", func(p map[string][]Sheet, _ *[]*Document) { delete(p, "b") }, Report{printed: 3, lost: make([]string, 1)}},
		{"a copy is lost", func(p map[string][]Sheet, _ *[]*Document) { p["a"] = slices.Delete(p["a"], 5, 7) }, Report{printed: 3, lost: make([]string, 2)}},
		{"a page comes twice", func(p map[string][]Sheet, _ *[]*Document) { p["a"] = slices.Insert(p["a"], 1, p["a"][1]) }, Report{printed: 3, doubled: make([]string, 1)}},
		{"a job comes twice", func(p map[string][]Sheet, _ *[]*Document) { p["b"] = append(p["b"], p["b"]...) }, Report{printed: 3, doubled: make([]string, 1)}},
		{"a job begins anew", func(p map[string][]Sheet, _ *[]*Document) {
			p["a"] = slices.Insert(p["a"], 2, p["a"][:2]...)
		}, Report{printed: 3, doubled: make([]string, 2)}},
		{"a page of the next job comes among them", func(p map[string][]Sheet, _ *[]*Document) { swap(p["a"], 2, 3) }, Report{printed: 4, mixed: make([]string, 1)}},
		{"a later job's page comes in the middle", func(p map[string][]Sheet, _ *[]*Document) {
			p["a"] = slices.Insert(p["a"][:7], 4, p["a"][7])
		}, Report{printed: 4, mixed: make([]string, 1)}},
		{"pages change places", func(p map[string][]Sheet, _ *[]*Document) { swap(p["a"], 0, 1) }, Report{printed: 3, reordered: make([]string, 1)}},
		{"copies are not collated", func(p map[string][]Sheet, _ *[]*Document) { swap(p["a"], 4, 5) }, Report{printed: 3, reordered: make([]string, 1)}},
		{"jobs change places", func(p map[string][]Sheet, _ *[]*Document) {
			p["a"] = slices.Concat(p["a"][3:7], p["a"][:3], p["a"][7:])
		}, Report{printed: 4, overtaken: make([]string, 1)}},
		{"a page has other bytes", func(p map[string][]Sheet, _ *[]*Document) { p["a"][1].Data = p["a"][2].Data }, Report{printed: 3, altered: make([]string, 1)}},
		{"a page is cut short", func(p map[string][]Sheet, d *[]*Document) {
			p["b"][0].Data = Noise("", 3, 1)
		}, Report{printed: 3, altered: make([]string, 1)}},
		{"a page that does not exist", func(p map[string][]Sheet, _ *[]*Document) { p["b"][0].Page = 2 }, Report{printed: 3, altered: make([]string, 1), lost: make([]string, 1)}},
		{"a job that nobody knows", func(p map[string][]Sheet, _ *[]*Document) { p["b"] = append(p["b"], Sheet{9, 1, 1, p["b"][0].Data}) }, Report{printed: 4, strange: make([]string, 1)}},
		{"a job at another printer", func(p map[string][]Sheet, _ *[]*Document) {
			p["c"] = p["b"]
			delete(p, "b")
		}, Report{printed: 3, strange: make([]string, 1), lost: make([]string, 1)}},
		{"two documents are one job", func(p map[string][]Sheet, d *[]*Document) {
			(*d)[3].Job = 1
			p["a"] = p["a"][:7]
		}, Report{printed: 2, strange: make([]string, 1), altered: make([]string, 3)}},
	} {
		t.Run(c.name, func(t *testing.T) {
			papers, documents := printedPaper()
			c.spoil(papers, &documents)
			got := Check(papers, documents)
			c.want.acknowledged = 4
			if got.String() != c.want.String() {
				t.Errorf("found %v\nwant  %v\n%q", got, &c.want, got.Violations())
			}
		})
	}
}

func TestDiffer(t *testing.T) {
	text := func(s string) Body { return InMemory([]byte(s)) }
	big := func(seed uint64) Body { return Noise("head", 200<<10, seed) }
	for i, c := range []struct {
		a, b Body
		same bool
	}{
		{text("abc"), text("abc"), true},
		{text(""), text(""), true},
		{text("abc"), text("abd"), false},
		{text("abc"), text("ab"), false},
		{text(""), text("a"), false},
		{big(1), big(1), true},
		{big(1), big(2), false},
		{big(1), Noise("head", 200<<10+1, 1), false},
	} {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			for _, err := range []error{CompareBodies(c.a, c.b), CompareBodies(c.b, c.a)} {
				if (err == nil) != c.same {
					t.Errorf("same is %v, and differ says %v", c.same, err)
				}
			}
		})
	}
}

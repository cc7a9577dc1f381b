package walk

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// An output is all that one printer has put out.
type output struct {
	uri     string
	sheets  []sheet
	repairs []repair
	// spools says that the printer queues whole jobs. One that a deposed leader sends late may come out after later ones.
	spools bool
}

// A sheet is a whole piece. Its document is nil if it is no page that was sent.
type sheet struct {
	*document
	piece
	// attempt is known if the printer spools: it is in the name of the printer's job.
	attempt uint64
}

// A repair is the moment at which a printer was refilled or switched on.
type repair struct {
	// All members knew the log up to the line seq, and the printer had put out so many sheets.
	seq    uint64
	sheets int
	// The printer had at most so many pages in its buffer: of a document, and further ones of any.
	buffered map[*document]int
	spare    int
}

// check compares the paper with the history, and with the documents.
func check(h *history, outputs []output) []fault {
	faults := slices.Clone(h.faults)
	jobs := map[*document]*job{}
	ids := slices.Sorted(maps.Keys(h.jobs))
	for _, id := range ids {
		j := h.jobs[id]
		if other := jobs[j.document]; other != nil && j.document != nil {
			faults = append(faults, fault{id, "doubled", fmt.Sprintf("job %d has the same document", other.id)})
		}
		jobs[j.document] = j
	}
	for _, o := range outputs {
		places := map[*document][]int{}
		for i, s := range o.sheets {
			places[s.document] = append(places[s.document], i)
			if s.document == nil || jobs[s.document] == nil {
				faults = append(faults, fault{0, "strange", fmt.Sprintf("sheet %d of %s is no page of a job", i+1, o.uri)})
			}
		}
		for _, id := range ids {
			if j := h.jobs[id]; j.document != nil {
				p := pile{output: o, job: j, jobs: jobs, tries: h.at(j, o.uri), places: places[j.document]}
				faults = append(faults, p.check()...)
			}
		}
	}
	for _, id := range ids {
		if j := h.jobs[id]; j.document != nil {
			var out []piece
			for _, o := range outputs {
				out = append(out, o.of(j.document)...)
			}
			faults = append(faults, j.promises(out)...)
		}
	}
	return faults
}

// A pile is the sheets of one job at one printer.
//
// A sheet does not say which attempt or copy it is of, and an attempt in doubt may have put out any number of the pieces in
// doubt. So the pile is right if there is some way to deal its sheets out to the attempts that breaks no rule.
type pile struct {
	output
	job    *job
	jobs   map[*document]*job
	tries  []*attempt // of the job at this printer
	places []int      // of its sheets in the output
}

// A rule reports whether an attempt may have put out the sheets at places. before is the attempt of the job's previous
// sheet, which lies at last; nil if there is none.
type rule func(a *attempt, places []int, before *attempt, last int) bool

// check names the first rule without which the sheets could be dealt out.
func (p pile) check() []fault {
	if p.spools {
		slices.SortStableFunc(p.places, func(a, b int) int { return cmp.Compare(p.sheets[a].attempt, p.sheets[b].attempt) })
	}
	var kind, what string
	switch {
	case p.deal(p.tries, p.places, nil, 0, p.timely, p.unmixed):
		return nil
	case p.deal(p.tries, p.places, nil, 0, p.timely):
		kind, what = "mixed", "pages of another job lie inside it, and it does not name that job"
	case p.deal(p.tries, p.places, nil, 0):
		kind, what = "late", "pages were sent after their attempt had ended"
	default:
		kind, what = "undeclared", "the pages are not those that the log has as printed or in doubt"
	}
	return []fault{{p.job.id, kind, fmt.Sprintf("at %s, %s\n%s", p.uri, what, p.describe())}}
}

// deal reports whether the attempts, one after the other, can have put out exactly the sheets at places.
func (p pile) deal(tries []*attempt, places []int, before *attempt, last int, rules ...rule) bool {
	if len(tries) == 0 {
		return len(places) == 0
	}
	a, all := tries[0], p.job.pieces(p.job.units())
	most := max(a.printed, a.doubt) - a.from
	if a.ended == 0 {
		most = len(all) - a.from
	}
	for n := 0; n <= min(most, len(places), len(all)-a.from); n++ {
		if n > 0 && p.sheets[places[n-1]].piece != all[a.from+n-1] {
			break
		}
		broken := func(r rule) bool { return !r(a, places[:n], before, last) }
		switch {
		case n < a.printed-a.from:
		case n == 0 && p.deal(tries[1:], places, before, last, rules...):
			return true
		case n > 0 && !slices.ContainsFunc(rules, broken) && p.deal(tries[1:], places[n:], a, places[n-1], rules...):
			return true
		}
	}
	return false
}

// timely is the rule that after a repair, only those pages of an ended attempt come out that the printer had already.
func (p pile) timely(a *attempt, places []int, _ *attempt, _ int) bool {
	return !slices.ContainsFunc(p.repairs, func(r repair) bool {
		early, _ := slices.BinarySearch(places, r.sheets)
		return a.ended != 0 && a.ended <= r.seq && len(places)-early > r.buffered[p.job.document]+r.spare
	})
}

// unmixed is the rule that nothing lies inside an attempt, and between two attempts only jobs that the job names.
func (p pile) unmixed(a *attempt, places []int, before *attempt, last int) bool {
	if places[len(places)-1]-places[0] != len(places)-1 {
		return false
	}
	if before == nil || before.device != a.device || last > places[0] {
		return true
	}
	var named []uint64
	for _, x := range p.job.attempts[:slices.Index(p.job.attempts, a)+1] {
		if x.number > before.number && x.from == 0 { // the job has begun again
			return true
		}
		named = append(named, x.inside...)
	}
	const longest = 32 // a list of this length may be incomplete
	return len(named) >= longest || !slices.ContainsFunc(p.sheets[last+1:places[0]], func(s sheet) bool {
		other := p.jobs[s.document]
		return other != nil && other != p.job && !slices.Contains(named, other.id) && !p.straggles(other, s)
	})
}

// straggles reports whether a sheet is of an attempt that may have reached a spooling printer at any time.
func (p pile) straggles(j *job, s sheet) bool {
	return p.spools && slices.ContainsFunc(j.attempts, func(a *attempt) bool { return a.number == s.attempt && a.doubt != 0 })
}

// describe lists the attempts, and the paper from the job's first sheet to its last.
func (p pile) describe() string {
	var b strings.Builder
	for _, a := range p.tries {
		fmt.Fprintf(&b, "attempt %d: after piece %d, printed to %d, in doubt to %d, ended at seq %d\n", a.number, a.from, a.printed, a.doubt, a.ended)
	}
	fmt.Fprintf(&b, "paper (%d pages, quantities %v, %d copies):", p.job.Pages, p.job.quantities, p.job.copies)
	if len(p.places) == 0 {
		return b.String()
	}
	for i := slices.Min(p.places); i <= slices.Max(p.places); i++ {
		for _, r := range p.repairs {
			if r.sheets == i {
				fmt.Fprintf(&b, " [repaired at seq %d, %d buffered]", r.seq, r.buffered[p.job.document]+r.spare)
			}
		}
		if j := p.jobs[p.sheets[i].document]; j != nil {
			fmt.Fprintf(&b, " %d/%d", j.id, p.sheets[i].page)
			if j.numbered {
				fmt.Fprintf(&b, "#%d", p.sheets[i].serial)
			}
		}
	}
	return b.String()
}

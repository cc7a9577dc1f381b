package queue

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"printq/queue/queuepb"
)

const uncollated = "separate-documents-uncollated-copies"

// ordered returns a planned job of the newest edition. Options are written as in "page-set=odd number-up=2".
func ordered(pages, copies int, options string) *Job {
	j := &Job{Edition: OrderEdition, Planned: true, Pages: uint32(pages), Copies: uint32(copies)}
	for o := range strings.FieldsSeq(options) {
		name, value, _ := strings.Cut(o, "=")
		j.Options = mergeOptions(j.Options, []*queuepb.Option{{Name: name, Value: value}})
	}
	return j
}

func unitsOf(s Sheets, copies int) (units [][]int) {
	for n := range s.Count() * copies {
		units = append(units, s.On(s.At(n+1)))
	}
	return units
}

func TestOrderOfSheets(t *testing.T) {
	const booklet, duplex, reverse = "imposition-template=booklet ", "sides=two-sided-short-edge ", "page-delivery=reverse-order "
	for _, c := range []struct {
		pages, copies   int
		options, sheets string
	}{
		{5, 1, "page-set=odd", "[[1] [3] [5]]"},
		{4, 1, reverse + "page-set=even", "[[4] [2]]"},
		{5, 1, reverse + "page-set=even", "[[0] [4] [2]]"},
		{1, 1, "page-set=even", "[[0]]"},
		{1, 1, "page-set=even page-ranges=2", "[]"},
		{1, 1, "page-set=even sides=two-sided-long-edge", "[]"},
		{9, 1, "page-set=odd page-ranges=2-5", "[[2] [4]]"},
		{7, 1, "page-set=even number-up=2", "[[3 4] [7]]"},
		{3, 1, reverse + "number-up=2", "[[3] [1 2]]"},
		{3, 1, reverse + duplex, "[[0 3] [2 1]]"},
		{3, 2, duplex + optionCollate + "=" + uncollated, "[[1 2] [1 2] [3] [3]]"},
		{2, 2, "finishings=4 " + optionCollate + "=" + uncollated, "[[1] [2] [1] [2]]"},
		{5, 1, booklet + duplex, "[[0 1 2] [0 3 4 5]]"},
		{8, 1, booklet + "page-set=odd", "[[8 1] [6 3]]"},
	} {
		if got := fmt.Sprint(unitsOf(SheetsOf(ordered(c.pages, c.copies, c.options)), c.copies)); got != c.sheets {
			t.Errorf("%d pages, %s: %s, want %s", c.pages, c.options, got, c.sheets)
		}
	}
}

// A printer's default may reach a job of a cluster whose older members ignore it.
func TestOrderNeedsItsEdition(t *testing.T) {
	j := ordered(3, 2, "imposition-template=booklet page-delivery=reverse-order page-set=odd "+optionCollate+"="+uncollated)
	j.Edition = 1
	if got := fmt.Sprint(unitsOf(SheetsOf(j), 2)); got != "[[1] [2] [3] [1] [2] [3]]" {
		t.Errorf("a job of edition 1 has the units %s", got)
	}
}

// naiveUnits handles lists of pages as a person handles paper. Each unit is a list of sides, and nil is a side that only
// completes its sheet.
func naiveUnits(pages []int, copies int, o map[string]string) (units [][][]int) {
	perSide, _ := strconv.Atoi(cmp.Or(o[optionNumberUp], "1"))
	if o[optionBooklet] != "" {
		rest := slices.Concat(pages, make([]int, (4-len(pages)%4)%4))
		for pages, perSide = nil, 2; len(rest) > 0; rest = rest[2 : len(rest)-2] {
			pages = append(pages, rest[len(rest)-1], rest[0], rest[1], rest[len(rest)-2])
		}
	}
	var sides [][]int
	all := slices.Collect(slices.Chunk(pages, perSide))
	if o[optionPageSet] == "even" && o[optionSides] == "" && len(all)%2 == 1 {
		all = append(all, []int{0})
	}
	for i, side := range all {
		if o[optionPageSet] != []string{"even", "odd"}[i%2] {
			sides = append(sides, slices.Concat(side, make([]int, perSide-len(side))))
		}
	}
	perSheet := 1
	if o[optionSides] != "" && len(sides) > 1 {
		perSheet, sides = 2, append(sides, make([][]int, len(sides)%2)...)
	}
	if o[optionDelivery] != "" {
		slices.Reverse(sides)
	}
	sheets := slices.Collect(slices.Chunk(sides, perSheet))
	if o[optionCollate] == "" {
		return slices.Repeat(sheets, copies)
	}
	for _, sheet := range sheets {
		units = append(units, slices.Repeat([][][]int{sheet}, copies)...)
	}
	return units
}

func TestOrderAgainstNaiveModel(t *testing.T) {
	combinations := []map[string]string{{}}
	for name, values := range map[string][]string{
		optionPageRanges: {"2-4,7-99"}, optionNumberUp: {"2", "3"}, optionSides: {"two-sided-long-edge"}, optionBooklet: {"booklet"},
		optionPageSet: {"odd", "even"}, optionDelivery: {"reverse-order"}, optionCollate: {uncollated},
	} {
		for _, without := range slices.Clone(combinations) {
			for _, value := range values {
				with := maps.Clone(without)
				with[name] = value
				combinations = append(combinations, with)
			}
		}
	}
	for _, options := range combinations {
		var selected []int
		for pages := 1; pages <= 14; pages++ {
			if options[optionPageRanges] == "" || 2 <= pages && pages <= 4 || pages >= 7 {
				selected = append(selected, pages)
			}
			for _, copies := range []int{1, 3} {
				s := (&Work{Edition: OrderEdition, Copies: copies, Options: options}).Plan(pages)
				if wrong := differs(s, copies, naiveUnits(selected, copies, options)); wrong != "" {
					t.Fatalf("%d pages, %d copies, %v: %s", pages, copies, options, wrong)
				}
			}
		}
	}
}

// differs asks for each unit by its number alone, as a driver does that continues a job.
func differs(s Sheets, copies int, want [][][]int) string {
	if s.Count()*copies != len(want) {
		return fmt.Sprintf("%d sheets, want the units %v", s.Count(), want)
	}
	impressions := 0
	for i, unit := range want {
		var pages []int
		for _, side := range unit {
			if side == nil {
				side, impressions = make([]int, s.PerSide), impressions-1
			}
			pages, impressions = append(pages, side...), impressions+1
		}
		sheet := s.At(i + 1)
		got := s.On(sheet)
		switch {
		case len(got) == 0 || !slices.Equal(append(got, make([]int, max(0, len(pages)-len(got)))...), pages):
			return fmt.Sprintf("unit %d has %v, want %v", i+1, got, unit)
		case s.Impressions(i+1) != impressions:
			return fmt.Sprintf("%d impressions after unit %d, want %d", s.Impressions(i+1), i+1, impressions)
		case slices.ContainsFunc(got, func(page int) bool { return page != 0 && s.With(page) != sheet }):
			return fmt.Sprintf("a page of %v is not found on sheet %d", got, sheet)
		}
	}
	return ""
}

func TestUncollatedJob(t *testing.T) {
	w, id := plannedAt(t, clientVersion, func(m *queuepb.Submit) {
		m.Options, m.Intake = []*queuepb.Option{{Name: optionCollate, Value: uncollated}}, &queuepb.Intake{Edition: OrderEdition}
	})
	j := &job{Job: Job{Edition: OrderEdition, Planned: true, Pages: 13, Units: 13, Copies: 2, Options: w.job(id).Options}}
	j.InDoubt = &queuepb.Doubt{Copy: 1, From: 13, To: 13, Last: 14}
	if got, want := ProgressOf(&j.Job).InDoubt(), "sheets 13 to 14 of 26"; got != want {
		t.Errorf("in doubt: %s, want %s", got, want)
	}
	w.done(1, 26, false, "")
	if start := w.job(w.must(reprintJob(id, 13))).Start; start != 24 {
		t.Errorf("a reprint from the last sheet leaves out %d units, want 24", start)
	}
	if _, err := w.ask(reprintJob(id, 14)); err == nil {
		t.Error("a reprint begins after the last sheet")
	}
}

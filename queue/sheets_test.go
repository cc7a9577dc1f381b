package queue

import (
	"fmt"
	"slices"
	"testing"
)

func TestSheets(t *testing.T) {
	for _, c := range []struct {
		pages   int
		options map[string]string
		sheets  string
	}{
		{3, nil, "[[1] [2] [3]]"},
		{3, map[string]string{"sides": "two-sided-long-edge"}, "[[1 2] [3]]"},
		{1, map[string]string{"sides": "two-sided-long-edge"}, "[[1]]"},
		{5, map[string]string{"number-up": "2"}, "[[1 2] [3 4] [5]]"},
		{5, map[string]string{"number-up": "2", "sides": "two-sided-short-edge"}, "[[1 2 3 4] [5]]"},
		{9, map[string]string{"page-ranges": "2-4,7,9-12"}, "[[2] [3] [4] [7] [9]]"},
		{9, map[string]string{"page-ranges": "2-4,7,9-12", "number-up": "2"}, "[[2 3] [4 7] [9]]"},
		{9, map[string]string{"page-ranges": "10-12"}, "[]"},
		{3, map[string]string{"page-ranges": "3,1-2,x,2-"}, "[[3]]"}, // not in order
		{2, map[string]string{"number-up": "99"}, "[[1] [2]]"},
	} {
		s := NewSheets(c.pages, func(name string) string { return c.options[name] })
		all := [][]int{}
		for n := 1; n <= s.Count(); n++ {
			all = append(all, s.On(n))
			for _, page := range s.On(n) {
				if got := s.With(page); got != n {
					t.Errorf("%d pages, %v: page %d is on sheet %d, want %d", c.pages, c.options, page, got, n)
				}
			}
		}
		if got := fmt.Sprint(all); got != c.sheets {
			t.Errorf("%d pages, %v: %s, want %s", c.pages, c.options, got, c.sheets)
		}
		if s.All() != (len(slices.Concat(all...)) == c.pages) {
			t.Errorf("%d pages, %v: all is %v", c.pages, c.options, s.All())
		}
	}
}

func TestFirstPageOfHugeUnit(t *testing.T) {
	s := SheetsOf(&Job{Format: formatZPL, Units: 1, Pages: 1_000_000, Copies: 1})
	var page int
	if allocs := testing.AllocsPerRun(1, func() { page = s.Page(1) }); page != 1 || allocs > 0 {
		t.Errorf("got page %d with %v allocations, want page 1 with none", page, allocs)
	}
}

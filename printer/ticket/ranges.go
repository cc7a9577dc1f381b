package ticket

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"printq/internal/texts"
)

// A Range is the pages from First to Last, numbered from 1.
type Range struct{ First, Last int }

// Ranges are ascending and do not overlap.
type Ranges []Range

// lastPage ends a range that goes to the end of the document, as in CUPS.
const lastPage = math.MaxInt32

// parseRanges parses a value of page-ranges, such as "7,1-3", "5-" or "-2". It returns nil if the value is empty or invalid.
func parseRanges(value string) Ranges {
	var typed, merged Ranges
	for part := range strings.SplitSeq(strings.NewReplacer("–", "-", ";", ",").Replace(value), ",") {
		r, ok := parseRange(strings.TrimSpace(part))
		if !ok {
			return nil
		}
		typed = append(typed, r)
	}
	slices.SortFunc(typed, func(a, b Range) int { return cmp.Compare(a.First, b.First) })
	for _, r := range typed {
		if n := len(merged); n > 0 && r.First <= merged[n-1].Last {
			merged[n-1].Last = max(merged[n-1].Last, r.Last)
		} else {
			merged = append(merged, r)
		}
	}
	return merged
}

func parseRange(part string) (Range, bool) {
	low, high, isRange := strings.Cut(part, "-")
	if !isRange {
		high = low
	}
	first, errFirst := strconv.ParseUint(cmp.Or(strings.TrimSpace(low), "1"), 10, 31)
	last, errLast := strconv.ParseUint(cmp.Or(strings.TrimSpace(high), strconv.Itoa(lastPage)), 10, 64)
	return Range{int(first), int(min(last, lastPage))}, low+high != "" && errFirst == nil && errLast == nil && 1 <= first && first <= last
}

var plainRanges = texts.LazyRegexp(`^[1-9]\d{0,8}(-\d{1,9})?( *, *[1-9]\d{0,8}(-\d{1,9})?)*$`)

// pageRanges keeps a value that the queue reads correctly as it is: idempotency keys of older members cover its spelling.
func pageRanges(typed string) string {
	ranges, parts := parseRanges(typed), strings.Split(typed, ",")
	inOrder := slices.EqualFunc(ranges, parts, func(r Range, part string) bool { return slices.Equal(parseRanges(part), Ranges{r}) })
	if inOrder && plainRanges().MatchString(typed) && len(typed) <= maxValue {
		return typed
	}
	return ranges.String()
}

// String returns the ranges as they are stored.
func (r Ranges) String() string {
	var parts []string
	for _, x := range r {
		if x.First == x.Last {
			parts = append(parts, strconv.Itoa(x.First))
		} else {
			parts = append(parts, fmt.Sprintf("%d-%d", x.First, x.Last))
		}
	}
	return strings.Join(parts, ",")
}

// Has reports whether a page is selected.
func (r Ranges) Has(page int) bool {
	return slices.ContainsFunc(r, func(x Range) bool { return x.First <= page && page <= x.Last })
}

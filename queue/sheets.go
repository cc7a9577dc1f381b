package queue

import (
	"slices"
	"strconv"
	"strings"
)

// The options that say which pages of a document are printed, and how many come on a sheet (RFC 8011 section 5.2).
const (
	optionPageRanges = "page-ranges"
	optionNumberUp   = "number-up"
	optionSides      = "sides"
)

// The options that say in which order pages are printed. Jobs of editions before OrderEdition ignore them.
const (
	optionBooklet  = "imposition-template"
	optionPageSet  = "page-set"
	optionDelivery = "page-delivery"
	optionFinish   = "finishings"
	optionCollate  = "multiple-document-handling"
)

// Sheets maps the pages of a document to sheets of paper. It applies the same steps in the same order as the CUPS filters, except that
// page-ranges comes first:
//
//  1. page-ranges selects pages.
//  2. A booklet pads them to a multiple of four, and shuffles them.
//  3. They are divided into sides.
//  4. page-set selects sides.
//  5. The sides are divided into sheets. Reverse order begins with the back of the last one, even if it is blank.
//  6. Copies repeat all sheets, or each sheet if they are uncollated.
//
// Sheets are numbered in the order in which they print.
type Sheets struct {
	// Pages is the number of pages in the document.
	Pages int
	// PerSide is the number of pages on one side of a sheet. Sides is the number of printed sides of each sheet: 1 or 2.
	PerSide, Sides int
	// Booklet says that the sheets are to be folded, one inside the other.
	Booklet bool

	ranges    []pageRange // the pages that are printed
	odd, even bool        // only the odd, or only the even, sides are printed
	pads      bool        // with even, add a blank side if the total number of sides is odd
	reversed  bool
	repeats   int // how often each sheet prints in a row; 0 if copies are collated
}

// A pageRange is the pages from first to last.
type pageRange struct{ first, last int }

// NewSheets returns the sheets of one copy of a document with the given number of pages. They depend only on the job's options, which
// cannot change once the job has begun. So every leader and every device computes the same sheets.
func NewSheets(pages int, option func(name string) string) Sheets {
	s, twoSided := Selection(pages, option), isTwoSided(option)
	s.PerSide = numberUp(option)
	s.pads = !twoSided
	s.reversed = isReversed(option)
	if s.Booklet = option(optionBooklet) == "booklet"; s.Booklet {
		s.PerSide = 2
	}
	if twoSided && s.printedSides() > 1 {
		s.Sides = 2
	}
	return s
}

// Selection returns the pages that page-ranges and page-set select, with one page on each sheet and in the document's order. It is for
// documents in which each page is a unit.
func Selection(pages int, option func(name string) string) Sheets {
	set := option(optionPageSet)
	return Sheets{Pages: pages, PerSide: 1, Sides: 1, ranges: pageRanges(pages, option(optionPageRanges)), odd: set == "odd", even: set == "even"}
}

func isTwoSided(option func(string) string) bool {
	return strings.HasPrefix(option(optionSides), "two-sided")
}

func isReversed(option func(string) string) bool { return option(optionDelivery) == "reverse-order" }

func numberUp(option func(string) string) int {
	if n, err := strconv.Atoi(option(optionNumberUp)); err == nil && n >= 1 && n <= MaxNumberUp {
		return n
	}
	return 1
}

// pageRanges parses an option such as "1-3,7", and returns the pages that it selects. An empty option selects all pages.
func pageRanges(pages int, option string) (ranges []pageRange) {
	if option == "" {
		return []pageRange{{1, pages}}
	}
	next := 1
	for part := range strings.SplitSeq(option, ",") {
		low, high, isRange := strings.Cut(strings.TrimSpace(part), "-")
		first, err := strconv.Atoi(low)
		last := first
		if isRange && err == nil {
			last, err = strconv.Atoi(high)
		}
		first, last = max(first, next), min(last, pages)
		if err == nil && first <= last {
			ranges = append(ranges, pageRange{first, last})
			next = last + 1
		}
	}
	return ranges
}

// selected returns how many pages are printed.
func (s Sheets) selected() (n int) {
	for _, r := range s.ranges {
		n += r.last - r.first + 1
	}
	return n
}

// places returns the number of page slots to fill: the selected pages, plus the blank pages that pad a booklet.
func (s Sheets) places() int {
	if s.Booklet {
		return (s.selected() + 3) / 4 * 4
	}
	return s.selected()
}

// printedSides returns the number of sides that remain after page-set is applied.
func (s Sheets) printedSides() int {
	switch all := (s.places() + s.PerSide - 1) / s.PerSide; {
	case s.odd, s.even && s.pads:
		return (all + 1) / 2
	case s.even:
		return all / 2
	default:
		return all
	}
}

// Count returns the number of sheets of one copy. It is 0 if the document has none of the pages that were asked for.
func (s Sheets) Count() int { return (s.printedSides() + s.Sides - 1) / s.Sides }

// Reordered reports whether an option other than page-ranges affects which pages print, or in which order.
func (s Sheets) Reordered() bool { return s.Booklet || s.odd || s.even || s.reversed || s.Uncollated() }

// Uncollated reports whether all copies of a sheet print before the next sheet.
func (s Sheets) Uncollated() bool { return s.repeats > 1 && s.Count() > 1 }

// All reports whether a copy is the whole document, in its own order.
func (s Sheets) All() bool { return s.selected() == s.Pages && !s.Reordered() }

// At returns the sheet that the given unit prints. Both are numbered from 1, and units are counted across all copies.
func (s Sheets) At(unit int) int {
	if s.repeats > 0 {
		return (unit-1)/s.repeats + 1
	}
	return (unit-1)%max(1, s.Count()) + 1
}

// On returns the pages on a sheet, beginning with those on the front. Sheets and pages are numbered from 1, and 0 stands for a blank
// slot. Trailing blank slots are omitted, except that a blank sheet yields a single 0. On returns nil if the sheet does not exist.
func (s Sheets) On(sheet int) (pages []int) {
	if sheet < 1 || sheet > s.Count() {
		return nil
	}
	for side := (sheet - 1) * s.Sides; side < sheet*s.Sides; side++ {
		first := s.source(side) * s.PerSide
		for place := range s.PerSide {
			pages = append(pages, s.page(first+place))
		}
	}
	for len(pages) > 1 && pages[len(pages)-1] == 0 {
		pages = pages[:len(pages)-1]
	}
	return pages
}

// Page returns the first page on a sheet, or 0 if it has none. Unlike [Sheets.On], it does not list the pages, because a sheet
// can stand for millions of labels.
func (s Sheets) Page(sheet int) int {
	if sheet < 1 || sheet > s.Count() {
		return 0
	}
	for side := (sheet - 1) * s.Sides; side < sheet*s.Sides; side++ {
		for place := range s.PerSide {
			if page := s.page(s.source(side)*s.PerSide + place); page != 0 {
				return page
			}
		}
	}
	return 0
}

// source returns the number that a printed side had before sides were selected and reversed. Both count from 0.
func (s Sheets) source(side int) int {
	if s.reversed {
		side = s.Count()*s.Sides - 1 - side
	}
	switch {
	case s.odd:
		return 2 * side
	case s.even:
		return 2*side + 1
	}
	return side
}

// page returns the page in the given slot, or 0 if the slot is blank. Slots are counted from 0 across all sides.
func (s Sheets) page(place int) int {
	if places := s.places(); place >= places {
		return 0
	} else if outside := place / 4 * 2; s.Booklet { // the outer sheets hold this many pages from each end of the booklet
		place = [...]int{places - 1 - outside, outside, outside + 1, places - 2 - outside}[place%4]
	}
	for _, r := range s.ranges {
		if place <= r.last-r.first {
			return r.first + place
		}
		place -= r.last - r.first + 1
	}
	return 0
}

// First returns the first page that page-ranges selects, or 0.
func (s Sheets) First() int {
	if len(s.ranges) == 0 {
		return 0
	}
	return s.ranges[0].first
}

// With(page) returns the sheet that contains the page. If the page does not print, With returns the sheet of the next page that does,
// which may be Count()+1. If the sheets are reordered, the result for a page that does not print is always Count()+1.
func (s Sheets) With(page int) int {
	if s.Reordered() {
		sheet := 1
		for sheet <= s.Count() && !slices.Contains(s.On(sheet), page) {
			sheet++
		}
		return sheet
	}
	before := 0
	for _, r := range s.ranges {
		before += max(0, min(page-1, r.last)-r.first+1)
	}
	return before/(s.PerSide*s.Sides) + 1
}

// Impressions returns the number of printed sides in the given number of units, counted from the start of the job. The blank side that
// completes a two-sided copy does not count.
func (s Sheets) Impressions(units int) int {
	count, copies := s.Count(), max(1, s.repeats)
	if s.printedSides() == count*s.Sides {
		return units * s.Sides
	}
	before := (count - 1) * copies // the units that print before the sheet with the blank side
	if s.reversed {
		before = 0
	}
	rounds, rest := units/(count*copies), units%(count*copies)
	return units*s.Sides - rounds*copies - min(max(0, rest-before), copies)
}

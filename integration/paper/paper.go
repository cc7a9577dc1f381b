// Package paper compares what came out of an emulated printer with what should have come out.
//
// Every page of a [Document] is unique, and names itself at its beginning and its end. So the paper alone shows which
// page a sheet is and whether it is whole, without help from the program under test.
package paper

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"printq/integration/emulator"
)

const (
	pageSize = 6 << 10
	mark     = "=== " // begins a page, and occurs nowhere else in it
)

// A Document is a text of Pages pages, each ended by a form feed. Its name must be unique.
type Document struct {
	Name  string
	Pages int
	// Size is the approximate size of a page in bytes; 0 means 6 KiB.
	Size int
}

// Page returns the text of page n, counted from 1, without its form feed. By default it is large enough to block a
// sender when the printer has small buffers.
func (d Document) Page(n int) string {
	word := fmt.Sprintf("%s %d ", d.Name, n)
	filler := strings.Repeat(word, cmp.Or(d.Size, pageSize)/len(word)+n%7)
	return fmt.Sprintf(mark+"%s, page %d ===\n%s\n--- end of %s, page %d ---\n", d.Name, n, filler, d.Name, n)
}

// crlfPage returns page n as an IPP printer gets it. That printer must list no format that printq renders.
func (d Document) crlfPage(n int) string { return strings.ReplaceAll(d.Page(n), "\n", "\r\n") }

// Text returns the whole document.
func (d Document) Text() []byte {
	var b bytes.Buffer
	for n := range d.Pages {
		b.WriteString(d.Page(n + 1))
		b.WriteByte('\f')
	}
	return b.Bytes()
}

// Out returns where each page of the document came out whole: places[n-1] has the indices of the sheets that are page
// n.
func (d Document) Out(pages []emulator.Page) (places [][]int) {
	places = make([][]int, d.Pages)
	for at, p := range pages {
		if n := d.number(p); n > 0 {
			places[n-1] = append(places[n-1], at)
		}
	}
	return places
}

// number returns which page of the document a sheet is, or 0 if it is none or not a whole one. It ignores printer
// commands before the text.
func (d Document) number(p emulator.Page) int {
	var n int
	before, after, found := bytes.Cut(p.Data, []byte(mark+d.Name+", page "))
	if !found || p.Torn || bytes.Contains(before, []byte(mark)) { // the sheet also has the beginning of another page
		return 0
	}
	if _, err := fmt.Sscanf(string(after[:min(len(after), 20)]), "%d", &n); err != nil || n < 1 || n > d.Pages {
		return 0
	}
	if text := string(bytes.TrimRight(p.Data, "\r\f")); !strings.HasSuffix(text, d.Page(n)) && !strings.HasSuffix(text, d.crlfPage(n)) {
		return 0
	}
	return n
}

// A Unit is a page of a document: the document's index in a list, and the page's number.
type Unit struct{ Document, Page int }

// Unexplained returns the indices of torn sheets that nothing accounts for. A torn sheet is accounted for by a page in
// doubt of which it may be the beginning. Each page in doubt accounts for one sheet; a page that was in doubt twice is
// in doubts twice.
func Unexplained(pages []emulator.Page, documents []Document, doubts []Unit) (places []int) {
	torn := torn(pages, documents)
	slices.SortStableFunc(torn, func(a, b int) int { return len(pages[b].Data) - len(pages[a].Data) }) // longer ones fit fewer pages
	doubts = slices.Clone(doubts)
	for _, at := range torn {
		i := slices.IndexFunc(doubts, func(u Unit) bool { return documents[u.Document].begins(pages[at], u.Page) })
		if i < 0 {
			places = append(places, at)
			continue
		}
		doubts = slices.Delete(doubts, i, i+1)
	}
	slices.Sort(places)
	return places
}

// torn returns the indices of sheets that are not a whole page.
func torn(pages []emulator.Page, documents []Document) (places []int) {
	whole := make([]bool, len(pages))
	for _, d := range documents {
		for _, of := range d.Out(pages) {
			for _, at := range of {
				whole[at] = true
			}
		}
	}
	for at := range pages {
		if !whole[at] {
			places = append(places, at)
		}
	}
	return places
}

// begins reports whether the sheet may be the beginning of page n.
func (d Document) begins(p emulator.Page, n int) bool {
	at := bytes.Index(p.Data, []byte(mark))
	if at < 0 {
		return len(p.Data) < len("\x1b&k2G"+mark) // cut before the text that identifies it
	}
	text := string(bytes.TrimRight(p.Data[at:], "\r\f"))
	return strings.HasPrefix(d.Page(n), text) || strings.HasPrefix(d.crlfPage(n), text)
}

// A Tally says how the paper differs from what should have come out.
type Tally struct {
	// Pages counts the pages that came out, torn ones included.
	Pages int
	// Lost pages never came out whole. Doubled pages are whole sheets too many. Torn sheets are not a whole page of
	// any document.
	Lost, Doubled, Torn int
	// Mixed counts how often one document's pages were interrupted by another's.
	Mixed int
}

// Perfect reports whether nothing is lost, doubled, torn or mixed.
func (t Tally) Perfect() bool { return t.Lost+t.Doubled+t.Torn+t.Mixed == 0 }

func (t Tally) String() string {
	return fmt.Sprintf("%d pages, %d lost, %d doubled, %d torn, %d mixed", t.Pages, t.Lost, t.Doubled, t.Torn, t.Mixed)
}

// Count compares the paper with documents that should each have come out once.
func Count(pages []emulator.Page, documents ...Document) Tally {
	t := Tally{Pages: len(pages), Torn: len(pages)}
	of := make([]int, len(pages)) // the document of each sheet, from 1
	for i, d := range documents {
		for _, places := range d.Out(pages) {
			switch {
			case len(places) == 0:
				t.Lost++
			default:
				t.Doubled += len(places) - 1
			}
			t.Torn -= len(places)
			for _, at := range places {
				of[at] = i + 1
			}
		}
	}
	t.Mixed = interrupted(of)
	return t
}

// interrupted counts the sheets that continue a document after another one. 0 in of stands for no document.
func interrupted(of []int) (n int) {
	seen, last := map[int]bool{}, 0
	for _, d := range of {
		if d == 0 {
			continue
		}
		if d != last && seen[d] {
			n++
		}
		seen[d], last = true, d
	}
	return n
}

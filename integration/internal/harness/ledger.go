package harness

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A token is the term and the index of a claim.
type token [2]uint64

// ReadLedger reads a tray's ledger as docs/internals/rules.md describes it, independently of the tray's own reader. A page
// counts if no higher claim stands before it, and if it is the next one of the open attempt, or the first one of a
// later attempt while none is open. All of this begins anew when the tray is adopted.
func ReadLedger(dir string) (paper []AttemptSheet, err error) {
	b, err := os.ReadFile(filepath.Join(dir, "ledger.ndjson"))
	if err != nil {
		return nil, err
	}
	files, err := pageFiles(dir)
	if err != nil {
		return nil, err
	}
	var epoch string
	var high token
	var at AttemptSheet
	open := false
	for text := range bytes.Lines(b) {
		var l struct {
			Epoch, Adopts string
			SHA256        string
			Claim         *token
			Term, Index   uint64
			Attempt       uint64
			Job           uint64
			Copy, Page    int
			Bytes         int64
			First, Last   bool
			Close         *uint64
		}
		if json.Unmarshal(text, &l) != nil { // a torn fragment, or an empty line
			continue
		}
		if l.Epoch != "" && (epoch == "" || l.Adopts == epoch) {
			epoch, high, at, open = l.Epoch, token{}, AttemptSheet{}, false
			continue
		}
		if l.Claim != nil {
			if slices.Compare(high[:], l.Claim[:]) <= 0 {
				high = *l.Claim
			}
			continue
		}
		if (token{l.Term, l.Index}) != high || high == (token{}) {
			continue
		}
		s := AttemptSheet{Sheet{Job: l.Job, Copy: l.Copy, Page: l.Page}, l.Attempt}
		switch {
		case l.Close != nil:
			if *l.Close >= at.Attempt {
				at.Attempt, open = *l.Close, false
			}
			continue
		case s.Attempt > at.Attempt && !open && (l.First || s.Copy == 1 && s.Page == 1):
		case s.Attempt == at.Attempt && open && s.Copy == at.Copy && s.Page == at.Page+1:
		case s.Attempt == at.Attempt && open && s.Copy == at.Copy+1 && s.Page == 1:
		default:
			continue
		}
		stem := fmt.Sprintf("%d-%d-%d", s.Job, s.Copy, s.Page)
		paths := slices.Concat(files[stem], files[stem+"-"+l.SHA256])
		if len(paths) > 1 {
			paths = slices.DeleteFunc(paths, func(path string) bool {
				sum, _ := InFile(path, l.Bytes).SHA256()
				return sum != l.SHA256
			})
		}
		if len(paths) == 0 {
			return nil, fmt.Errorf("%s: page %d-%d-%d has no file", dir, s.Job, s.Copy, s.Page)
		}
		s.Data = InFile(paths[0], l.Bytes)
		paper, at, open = append(paper, s), s, !l.Last
	}
	return paper, nil
}

// pageFiles returns the paths of a tray's pages by their names without the extension.
func pageFiles(dir string) (map[string][]string, error) {
	files := map[string][]string{}
	for _, sub := range []string{"pages", "earlier"} {
		entries, err := os.ReadDir(filepath.Join(dir, sub))
		if err != nil && (sub == "pages" || !errors.Is(err, os.ErrNotExist)) {
			return nil, err
		}
		for _, e := range entries {
			stem := strings.TrimSuffix(e.Name(), filepath.Ext(e.Name()))
			files[stem] = append(files[stem], filepath.Join(dir, sub, e.Name()))
		}
	}
	return files, nil
}

// AttemptSheets returns the paper of each printer, and checks that both readers agree on it.
func (c *Cluster) AttemptSheets() map[string][]AttemptSheet {
	c.T.Helper()
	papers, theirs := map[string][]AttemptSheet{}, c.Papers()
	for _, dir := range c.Trays {
		printer := printerOf(dir)
		paper, err := ReadLedger(dir)
		if err != nil {
			c.T.Fatal(err)
		}
		papers[printer] = paper
		same := slices.EqualFunc(paper, theirs[printer], func(a AttemptSheet, b Sheet) bool {
			return a.Job == b.Job && a.Copy == b.Copy && a.Page == b.Page
		})
		if !same {
			c.T.Errorf("the two readers of the tray of %s disagree: %d and %d pages", printer, len(paper), len(theirs[printer]))
		}
	}
	return papers
}

// An AttemptSheet is a page that came out, and the attempt that printed it.
type AttemptSheet struct {
	Sheet
	Attempt uint64
}

package sites

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/paper"
)

// checkPaper waits until a printer is at rest, and fails the test for each violation on its paper.
func checkPaper(ctx context.Context, t *testing.T, p *press.Press) paper.Tally {
	t.Helper()
	harness.Until(ctx, t, p.Name+" is at rest", p.Rests)
	tally, wrong := violations(p, p.Pages())
	for _, w := range wrong {
		t.Error(w)
	}
	return tally
}

// pageOwner finds the printer for which a page is meant. The name of a printer begins with that of its site.
var pageOwner = regexp.MustCompile(`=== (\S+) job \d+, page`)

// violations compares paper with a printer's documents. A doubt excuses a torn sheet, but no doubled one: the paper was looked at.
func violations(p *press.Press, pages []emulator.Page) (paper.Tally, []string) {
	tally, wrong := p.Verdict(slices.Clone(pages))
	if tally.Doubled > 0 {
		wrong = append(wrong, fmt.Sprintf("%s: %d pages came out again", p.Name, tally.Doubled))
	}
	for i, page := range pages {
		if owner := pageOwner.FindSubmatch(page.Data); owner != nil && string(owner[1]) != p.Name {
			wrong = append(wrong, fmt.Sprintf("%s: sheet %d is meant for %s", p.Name, i+1, owner[1]))
		}
	}
	return tally, wrong
}

// TestViolations shows that the check of the paper fails where it must.
func TestViolations(t *testing.T) {
	p := &press.Press{Name: "north-till", Documents: []paper.Document{{Name: "north-till job 1", Pages: 2}, {Name: "north-till job 2", Pages: 1}}}
	a1, a2, b := p.Documents[0].Page(1), p.Documents[0].Page(2), p.Documents[1].Page(1)
	for _, c := range []struct {
		name   string
		sheets []string
		want   string
	}{
		{"right", []string{a1, a2, b}, ""},
		{"lost", []string{a1, b}, "1 lost"},
		{"doubled", []string{a1, a2, a2, b}, "came out again"},
		{"mixed", []string{a1, b, a2}, "1 mixed"},
		{"torn without a doubt", []string{a1, a2[:100], a2, b}, "sheet 2 is torn"},
		{"of another site", []string{a1, a2, b, paper.Document{Name: "south-till job 1"}.Page(1)}, "is meant for south-till"},
	} {
		var pages []emulator.Page
		for _, s := range c.sheets {
			pages = append(pages, emulator.Page{Data: []byte(s)})
		}
		if _, wrong := violations(p, pages); (len(wrong) == 0) != (c.want == "") || !strings.Contains(strings.Join(wrong, "\n"), c.want) {
			t.Errorf("%s: got %q, want %q", c.name, wrong, c.want)
		}
	}
}

// filesWithPages returns the files below dir that have text from a page of one of these printers.
func filesWithPages(dir string, presses ...*press.Press) (paths []string) {
	_ = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
		text, _ := os.ReadFile(path) // it may be a directory, or just erased
		if slices.ContainsFunc(presses, func(p *press.Press) bool { return bytes.Contains(text, []byte(p.Name+" job ")) }) {
			paths = append(paths, path)
		}
		return nil
	})
	return paths
}

// awaitErased waits until no page of these printers is left below dir.
func awaitErased(ctx context.Context, t *testing.T, dir string, presses ...*press.Press) {
	t.Helper()
	harness.Until(ctx, t, "no document is left in "+dir, func() bool { return len(filesWithPages(dir, presses...)) == 0 })
}

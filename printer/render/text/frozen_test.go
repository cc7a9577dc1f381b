package text

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// breaks returns a digest of the grids, characters and page breaks of random texts on several papers.
func breaks(t *testing.T, rules func(*Paper)) string {
	pieces := []string{
		"word ", "1,234.56", "\t", "   ", "\n", "\n", "\r\n", "\r", "\f", "\v", "x\bx", "_\by", "\x00", "\x0f", "\x1a", "\x1bE", "\x1b[1m",
		"Müller", "e\u0301", "\xa3\xf3d\x9f", "\xda\xc4\xbf", "田中", "שלום", "\u2028", strings.Repeat("=", 47), strings.Repeat("row\n", 31),
	}
	papers := []Paper{A4, {Width: 792, Height: 612}, {Width: 288, Height: 144, MarginX: 3}, {Width: 71, Height: 791}, {Width: 204, MarginX: 3}}
	random, digest := rand.NewPCG(1, 2), sha256.New()
	for i := range 200 {
		var text strings.Builder
		for range 1 + i/2 {
			text.WriteString(pieces[random.Uint64()%uint64(len(pieces))])
		}
		paper := papers[i%len(papers)]
		rules(&paper)
		data := text.String()
		if paper.Edition > 0 { // other text is held
			data = strings.ToValidUTF8(data, "")
		}
		d, err := Read(strings.NewReader(data), paper)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintln(digest, d.grid.columns, d.grid.rows, d.pages, d.text)
	}
	return fmt.Sprintf("%s %x", Version(), digest.Sum(nil)[:8])
}

// A half-printed job continues on a member that runs another release, so the pages of an edition never change. The digest of
// edition 0 was computed with release 07a762b, and that of edition 1 with release 2869023.
func TestFrozenPages(t *testing.T) {
	for edition, want := range []string{"1-3693e11cc25fa9ae 9ed4c1a5ace7ac2e", "1-3693e11cc25fa9ae 3da0bc5e970cab9e"} {
		if got := breaks(t, func(p *Paper) { p.Edition = edition }); got != want {
			t.Errorf("edition %d: got %q, want %q", edition, got, want)
		}
	}
}

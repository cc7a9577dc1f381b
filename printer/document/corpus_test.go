package document

import (
	"bufio"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"printq/integration/outside"
)

// TestPDFCorpus counts the pages of damaged and unusual PDFs. testdata/pdf-pages.txt has the number that pdfinfo
// (poppler 22.12) reports for each, or "?" if it cannot open the file. Every count must be that number, or 0: not
// known.
func TestPDFCorpus(t *testing.T) {
	corpus := outside.Path(t, "pdfs")
	counts, err := os.Open(filepath.Join("testdata", "pdf-pages.txt"))
	if err != nil {
		t.Fatal(err)
	}
	defer counts.Close()
	right, unknown := 0, 0
	for lines := bufio.NewScanner(counts); lines.Scan(); {
		name, want, _ := strings.Cut(lines.Text(), " ")
		f, err := os.Open(filepath.Join(corpus, name))
		if err != nil {
			t.Fatal(err)
		}
		c := NewCounter(PDF)
		_, err = io.Copy(c, f)
		f.Close()
		if err != nil {
			t.Fatal(err)
		}
		switch got := strconv.Itoa(c.Pages()); {
		case got == "0":
			unknown++
		case got == want:
			right++
		case want != "?":
			t.Errorf("%s: %s pages, want %s", name, got, want)
		}
	}
	t.Logf("%d right, %d not known", right, unknown)
}

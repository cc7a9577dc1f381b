package scale

import (
	"encoding/hex"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// A largePress is a press whose paper is looked at by digests, since it is larger than memory.
type largePress struct {
	*press.Press
	// sums are what came out, one after another.
	sums func(*testing.T) []string
	// want is what must come out for a document. Nothing is known of a page whose digest is empty.
	want func(*testing.T, *largeDocument) []string
}

// anyPages is all that is known of pages that were drawn, or taken from a PDF: their number.
func anyPages(_ *testing.T, d *largeDocument) []string { return make([]string, d.sheets) }

var largeKinds = []struct {
	name string
	make func(c *harness.Cluster, h *press.Head, pages int) *largePress
}{
	{"tray", largeTray},
	{"head", func(c *harness.Cluster, h *press.Head, _ int) *largePress {
		p := largeSocket(c, "head", "?speaks=pcl&dpi=75", emulator.Options{})
		p.Press = h.Press(c, p.Press)
		return p
	}},
	{"socket, counted", func(c *harness.Cluster, _ *press.Head, _ int) *largePress {
		return largeSocket(c, "counted", "?speaks=pcl&dpi=75", emulator.Options{})
	}},
	{"socket, blind", func(c *harness.Cluster, _ *press.Head, _ int) *largePress {
		return largeSocket(c, "blind", "?pjl=off&speaks=pcl&dpi=75", emulator.Options{PJL: emulator.PJLSkipped})
	}},
	{"file", largeFile},
	{"ipp", func(c *harness.Cluster, _ *press.Head, pages int) *largePress {
		return largeIPP(c, "ipp", emulator.IPPOptions{}, pages)
	}},
	{"ipp without Create-Job", func(c *harness.Cluster, _ *press.Head, _ int) *largePress {
		p := largeIPP(c, "ipp-blind", emulator.IPPOptions{NoCreateJob: true}, 1)
		p.want = anyPages
		return p
	}},
}

func largeSocket(c *harness.Cluster, name, options string, o emulator.Options) *largePress {
	o.Sums = true
	p := digested(press.Socket(c.T, name, options, o, true))
	p.want = anyPages
	return p
}

// largeIPP is an IPP printer that has so many pages in a PDF.
func largeIPP(c *harness.Cluster, name string, o emulator.IPPOptions, pages int) *largePress {
	o.Sums, o.OtherPages = true, pages
	return digested(press.IPP(c.T, name, o, true))
}

// digested is a printer that says which pages came out: the document for each page of a PDF, and those of a raster as they are.
func digested(p *press.Press) *largePress {
	pages := p.Pages
	return &largePress{
		Press: p,
		sums: func(*testing.T) (sums []string) {
			for _, page := range pages() {
				sums = append(sums, hex.EncodeToString(page.Sum[:]))
			}
			return sums
		},
		want: func(t *testing.T, d *largeDocument) []string {
			if d.raster == nil {
				return slices.Repeat(sumsOf(t, d.Data), d.sheets)
			}
			return sumsOf(t, d.raster...)
		},
	}
}

// largeTray keeps each unit as a document of its own.
func largeTray(c *harness.Cluster, _ *press.Head, _ int) *largePress {
	return &largePress{
		Press: press.Tray(c, 0),
		sums: func(t *testing.T) []string {
			slips, err := harness.ReadLedger(filepath.Join(c.Dir, "press-tray"))
			if err != nil {
				return nil // nothing was printed yet
			}
			var pages []harness.Body
			for _, s := range slips {
				pages = append(pages, s.Data)
			}
			return sumsOf(t, pages...)
		},
		want: func(t *testing.T, d *largeDocument) []string {
			if d.raster == nil {
				return anyPages(t, d)
			}
			return sumsOf(t, d.units()...)
		},
	}
}

// largeFile is a file; what was appended to it since it was last looked at is one sheet of its paper.
func largeFile(c *harness.Cluster, _ *press.Head, _ int) *largePress {
	path, read, paper := filepath.Join(c.Dir, "press-file"), int64(0), []string(nil)
	press := press.File(c)
	press.URI += "?speaks=pcl&dpi=75"
	return &largePress{
		Press: press,
		sums: func(t *testing.T) []string {
			info, err := os.Stat(path)
			if err != nil || info.Size() == read {
				return paper
			}
			f, err := os.Open(path)
			if err != nil {
				t.Fatal(err)
			}
			grown := harness.Body{Size: info.Size() - read, Open: func() (io.ReadCloser, error) {
				_, err := f.Seek(read, io.SeekStart)
				return f, err
			}}
			paper, read = append(paper, sumsOf(t, grown)...), info.Size()
			return paper
		},
		want: func(*testing.T, *largeDocument) []string { return []string{""} },
	}
}

// sumsOf are the digests of bodies.
func sumsOf(t *testing.T, bodies ...harness.Body) (sums []string) {
	t.Helper()
	for _, b := range bodies {
		sum, err := b.SHA256()
		if err != nil {
			t.Fatal(err)
		}
		sums = append(sums, sum)
	}
	return sums
}

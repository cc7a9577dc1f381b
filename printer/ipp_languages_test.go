package printer

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/ipp"
	"printq/printer/reach"
	"printq/printer/render/rendertest"
)

// Two copies of three pages, on both sides of A6 from tray 3, are one document of eight pages.
func TestIPPPageLanguages(t *testing.T) {
	t.Parallel()
	const options = "media=iso_a6_105x148mm media-source=tray-3 sides=two-sided-long-edge"
	const silent = "copies-supported= sides-supported= media-supported= media-col-supported= media-source-supported="
	r := rendertest.Borrow(t)
	for format, commands := range map[string]map[string]int{
		document.PCL: {"\x1bE\x1b&l1S\x1b&l5H\x1b&l24a": 1, "\x1b&l1S": 1, "\x1b*rC\f": 8},
		document.PCLXL: {
			") HP-PCL XL": 1, "\xc0\x11\xf8\x25\xc0\x05\xf8\x26\xc0\x01\xf8\x35\xc0\x00\xf8\x36\x43": 4,
			"\xc0\x11\xf8\x25\xc0\x05\xf8\x26\xc0\x01\xf8\x35\xc0\x01\xf8\x36\x43": 4,
		},
		document.PostScript: {"%!PS": 1, "/PageSize [298 420] /Duplex true /Tumble false /ManualFeed false /MediaPosition 1": 1, "showpage": 8, "%%EOF": 1},
	} {
		for class, blind := range map[string]bool{"whole-job": false, "blind": true} {
			says := "media-supported=iso_a6_105x148mm media-source-supported=tray-3"
			if blind { // and as old as printers without Create-Job are
				says = silent
			}
			t.Run(document.Ext(format)+"/"+class, func(t *testing.T) {
				t.Parallel()
				x := newIPPRig(t, r, emulator.IPPOptions{
					Formats: []string{format, document.OctetStream}, Describe: saying(says), NoCreateJob: blind,
					Pages: func(d []byte) [][]byte {
						return bytes.SplitAfterN(d, []byte("showpage"), bytes.Count(d, []byte("showpage")))
					},
				})
				x.submitNew(2, document.PDF, threePages(), 1, 2, options)
				x.awaitUnits(1, 4)
				await(t, func() string { return x.jobs("copies") }, "8")
				var all []byte
				for _, page := range x.emulated.Pages() {
					if all = append(all, page.Data...); format == document.PCL {
						all = append(all, '\f')
					}
				}
				for command, want := range commands {
					if n := bytes.Count(all, []byte(command)); n != want {
						t.Errorf("%q occurs %d times, want %d", command, n, want)
					}
				}
				expect(t, x.warningCodes(), "content-scaled")
			})
		}
	}
}

// PCL has no number for the tray, so only the job's attribute names it.
func TestIPPTrayWithoutCommand(t *testing.T) {
	t.Parallel()
	x := newIPPRig(t, rendertest.Borrow(t), emulator.IPPOptions{Formats: []string{document.PCL}, Describe: saying("media-col-supported=media-source media-source-supported=top")})
	x.submitNew(2, document.PDF, threePages(), 1, 1, "media-source=top page-ranges=1")
	x.awaitUnits(1, 1)
	if got := x.jobs("media-col"); !strings.Contains(got, "media-source=top") {
		t.Errorf("the printer got %s", got)
	}
	expect(t, x.warningCodes(), "")
}

// All recorded models take a raster. Without it, lasers get PCL XL, and inkjets, whose PCL is PCL 3, get nothing.
func TestRecordedPageLanguages(t *testing.T) {
	t.Parallel()
	languages := map[string]int{}
	for _, m := range recordings(t) {
		response := goipp.NewResponse(goipp.DefaultVersion, goipp.StatusOk, 1)
		response.Printer = slices.DeleteFunc(m.printer, func(a goipp.Attribute) bool {
			return !slices.Contains([]string{"document-format-supported", "printer-device-id", "color-supported"}, a.Name)
		})
		encoded, err := response.EncodeBytes()
		if err != nil {
			t.Fatal(err)
		}
		languages[cmp.Or(ipp.Describe(encoded).Drawing.Format, "none")]++
	}
	expect(t, fmt.Sprint(languages), fmt.Sprint(map[string]int{document.PCLXL: 13, "none": 29}))
}

func TestIPPPlainImages(t *testing.T) {
	t.Parallel()
	emulated := emulator.NewIPP(emulator.IPPOptions{Formats: []string{document.PCLXL}})
	t.Cleanup(func() { _ = emulated.Close() })
	uri, err := emulated.Start()
	if err != nil {
		t.Fatal(err)
	}
	for query, want := range map[string]bool{"": false, "?images=plain": true} {
		address, err := ipp.Parse(uri + query)
		if err != nil {
			t.Fatal(err)
		}
		s, err := ipp.New(address, reach.Unlimited(), ipp.Options{}).Open(t.Context(), device.Opening{})
		if err != nil || s.Drawing.Format != document.PCLXL || s.Drawing.Plain != want {
			t.Errorf("%q: pages are rendered as %+v: %v", query, s.Drawing, err)
		}
	}
}

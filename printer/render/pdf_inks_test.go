package render_test

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"printq/integration/testsize"
	"printq/printer/document"
	"printq/printer/render"
	"printq/printer/render/encode"
	"printq/printer/render/rendertest"
)

// inkPDF returns a page with color spaces for inks and graphics states for overprinting. form is the content of /X and of the pattern /P.
func inkPDF(content, form string) []byte {
	const (
		toK   = "/DeviceCMYK << /FunctionType 2 /Domain [0 1] /N 1 /C0 [0 0 0 0] /C1 [0 0 0 1] >>"
		toRGB = "/DeviceRGB << /FunctionType 2 /Domain [0 1] /N 1 /C0 [1 1 1] /C1 [.2 0 0] >>"
	)
	return sample{
		font: "/Subtype /Type1 /BaseFont /Helvetica", content: content,
		page: `/Resources << /Font << /F 5 0 R >> /XObject << /X 7 0 R /Image 10 0 R >> /Pattern << /P 8 0 R >>
/Shading << /S << /ShadingType 2 /ColorSpace 11 0 R /Coords [0 0 200 0] /Function << /FunctionType 2 /Domain [0 1] /N 1 >> >> >>
/ExtGState << /O << /OP true /OPM 1 >> /Mode0 << /OP true >> /Strokes << /OP true /op false /OPM 1 >> /Multiply << /BM /Multiply >> >>
/ColorSpace << /K [/Separation /Black ` + toK + `] /ScreenK [/Separation /Black ` + toRGB + `] /All [/Separation /All ` + toRGB + `]
/N [/DeviceN [/Black] ` + toRGB + `] /Spot 11 0 R /ICC [/ICCBased 9 0 R] >> >>`,
		objects: []string{
			pdfStream("/Subtype /Form /BBox [0 0 200 100]", form),
			pdfStream("/PatternType 1 /PaintType 1 /TilingType 1 /BBox [0 0 200 100] /XStep 200 /YStep 100 /Resources << >>", form),
			pdfStream("/N 4", "no profile"),
			pdfStream("/Subtype /Image /Width 1 /Height 1 /BitsPerComponent 8 /ColorSpace 11 0 R", "a"),
			"[/Separation /Varnish " + toRGB + "]",
		},
	}.pdf()
}

func TestBlackInk(t *testing.T) {
	t.Parallel()
	const fill = " 0 0 200 100 re f"
	r := rendertest.Borrow(t)
	for content, want := range map[string][3]byte{
		"0 0 0 1 k" + fill:           {},
		".3 0 0 1 k" + fill:          {},
		"/K cs 1 scn" + fill:         {},
		"/ScreenK cs 1 scn" + fill:   {},
		"/All cs 1 scn" + fill:       {},
		"/N cs 1 scn" + fill:         {},
		"/ICC cs 0 0 0 1 scn" + fill: {},
		"/Pattern cs /P scn" + fill:  {},
		"/X Do":                      {},

		"/ScreenK CS 1 SCN 20 w 0 50 m 200 50 l S":                                 {},
		"200 0 0 100 0 0 cm BI /W 1 /H 1 /BPC 8 /CS /CMYK /F /AHx ID 000000ff> EI": {},

		"0 0 0 .2 k" + fill:           {204, 204, 204},
		"/ScreenK cs .2 scn" + fill:   {204, 204, 204},
		"0 0 0 0 k" + fill:            {255, 255, 255},
		"1 0 0 0 k" + fill:            {0, 174, 239},
		"/Spot cs 1 scn" + fill:       {51, 0, 0},
		".1373 .1216 .1255 rg" + fill: {35, 31, 32},
	} {
		d := open(r, inkPDF(content, "0 0 0 1 k"+fill))
		for range 2 { // the page is loaded again
			p, err := d.Draw(t.Context(), 1, render.Look{DPI: 72})
			if err != nil {
				t.Fatal(err)
			}
			if got := p.At(100, 50); got != (color.RGBA{want[0], want[1], want[2], 0xff}) {
				t.Errorf("%s: %v, want %v", content, got, want)
			}
		}
	}
}

// In every language, a printer gets the same bytes for black ink as for the black of DeviceGray.
func TestBlackInkPrintsAsGray(t *testing.T) {
	t.Parallel()
	r := rendertest.Borrow(t)
	for _, format := range []string{document.PostScript, document.PCLXL, document.PCL, document.PWG} {
		for _, inColor := range []bool{false, format != document.PCL} {
			s := render.Sheet{Setup: encode.Setup{Format: format, DPI: 300, Width: 10500, Height: 14800, Color: inColor}, Pages: []int{1}, PerSide: 1}
			printed := func(black string) string {
				var out strings.Builder
				if err := open(r, inkPDF(black+" 9 9 2 20 re f "+showText("(Pay)"), "")).Print(t.Context(), s, &out); err != nil {
					t.Fatal(err)
				}
				return out.String()
			}
			if want := printed("0 g"); printed("0 0 0 1 k") != want || printed("/K cs 1 scn") != want {
				t.Errorf("%s, color %t: the sheets differ", format, inColor)
			}
		}
	}
}

func TestBlackInkScans(t *testing.T) {
	testsize.NeedFull(t, "it runs Ghostscript and zbarimg")
	t.Parallel()
	d := open(rendertest.Borrow(t), testFile(t, "process-black.pdf"))
	s := render.Sheet{Setup: encode.Setup{Format: document.PostScript, DPI: 600, Width: 21000, Height: 29700, Color: true}, Pages: []int{1}, PerSide: 1}
	var out bytes.Buffer
	if err := d.Print(t.Context(), s, &out); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(out.String(), "setrgbcolor") {
		t.Error("the page uses color toner")
	}
	codes := strings.Fields(runProgram(t, nil, "zbarimg", "-q", "--raw", "--nodbus", interpret(t, s, out.Bytes(), "pngmono", 300)[0]))
	if slices.Sort(codes); !slices.Equal(codes, []string{"CMYK0002", "GRAY0001", "SEPK0003"}) {
		t.Errorf("scanned %q", codes)
	}
}

func TestOverprint(t *testing.T) {
	t.Parallel()
	const text, bar, yellow = " BT /F 30 Tf 10 40 Td (Dose) Tj ET ", " 5 30 150 40 re f ", " 0 0 1 0 k 0 0 1 0 K "
	r := rendertest.Borrow(t)
	for _, c := range []struct {
		name, content string
		want          int
	}{
		{"yellow", "0 0 0 1 k" + text + "/O gs" + yellow + bar, 1},
		{"white", "0 0 0 1 k" + text + "/O gs 0 0 0 0 k" + bar, 1},
		{"spot color", text + "/Mode0 gs /Spot cs 1 scn" + bar, 1},
		{"wide line", text + "/Strokes gs" + yellow + "30 w 0 50 m 200 50 l S", 1},
		{"form", text + "/O gs" + yellow + "/X Do", 1},
		{"image", text + "/O gs 200 0 0 100 0 0 cm /Image Do", 1},
		{"gradient", text + "/O gs /S sh", 1},
		{"watermark", text + "/O gs" + yellow + "BT /F 90 Tf 0 20 Td (COPY) Tj ET", 1},
		{"no overprint", text + yellow + bar, 0},
		{"only strokes overprint", text + "/Strokes gs" + yellow + bar, 0},
		{"mode 0 erases all inks", text + "/Mode0 gs" + yellow + bar, 0},
		{"RGB erases all inks", text + "/O gs 1 1 0 rg" + bar, 0},
		{"same ink", yellow + text + "/O gs" + bar, 0},
		{"black on top", yellow + text + "/O gs 0 0 0 1 k" + bar, 0},
		{"text on top", "/O gs" + yellow + bar + "0 0 0 1 k" + text, 0},
		{"beside the text", text + "/O gs" + yellow + "5 5 150 20 re f", 0},
		{"clipped", text + "0 0 200 35 re W n /O gs" + yellow + bar, 0},
		{"frame", text + "/O gs" + yellow + "5 5 190 90 re S", 0},
		{"blended", text + "/O gs /Multiply gs" + yellow + bar, 0},
		{"invisible text", "3 Tr" + text + "/O gs" + yellow + bar, 0},
		{"white text", "1 g" + text + "/O gs" + yellow + bar, 0},
	} {
		if _, got, err := inspect(t, open(r, inkPDF(c.content, bar))); got != c.want || err != nil {
			t.Errorf("%s: the incomplete page is %d, want %d: %v", c.name, got, c.want, err)
		}
	}
}

func testFile(t *testing.T, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// interpret interprets a sheet of PostScript, and returns a file for each side.
func interpret(t *testing.T, s render.Sheet, data []byte, device string, dpi int) []string {
	t.Helper()
	e, err := encode.New(s.Setup)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	runProgram(t, append(e.Header(), data...), "gs", "-q", "-sDEVICE="+device, fmt.Sprint("-r", dpi), "-o", filepath.Join(dir, "%d.png"), "-_")
	files, err := filepath.Glob(filepath.Join(dir, "*.png"))
	if len(files) == 0 {
		t.Fatal("Ghostscript printed no page:", err)
	}
	return files
}

func runProgram(t *testing.T, input []byte, name string, args ...string) string {
	t.Helper()
	c := exec.CommandContext(t.Context(), name, args...)
	if c.Err != nil && os.Getenv("PRINTQ_CUPS") != "required" {
		t.Skip(c.Err)
	}
	c.Stdin = bytes.NewReader(input)
	out, err := c.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", name, err, out)
	}
	return string(out)
}

func readPNG(t *testing.T, file string) image.Image {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	p, err := png.Decode(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

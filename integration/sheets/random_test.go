package sheets

import (
	"bytes"
	"flag"
	"fmt"
	"image"
	"image/jpeg"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/rendertest"
)

var (
	seeds  = flag.Int("seeds", 0, "how many sheets TestRandomSheets prints (default 60, or 300 with PRINTQ_LONG=1)")
	shrink = flag.Bool("shrink", false, "reduce a random sheet that fails to the objects that matter")
)

// TestRandomSheets prints overlapping objects in random layouts. The name of a subtest is its seed.
func TestRandomSheets(t *testing.T) {
	r, report, n := newRig(t, encodings), newReport(), *seeds
	if r.alwaysRGB = true; n == 0 {
		n = map[bool]int{false: 60, true: 300}[testsize.Long()]
	}
	all, allowed := r.encodings, harmless(t)
	for seed := range n {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			g, name := newGenerator(seed), fmt.Sprint("seed-", seed)
			// The kinds of PCL XL take turns.
			r.encodings = slices.DeleteFunc(slices.Clone(all), func(e encoding) bool { return e.program != "gs" && e != encodings[2+seed/2%4] })
			results := g.check(t, r)
			if i := slices.IndexFunc(results, result.wrong); i >= 0 && *shrink {
				one := &rig{renderer: r.renderer, encodings: r.encodings[i : i+1], dir: r.dir, alwaysRGB: true}
				g.shrink(func() bool { return g.check(t, one)[0].wrong() })
				t.Logf("%d dpi, pages %q", g.sheet.DPI, g.pages)
				results = g.check(t, r)
			}
			report.add(t, name, results)
			for _, res := range results {
				if res.err != nil || res.score() > max(1, allowed[name]) {
					t.Error(res)
				}
			}
		})
	}
	report.write(t)
	for encoding, sides := range report.bytes {
		if n := report.fellBack[encoding]; n > max(5, len(sides)/3) {
			t.Errorf("%s: %d of %d sides are one image, which tests nothing", encoding, n, len(sides))
		}
	}
}

// A generator makes a small document and a sheet for it.
type generator struct {
	*rand.Rand
	sheet    render.Sheet
	pages    [][]string // the content of each object
	boxes    []string   // of each page
	xobjects []string
}

func newGenerator(seed int) *generator {
	g := &generator{Rand: rand.New(rand.NewPCG(uint64(seed), 0))}
	s := sheetOf(8+g.IntN(3), 11+g.IntN(2), seed%2 == 1)
	s.Pages, s.PerSide, s.Backs, s.Margin = nil, oneOf(g, 1, 1, 1, 2, 4), g.IntN(6) == 0, oneOf(g, 0, 200, 423)
	s.Scaling, s.Orientation = oneOf(g, "", "fit", "fill", "none"), oneOf(g, "", "", "3", "4", "5", "6")
	s.Direction, s.Crop, s.TopLeft = oneOf(g, "", "toleft-tobottom", "totop-toright"), g.IntN(8) == 0, g.IntN(8) == 0
	if seed%5 == 4 {
		s.DPI = 300
	}
	pages := s.PerSide
	if s.Backs {
		pages, s.Sides = pages+g.IntN(2), "two-sided-long-edge"
	}
	for page := range pages {
		s.Pages = append(s.Pages, page+1)
		g.pages = append(g.pages, g.objects(4+g.IntN(16/s.PerSide), 0))
		g.boxes = append(g.boxes, fmt.Sprintf("/MediaBox [%s] /Rotate %d", oneOf(g, "0 0 144 180", "0 0 180 144", "-10.3 7.7 130 170"), oneOf(g, 0, 0, 0, 90, 180, 270)))
	}
	g.sheet = s
	return g
}

func (g *generator) check(t *testing.T, r *rig) []result {
	d := r.open(g.pdf())
	want, err := plain(t.Context(), d, g.sheet)
	if err != nil {
		t.Fatal(err)
	}
	return r.check(t.Context(), d, g.sheet, want)
}

// shrink removes objects as long as the sheet still fails.
func (g *generator) shrink(fails func() bool) {
	for page := range g.pages {
		for n := len(g.pages[page]); n > 0; n /= 2 {
			for end := len(g.pages[page]); end > 0; end -= n {
				all := g.pages[page]
				if g.pages[page] = slices.Concat(all[:max(0, end-n)], all[end:]); !fails() {
					g.pages[page] = all
				}
			}
		}
	}
}

func oneOf[T any](g *generator, choices ...T) T { return choices[g.IntN(len(choices))] }

// numbers returns n operands within a range.
func (g *generator) numbers(n int, from, to float64) (s string) {
	for range n {
		s += fmt.Sprintf("%.2f ", from+(to-from)*g.Float64())
	}
	return s
}

// objects returns objects all over a page or, at a depth above 0, near the origin of a form.
func (g *generator) objects(n, depth int) (all []string) {
	for range n {
		at, kinds := g.numbers(2, 0, 140), []func() string{g.text, g.text, g.text, g.fill, g.fill, g.stroke, g.stroke, g.image}
		if depth > 0 {
			at = g.numbers(2, -15, 15)
		}
		if depth < 2 {
			kinds = append(kinds, func() string { return g.form(depth + 1) })
		}
		s := "q " + oneOf(g, "1 0 0 1 ", "1 0 0 1 ", g.matrix()) + at + "cm "
		for g.IntN(4) == 0 {
			s += g.path() + oneOf(g, "W n ", "W* n ")
		}
		if g.IntN(12) == 0 {
			s += oneOf(g, "/Half gs ", "/Multiply gs ")
		}
		all = append(all, s+g.color()+strings.ToUpper(g.color())+oneOf(g, kinds...)()+" Q")
	}
	return all
}

func (g *generator) matrix() string {
	sin, cos := math.Sincos(2 * math.Pi * g.Float64())
	return oneOf(g, "0 1 -1 0 ", "-1 0 0 -1 ", "0 -1 1 0 ", "-1 0 0 1 ", "1 0 0 -1 ", "1.5 0 0 0.8 ", "1 0 0.3 1 ", fmt.Sprintf("%.4f %.4f %.4f %.4[1]f ", cos, sin, -sin))
}

// color may be empty. An object in a form then inherits its color.
func (g *generator) color() string {
	return oneOf(g, "", "0 g ", "1 g ", g.numbers(1, 0, 1)+"g ", g.numbers(3, 0, 1)+"rg ", g.numbers(3, 0, 1)+"rg ", g.numbers(4, 0, 0.7)+"k ")
}

func (g *generator) path() string {
	points := func(n int) string { return g.numbers(2*n, -30, 40) }
	box := func() string { return g.numbers(2, -30, 0) + g.numbers(2, 10, 70) + "re " }
	corner := points(1) + "m " + points(1) + "l " + points(1) + "l "
	return oneOf(g, box(), box(), box()+box(), points(2)+"re ", corner, corner+"h ", corner+points(1)+"l "+points(1)+"l h ",
		points(1)+"m "+points(3)+"c ", corner+points(2)+"v h "+points(1)+"l ", "-20 0 m -20 27 20 27 20 0 c 20 -27 -20 -27 -20 0 c ")
}

func (g *generator) fill() string {
	if g.IntN(10) == 0 {
		return g.path() + "W n /Ramp sh"
	}
	return oneOf(g, g.path(), g.path(), g.path(), "-30 0 90 "+g.numbers(1, 0.05, 1)+"re ") + oneOf(g, "f", "f*")
}

func (g *generator) stroke() string {
	dashes := oneOf(g, "", "", "", "[3] 0 d ", "["+g.numbers(2, 1, 6)+"] "+g.numbers(1, 0, 5)+"d ")
	return fmt.Sprintf("%sw %d J %d j %s%s%s%s", oneOf(g, "0 ", g.numbers(1, 0.2, 1), g.numbers(1, 1, 5)), g.IntN(3), g.IntN(3),
		oneOf(g, "", "", "", "2 M "), dashes, oneOf(g, g.path(), g.path(), "-30 0 m 60 0 l "), oneOf(g, "S", "S", "s", "B", "b*"))
}

func (g *generator) text() string {
	words := func() string { return oneOf(g, "-1250.50", "0.5 mg", "STOPPED, do not give", "Fig. 7; j|i", "@%&") }
	state := oneOf(g, "", "", "", "1.5 Tc ", "70 Tz ", "4 Ts 30 Tw ", fmt.Sprint(g.IntN(4), " Tr "))
	return fmt.Sprintf("BT /F%d %sTf %s-20 0 Td [(%s) %s(%s)] TJ ET",
		g.IntN(3), g.numbers(1, 6, oneOf(g, 12., 12, 24, 60)), state, words(), g.numbers(1, -900, 900), words())
}

func (g *generator) form(depth int) string {
	entries := "/Subtype /Form /Resources 3 0 R /BBox [" + g.numbers(2, -40, -5) + g.numbers(2, 10, 50) + "] " +
		oneOf(g, "", "/Matrix ["+g.matrix()+"3 4]") + oneOf(g, "", "", "", "/Group << /S /Transparency >>")
	return fmt.Sprintf("/X%d Do", g.add(entries, []byte(strings.Join(g.objects(1+g.IntN(3), depth), "\n"))))
}

// image returns an image of 200 to 900 pixels per inch. It has no symmetry, so a wrong turn shows.
func (g *generator) image() string {
	size := image.Rect(0, 0, 40+g.IntN(120), 40+g.IntN(120))
	gray, rgba, stride := image.NewGray(size), image.NewRGBA(size), (size.Dx()+7)/8
	rgb, bits, blocks := []byte(nil), make([]byte, stride*size.Dy()), g.Uint64()
	for i := range gray.Pix {
		x, y := i%size.Dx(), i/size.Dx()
		on := byte(blocks >> (y/20*8 + x/20) & 1)
		gray.Pix[i], rgb = byte(x/2)+150*on, append(rgb, byte(x)+90*on, byte(y)+90*on, 40+90*on)
		copy(rgba.Pix[4*i:], append(rgb[3*i:], 0xff))
		bits[y*stride+x/8] |= on << (7 - x%8)
	}
	const inGray, inRGB = "/ColorSpace /DeviceGray /BitsPerComponent 8 ", "/ColorSpace /DeviceRGB /BitsPerComponent 8 "
	common, inverted := fmt.Sprintf("/Subtype /Image /Width %d /Height %d ", size.Dx(), size.Dy()), oneOf(g, "", "", "/Decode [1 0] ")
	masked := oneOf(g, "", "", "", "/Mask [0 255 0 255 0 85] ", fmt.Sprintf("/SMask %d 0 R ", g.add(common+inGray, gray.Pix)))
	kind := oneOf(g, []struct {
		entries string
		data    []byte
	}{
		{inGray + inverted, gray.Pix},
		{inRGB + masked, rgb},
		{inGray + inverted + "/Filter /DCTDecode", jpegOf(gray)},
		{inRGB + masked + "/Filter /DCTDecode", jpegOf(rgba)},
		{inverted + "/ImageMask true", bits},
		{inverted + "/BitsPerComponent 1 /ColorSpace " + oneOf(g, "/DeviceGray", "[/Indexed /DeviceRGB 1 <c02010f0f080>]"), bits},
	}...)
	pixel := 72 / oneOf(g, 200., 200, 300, 900)
	return fmt.Sprintf("%.2f 0 0 %.2f -9 -9 cm /X%d Do", pixel*float64(size.Dx()), pixel*float64(size.Dy()), g.add(common+kind.entries, kind.data))
}

func jpegOf(p image.Image) []byte {
	var b bytes.Buffer
	_ = jpeg.Encode(&b, p, &jpeg.Options{Quality: 90})
	return b.Bytes()
}

// firstXObject follows the catalog, the page tree and the resources.
const firstXObject = 4

// add returns the object number of a new XObject.
func (g *generator) add(entries string, data []byte) int {
	g.xobjects = append(g.xobjects, stream(entries, string(data)))
	return firstXObject + len(g.xobjects) - 1
}

func stream(entries, data string) string {
	return fmt.Sprintf("<< %s /Length %d >>\nstream\n%s\nendstream", entries, len(data), data)
}

func (g *generator) pdf() []byte {
	var fonts, names, kids string
	for i, font := range []string{"Helvetica", "Times-Italic", "Courier-Bold"} {
		fonts += fmt.Sprintf("/F%d << /Type /Font /Subtype /Type1 /BaseFont /%s >> ", i, font)
	}
	for i := range g.xobjects {
		names += fmt.Sprintf("/X%d %[1]d 0 R ", firstXObject+i)
	}
	resources := "<< /Font << " + fonts + ">> /XObject << " + names + `>>
/ExtGState << /Half << /ca 0.5 /CA 0.5 >> /Multiply << /BM /Multiply >> >>
/Shading << /Ramp << /ShadingType 2 /ColorSpace /DeviceRGB /Coords [-30 0 40 10] /Function << /FunctionType 2 /Domain [0 1] /N 1 /C0 [1 1 0] /C1 [0 0 0.5] >> >> >> >>`
	objects := append([]string{"<< /Type /Catalog /Pages 2 0 R >>", "", resources}, g.xobjects...)
	for i, page := range g.pages {
		objects = append(objects, stream("", strings.Join(page, "\n")),
			fmt.Sprintf("<< /Type /Page /Parent 2 0 R %s /Resources 3 0 R /Contents %d 0 R >>", g.boxes[i], len(objects)+1))
		kids += fmt.Sprintf("%d 0 R ", len(objects))
	}
	objects[1] = fmt.Sprintf("<< /Type /Pages /Count %d /Kids [%s] >>", len(g.pages), kids)
	return rendertest.Assemble("/Root 1 0 R", objects...)
}

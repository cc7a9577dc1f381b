package field

import (
	"bytes"
	"fmt"
	"image"
	"image/draw"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/boombuler/barcode"
	"github.com/boombuler/barcode/aztec"
	"github.com/boombuler/barcode/datamatrix"
	"github.com/boombuler/barcode/pdf417"
	"github.com/boombuler/barcode/qr"

	"printq/http/api"
	"printq/printer/render/rendertest"
)

// These tests set no job option, except where a document needs its charset.

// printLabels returns the dots of each label that a document prints at a Zebra with labels of the given size in dots.
func (q *queue) printLabels(t *testing.T, document []byte, width, height int) []*image.Gray {
	t.Helper()
	_, out := q.print(t, document, "")
	return zebra(t, out, width, height)
}

func TestLabelsPrintAtFullSize(t *testing.T) {
	parcel := newSite(t).addFile(t, "parcel", "speaks=zpl&media=4x6in", nil)
	for input, want := range map[string]string{ // for each label: F for a full one, t for other ink, and - if it is blank
		"4x8.pdf": "F", "blank-first.pdf": "-F", "no-scaling.pdf": "F", "return-slip.pdf": "FF", "letter-label.pdf": "Ft",
		"two-labels.pdf": "FFt", "label-on-page-2.pdf": "tF", "label-without-frame.pdf": "Ft",
	} {
		got := ""
		for _, label := range parcel.printLabels(t, Input(t, "paper/"+input), 812, 1218) {
			switch ink := rendertest.Ink(label); {
			case ink.Empty():
				got += "-"
			case ink.Dy() > 1050 && longestBar(label) > 120:
				got += "F"
			default:
				got += "t"
			}
		}
		if got != want {
			t.Errorf("%s prints %s, want %s", input, got, want)
		}
	}
}

// longestBar returns the length of the bars of a barcode in either direction, judging by the lines with many edges.
func longestBar(p *image.Gray) int {
	var rows, columns int
	count := func(n int, at func(int) uint8) int {
		edges := 0
		for i := 1; i < n; i++ {
			if at(i) != at(i-1) {
				edges++
			}
		}
		return min(1, edges/50)
	}
	same := func(n int, a, b func(int) uint8) bool {
		for i := range n {
			if a(i) != b(i) {
				return false
			}
		}
		return true
	}
	row := func(y int) func(int) uint8 { return func(x int) uint8 { return p.GrayAt(x, y).Y } }
	column := func(x int) func(int) uint8 { return func(y int) uint8 { return p.GrayAt(x, y).Y } }
	for y := 4; y < p.Rect.Dy(); y++ {
		if same(p.Rect.Dx(), row(y), row(y-4)) {
			rows += count(p.Rect.Dx(), row(y))
		}
	}
	for x := 4; x < p.Rect.Dx(); x++ {
		if same(p.Rect.Dy(), column(x), column(x-4)) {
			columns += count(p.Rect.Dy(), column(x))
		}
	}
	return max(rows, columns)
}

// The allergy stands above a box with a barcode.
func TestTextBesideAFrameIsKept(t *testing.T) {
	parcel := newSite(t).addFile(t, "parcel", "speaks=zpl&media=4x6in", nil)
	order := Input(t, "paper/order.pdf")
	labels := parcel.printLabels(t, order, 812, 1218)
	if len(labels) != 1 {
		t.Fatalf("%d labels", len(labels))
	}
	job, out := parcel.print(t, order, "crop=label")
	checkLayoutWarning(t, job, "crop=label leaves out text")
	ratio := func(p *image.Gray) float64 {
		ink := rendertest.Ink(p)
		return float64(min(ink.Dx(), ink.Dy())) / float64(max(ink.Dx(), ink.Dy()))
	}
	if whole, frame := ratio(labels[0]), ratio(zebra(t, out, 812, 1218)[0]); whole < 0.8 || frame > 0.7 {
		t.Errorf("the ink has the proportions %.2f, and those of the frame are %.2f", whole, frame)
	}
}

func TestBlankPagesAtTheEndUseNoLabels(t *testing.T) {
	s := newSite(t)
	document := Input(t, "paper/blank-pages.pdf")
	job, out := s.addFile(t, "small", "speaks=zpl&media=57x35mm", nil).print(t, document, "")
	if n := bytes.Count(out, []byte("^XA")); n != 1 || job.Pages != 1 {
		t.Errorf("%d labels have printed for %d pages", n, job.Pages)
	}
	if job, _ := s.addFile(t, "office", "speaks=ps&dpi=72", nil).print(t, document, ""); job.Pages != 5 {
		t.Errorf("%d pages have printed on office paper", job.Pages)
	}
}

// The plan of a held job counts labels, and must not choose the pages at another printer.
func TestDividedJobMovesToOfficePaper(t *testing.T) {
	s := newSite(t)
	small := s.addFile(t, "small", "speaks=zpl&media=50x25mm", nil)
	for name, options := range map[string]string{"rendered": "speaks=ps&dpi=72", "unchanged": "speaks=pdf&pjl=oneway"} {
		s.addFile(t, name, options, nil)
		job := small.hold(t, Input(t, "paper/two-labels.pdf"), "", "content-")
		if job.Pages != 3 {
			t.Fatalf("the held job has %d labels", job.Pages)
		}
		s.act(t, job, "move", map[string]string{"printer": name})
		if job = s.release(t, job); job.State != "completed" || job.Pages != 1 || len(job.Warnings) > 1 {
			t.Errorf("at the printer %s, the job is %s with %d pages: %s %v", name, job.State, job.Pages, job.Failure, job.Warnings)
		}
	}
}

// hold submits a document that must be held for a reason with that prefix, before anything prints.
func (q *queue) hold(t *testing.T, document []byte, parameters, reason string) *api.Job {
	t.Helper()
	job, err := q.submit(document, "", parameters)
	if err != nil {
		t.Fatal(err)
	}
	if job = q.settled(t, job.ID); job.State != "held" || !strings.HasPrefix(job.Reason, reason) {
		t.Fatalf("job %d is %s (%s), want held (%s): %v", job.ID, job.State, job.Reason, reason, job.Warnings)
	}
	if out := q.output(t); len(out) > 0 {
		t.Errorf("the printer got %.40q", out)
	}
	return job
}

func (s *site) act(t *testing.T, job *api.Job, action string, body any) {
	t.Helper()
	if err := s.Call(s.ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/%s", job.ID, action), body, nil); err != nil {
		t.Fatal(err)
	}
}

func (s *site) release(t *testing.T, job *api.Job) *api.Job {
	t.Helper()
	s.act(t, job, "release", nil)
	return s.settled(t, job.ID)
}

func TestMisprintsWaitForARelease(t *testing.T) {
	s := newSite(t)
	const parcel, small = "speaks=zpl&media=4x6in&dpi=203", "speaks=zpl&media=50x25mm"
	letter := onePage("/MediaBox [0 0 595 842] /Resources << /Font << /F << /Type /Font /Subtype /Type1 /BaseFont /Helvetica >> >> >>",
		"BT /F 10 Tf 50 790 Td (Take one tablet with water at night) Tj 400 -740 Td (Do not drive) Tj ET")
	for i, c := range []struct {
		options      string
		document     []byte
		reason, cure string
	}{
		{small, letter, "content-too-small", "larger paper"},
		{small, Input(t, "paper/4x8.pdf"), "content-", "larger"},
		{parcel, Input(t, "paper/barcode-font.pdf"), "content-font-replaced", "embed"},
		{parcel, Input(t, "paper/broken-picture.pdf"), "content-picture-missing", "save it"},
		{"speaks=ps&dpi=72&media=a6", Input(t, "paper/square-no-scaling.pdf"), "content-off-paper", "print-scaling=fit"},
		{parcel, []byte("Cr\xe8me"), "content-invalid-characters", "--default charset="},
		{"speaks=zpl&media=100x50mm&dpi=203", []byte("^XA^PW1200^LL1800^FO900,1500^FDfar^FS^XZ"), "document-off-label", "paper size"},
		{"speaks=zpl&media=57x32mm&dpi=203", []byte("^XA^FO20,270^FDTake one daily^FS^XZ"), "document-off-label", "paper size"},
	} {
		q := s.addFile(t, fmt.Sprint("printer", i), c.options, nil)
		if p, err := q.preview(c.document, ""); err != nil || !strings.HasPrefix(p.Reason, c.reason) || p.PNG == nil {
			t.Errorf("%s: the preview foretells %q: %v", c.reason, p.Reason, err)
		}
		job := q.hold(t, c.document, "", c.reason)
		if !strings.Contains(job.Failure, c.cure) || job.WaitCause != "misprint" || !strings.Contains(job.Waits, "prints it anyway") {
			t.Errorf("%s: the job says %s", c.reason, job.Waits)
		}
		reason := job.Reason
		job = s.release(t, job)
		warned := slices.ContainsFunc(job.Warnings, func(w api.Warning) bool { return w.Code == reason })
		if job.State != "completed" || len(q.output(t)) == 0 || !warned {
			t.Errorf("%s: after its release, the job is %s: %v", c.reason, job.State, job.Warnings)
		}
	}
}

// A release accepts only what the person has been told.
func TestMovedJobIsJudgedAgain(t *testing.T) {
	s := newSite(t)
	s.addFile(t, "smaller", "speaks=zpl&media=40x20mm", nil)
	s.addFile(t, "parcel", "speaks=zpl&media=4x6in", nil)
	job := s.addFile(t, "small", "speaks=zpl&media=50x25mm", nil).hold(t, Input(t, "paper/4x8.pdf"), "", "content-")
	for _, c := range [][2]string{{"smaller", "held"}, {"parcel", "completed"}} {
		s.act(t, job, "move", map[string]string{"printer": c[0]})
		if job = s.release(t, job); job.State != c[1] || c[1] == "completed" && len(job.Warnings) > 0 {
			t.Fatalf("at the printer %s, the job is %s: %v", c[0], job.State, job.Warnings)
		}
	}
}

// edgesIn counts the changes between black and white in the rows of an area.
func edgesIn(p *image.Gray, area image.Rectangle) (n int) {
	for y := area.Min.Y; y < area.Max.Y; y++ {
		for x := area.Min.X + 1; x < area.Max.X; x++ {
			if p.GrayAt(x, y) != p.GrayAt(x-1, y) {
				n++
			}
		}
	}
	return n
}

func TestTextAndCodesOnTintsAreClear(t *testing.T) {
	label := newSite(t).addFile(t, "labels", "speaks=zpl&media=4x2in", nil).printLabels(t, Input(t, "paper/colors.pdf"), 812, 406)[0]
	for name, area := range map[string]image.Rectangle{"gray": image.Rect(40, 22, 400, 30), "red": image.Rect(40, 100, 400, 108)} {
		if n := edgesIn(label, area); n != 0 {
			t.Errorf("the %s background above the text has %d edges", name, n)
		}
	}
	if edgesIn(label, image.Rect(600, 22, 760, 70)) == 0 {
		t.Error("the plain part of the gray band has lost its pattern")
	}
	black := edgesIn(label, image.Rect(570, 200, 780, 380))
	for name, left := range map[string]int{"gray": 30, "amber": 300} {
		if n := edgesIn(label, image.Rect(left, 200, left+210, 380)); n > black*21/20 || n < black*19/20 {
			t.Errorf("the %s code has %d edges, and the black one %d", name, n, black)
		}
	}
}

func TestBareBarcodeKeepsItsQuietZones(t *testing.T) {
	label := newSite(t).addFile(t, "labels", "speaks=zpl&media=50x25mm", nil).printLabels(t, Input(t, "paper/bare-bars.png"), 400, 200)[0]
	ink := rendertest.Ink(label)
	if quiet := 10 * ink.Dx() / 90; ink.Min.X < quiet || 400-ink.Max.X < quiet || readCode128(label) == "" {
		t.Errorf("the bars cover %v", ink)
	}
}

// narrowest returns the shortest run of black or white dots in the middle row of a picture's ink.
func narrowest(p *image.Gray) int {
	ink := rendertest.Ink(p)
	least, run := ink.Dx(), 0
	for x, y := ink.Min.X, (ink.Min.Y+ink.Max.Y)/2; x < ink.Max.X; x++ {
		if run++; p.GrayAt(x, y) != p.GrayAt(x+1, y) {
			least, run = min(least, run), 0
		}
	}
	return least
}

func TestFineLinearCodesGrow(t *testing.T) {
	const (
		ean   = "10100011010100111010111101111010001001011001101010100001010000101000010111010010000101100110101"
		addOn = "10110110001010100111010011101010100111010110001"
	)
	bars := ""
	for i, module := range ean + strings.Repeat("0", 9) + addOn {
		if height := 50 - 8*min(1, i/len(ean)); module == '1' { // the digits of an add-on are above it
			bars += fmt.Sprintf("%g 40 0.5 %d re ", 80+0.5*float64(i), height)
		}
	}
	q := newSite(t).addFile(t, "labels", "speaks=zpl&media=4x2in", nil)
	for name, document := range map[string][]byte{
		"DataBar": Input(t, "paper/databar.pdf"), "Codabar": Input(t, "paper/codabar.pdf"), "add-on": onePage("/MediaBox [0 0 288 144]", bars+"f"),
	} {
		label := q.printLabels(t, document, 812, 406)[0]
		if n := narrowest(label); n != 2 {
			t.Errorf("the narrowest element of the %s has %d dots", name, n)
		}
		if width := rendertest.Ink(label).Dx(); name == "add-on" && width != 2*(len(ean)+9+len(addOn)) {
			t.Errorf("the EAN and its add-on have %d dots", width)
		}
	}
}

func TestFineMatrixCodesGrowOrWait(t *testing.T) {
	const text = "LOT 4711 EXP 2029-05"
	must := func(code barcode.Barcode, err error) image.Image {
		if err != nil {
			t.Fatal(err)
		}
		return code
	}
	q := newSite(t).addFile(t, "labels", "speaks=zpl&media=4x2in", nil)
	for name, code := range map[string]image.Image{
		"Data Matrix": must(datamatrix.Encode(text)), "QR": must(qr.Encode(text, qr.M, qr.Auto)),
		"Aztec": must(aztec.Encode([]byte(text), 33, 0)), "PDF417": must(pdf417.Encode(text, 2)),
	} {
		size, modules := code.Bounds().Size(), ""
		want := image.NewGray(image.Rectangle{Max: size})
		draw.Draw(want, want.Rect, code, image.Point{}, draw.Src)
		for i, shade := range want.Pix {
			if shade == 0 {
				modules += fmt.Sprintf("%d %d 1 1 re ", i%size.X, size.Y-1-i/size.X)
			}
		}
		const fine = "0.48 0 0 0.48 60 40 cm " // 1.35 dots
		label := q.printLabels(t, onePage("/MediaBox [0 0 288 144]", fine+modules+"f"), 812, 406)[0]
		ink := rendertest.Ink(label)
		for i, shade := range want.Pix {
			if at := ink.Min.Add(image.Pt(i%size.X, i/size.X).Mul(2)); ink.Size() != size.Mul(2) || label.GrayAt(at.X, at.Y).Y != shade {
				t.Errorf("%s: %v modules cover %v, or module %d is wrong", name, size, ink, i)
				break
			}
		}
		frame := fmt.Sprintf("2 w -7 -7 %d %d re S", size.X+14, size.Y+14)
		if name != "Data Matrix" && name != "Aztec" { // these need less room
			q.hold(t, onePage("/MediaBox [0 0 288 144]", fine+modules+"f "+frame), "", "content-barcode-too-fine")
		}
	}
	parcel := q.addFile(t, "parcel", "speaks=zpl&media=4x6in", nil)
	label := parcel.printLabels(t, Input(t, "paper/fine-datamatrix.pdf"), 812, 1218)[0]
	draw.Draw(label, image.Rect(0, 0, 812, 120), image.White, image.Point{}, draw.Src) // its caption
	if n := narrowest(label); n != 2 {
		t.Errorf("the modules of the Data Matrix have %d dots", n)
	}
}

func TestStatedCharsetIsBelieved(t *testing.T) {
	s := newSite(t)
	q := s.addFile(t, "labels", "speaks=zpl&media=4x2in", nil)
	for _, c := range [][3]string{
		{"name-1250.txt", "windows-1250", "RÓŻA NOWAK"},
		{"yen-sjis.txt", "shift_jis", "合計 ¥1,200"},
		{"name-gbk.txt", "gbk", "叶伟\nBed 4"},
		{"brand-1252.txt", "windows-1252", "PURÉ® 200 G"},
		{"utf16.txt", "utf-16le", "Иванов Пётр\nПалата 4"},
	} {
		job, got := q.print(t, Input(t, "paper/"+c[0]), "charset="+c[1])
		if _, want := q.print(t, []byte(c[2]+"\n"), ""); !bytes.Equal(got, want) || len(job.Warnings) > 0 {
			t.Errorf("%s does not print as %s: %v", c[0], c[2], job.Warnings)
		}
	}
	if _, err := s.addFile(t, "till", "speaks=escpos", nil).submit(Input(t, "paper/utf16.txt"), "text/plain", ""); !strings.Contains(fmt.Sprint(err), "charset") {
		t.Errorf("UTF-16 without a mark: %v", err)
	}
}

func TestUTF8InPrinterLanguages(t *testing.T) {
	s := newSite(t)
	labels, till, star := s.addFile(t, "labels", "speaks=zpl", nil), s.addFile(t, "till", "speaks=escpos", nil), s.addFile(t, "star", "speaks=starprnt", nil)
	const qrCode = "\x1d(k\x05\x001P0é"
	for _, c := range []struct {
		printer                 *queue
		document, options, want string // want is empty if the document stays as it is
	}{
		{labels, string(Input(t, "paper/accents.zpl")), "", "^XA^CI28^FO30,30^A0N,60,60^FDZoë González^FS^CI0^XZ"},
		{labels, "^XA^FH^FD5 _C2_B5g^FS^XZ", "", "^XA^CI28^FH^FD5 _C2_B5g^FS^CI0^XZ"},
		{labels, "^XA^FDZoë^FS^XZ", "raw=true", ""},
		{labels, "^XA^CI27^FDZoë^FS^XZ", "", ""},
		{labels, "^XA^FDZo\x89^FS^XZ", "", ""},
		{labels, "^XA^CI0^XZ^XA^CI0^FDZoë^FS^XZ", "", "^XA^CI0^XZ^XA^CI28^CI0^CI28^FDZoë^FS^CI0^XZ"},
		{labels, "^XA^JUS^FDZoë^FS^XZ", "", "^XA^JUS^CI28^FDZoë^FS^CI0^XZ"},
		{labels, "^XA^FDZoë^FS^JUS^XZ", "", "^XA^CI28^FDZoë^FS^CI0^JUS^XZ"},
		{labels, "^XA^CI0,36,35^FDZoë^FS^XZ", "", ""},
		{labels, "^XA^FDZo\xeb^FS^FH^FD_B5g_5E^FS^BQN^FDQA,\xeb^FS^XZ", "charset=windows-1252", "^XA^CI28^FDZoë^FS^FH^FDµg_5E^FS^BQN^FDQA,\xeb^FS^CI0^XZ"},
		{labels, "^XA^FD\x83\x5e^FS^XZ", "charset=shift_jis", "^XA^CI28^FDタ^FS^CI0^XZ"},
		{labels, "^XA^FD\x98\x9e^FS^XZ", "charset=cp857", "^XA^CI28^FDİŞ^FS^CI0^XZ"},
		{labels, "^XA^CI27^FDZo\xeb^FS^XZ", "charset=windows-1252", ""},
		{till, "\x1b@\x1bt\x00é\n\x1bt\x00è\n", "", "\x1b@\x1bt\x00\x1c.\x1bt\x00\x82\n\x1bt\x00\x1c.\x1bt\x00\x8a\n\x1b@"},
		{till, "\x1b@Cr\xe8me\n\x1bp\x00\x19\xfa", "charset=windows-1252", "\x1b@Cr\x1c.\x1bt\x00\x8ame\n\x1bp\x00\x19\xfa\x1b@"},
		{till, "\x1b@é\n", "charset=us-ascii", "\x1b@\x1c.\x1bt\x00\x82\n\x1b@"},
		{till, "\x1b@\x1bt\x10Cr\xe8me\n\x1dV\x00", "charset=windows-1252", ""},
		{till, string(Input(t, "paper/cut.txt")), "", "Cr\x1c.\x1bt\x00\x8ame br\x96l\x82e 4,50 \x1c.\x1bt\x13\xd5\n\n\n\x1dV\x00\x1b@"},
		{till, "\x1b@é\n" + qrCode + "\x1bp\x00\x19\xfa", "", "\x1b@\x1c.\x1bt\x00\x82\n" + qrCode + "\x1bp\x00\x19\xfa\x1b@"},
		{till, "\x1b@\x1bt\x10é\n\x1dV\x00", "", ""},
		{till, "\x1b@Cr\x8ame\n\x1dV\x00", "", ""},
		{till, "\x1b@é\n\x1dV\x00", "raw=true", ""},
		{star, "\x1b@\x1b\x1da\x01é\n\x1bd\x03", "", "\x1b@\x1b\x1da\x01\x1b\x1dt\x01\x82\n\x1bd\x03\x1b@"},
	} {
		if c.want == "" {
			c.want = c.document
		}
		if job, got := c.printer.print(t, []byte(c.document), c.options); !strings.Contains(string(got), c.want) || len(job.Warnings) > 0 {
			t.Errorf("%q becomes %q, want %q: %v", c.document, got, c.want, job.Warnings)
		}
	}

	const asBytes = "\x1b@Cr\x8ame\n\x1dV\x00"
	job, err := till.submit([]byte(asBytes), "text/plain; charset=ISO-8859-1", "")
	if err != nil {
		t.Fatal(err)
	}
	if till.settled(t, job.ID); string(till.output(t)) != asBytes {
		t.Error("the printer's own code page was converted")
	}
	if _, err := labels.submit([]byte("^XA^FD\x81^FS^XZ"), "text/plain; charset=windows-1252", ""); !strings.Contains(fmt.Sprint(err), "not valid in") {
		t.Errorf("a byte that the character set lacks gives %v", err)
	}

	// No common code page has these letters. The 30 of them need two lines, of 48 and 12 columns.
	_, got := till.print(t, []byte("\x1b@"+strings.Repeat("拉面", 15)+"\n\x1dV\x00"), "")
	first, second := bytes.Index(got, []byte("\x1b*\x21\x40\x02")), bytes.Index(got, []byte("\n\x1b*\x21\x90\x00"))
	if first < 0 || second != first+5+3*576 || bytes.Count(got[first:second], []byte{0}) > 3*576*2/3 {
		t.Errorf("the images begin at %d and %d, or are blank", first, second)
	}
}

func TestWhatIsNoDocumentIsRefused(t *testing.T) {
	q := newSite(t).addFile(t, "office", "speaks=pcl&dpi=75", nil)
	_, headerless, _ := bytes.Cut(Input(t, "paper/broken-picture.pdf"), []byte("\n"))
	for _, c := range [][3]string{
		{"https://files.example/label.pdf", "text/uri-list", "send the document itself"},
		{"file=label.pdf", "application/x-www-form-urlencoded", "multipart/form-data"},
		{string(headerless), "", "without its header"},
	} {
		if _, err := q.submit([]byte(c[0]), c[1], ""); !strings.Contains(fmt.Sprint(err), c[2]) {
			t.Errorf("%.30q: %v", c[0], err)
		}
	}
	job := q.hold(t, bytes.Repeat([]byte("é\f"), 100_001), "", "text-too-long")
	if !strings.Contains(job.Failure, "100,000 pages") {
		t.Error(job.Failure)
	}
}

// The second of three labels has no room for its barcode. Only rendering shows that.
func TestMisprintInTheMiddleOfAJob(t *testing.T) {
	q := newSite(t).addFile(t, "labels", "speaks=zpl&media=4x2in", nil)
	bars, x := "45 35 58 50 re S ", 50.0
	for i, digit := range "2112322122221221321321311131233112222412111141132331112" {
		width := float64(digit-'0') * 0.48
		if i%2 == 0 {
			bars += fmt.Sprintf("%f 40 %f 40 re f ", x, width)
		}
		x += width
	}
	job, err := q.submit(rendertest.PDF("9 9 20 20 re f", bars, "9 9 40 40 re f"), "", "")
	if err != nil {
		t.Fatal(err)
	}
	if job = q.settled(t, job.ID); job.Reason != "content-barcode-too-fine" || job.Printed > 1 || !strings.Contains(job.Failure, "page 2") {
		t.Fatalf("the job is %s (%s) after %d labels", job.State, job.Reason, job.Printed)
	}
	job = q.release(t, job)
	if labels := bytes.Count(q.output(t), []byte("^GF")); job.State != "completed" || labels != 3 {
		t.Errorf("the job is %s (%s), and %d labels have printed", job.State, job.Reason, labels)
	}
}

func TestSheetsOfLabels(t *testing.T) {
	label := func(x, y int, frame string) string {
		content := fmt.Sprintf("q 1 0 0 1 %d %d cm %s 5 330 60 6 re 5 200 230 2 re 5 5 40 4 re ", x, y, frame)
		for bar := 0; bar < 200; bar += 5 {
			content += fmt.Sprintf("%d 60 %d 80 re ", 20+bar, 1+bar*bar/5%3)
		}
		return content + "f Q "
	}
	const frame, cut = "0 0 240 345 re S", "q [4 3] 0 d 10 420 m 585 420 l S Q "
	q := newSite(t).addFile(t, "parcel", "speaks=zpl&media=4x6in", nil)
	for name, c := range map[string]struct {
		content string
		labels  int
	}{
		"frames that nearly touch": {label(10, 480, frame) + label(255, 480, frame) + label(10, 130, frame), 3},
		"no frames":                {label(10, 480, "") + label(260, 480, "") + label(10, 120, "") + label(260, 120, ""), 4},
		"instructions":             {label(10, 480, "") + cut + "20 380 200 3 re 20 370 90 3 re f", 1},
		"a customs form":           {label(10, 480, frame) + cut + "20 100 340 230 re S", 2},
	} {
		if n := len(q.printLabels(t, onePage("/MediaBox [0 0 595 842]", c.content), 812, 1218)); n != c.labels {
			t.Errorf("%s: %d labels, want %d", name, n, c.labels)
		}
	}
}

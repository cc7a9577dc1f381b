package devices

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"image"
	"image/draw"
	"image/png"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/paper"
	"printq/printer/render/rendertest"
)

// behindPrintServer is a LaserJet 4 whose print server passes on no answers.
func behindPrintServer() emulator.Options {
	o := emulator.LaserJet4
	o.PJL = emulator.PJLMute
	return o
}

// owners are people with a printer that does not say what it is. They look for its name in docs/printing/devices.md, and give its kind.
// A TM-T20 answers queries as a TM-T88V does; its own emulator answers none. Likewise, a ZD420 counts labels as a ZT410 does.
var owners = map[string]emulator.Options{
	"ZD420": emulator.ZebraZT410, "LaserJet 4": behindPrintServer(), "HL-L5100DN": emulator.BrotherHLL5100DN, "TM-T20": emulator.EpsonTMT88V,
}

// An owner has a printer and uses the command line.
type owner struct {
	t       *testing.T
	ctx     context.Context
	cluster *harness.Cluster
	printer *emulator.JetDirect
	name    string // of the printer
	addr    string
}

func newOwner(ctx context.Context, t *testing.T, c *harness.Cluster, name string, o emulator.Options) *owner {
	t.Helper()
	w := &owner{t: t, ctx: ctx, cluster: c, printer: emulator.NewJetDirect(o), name: name}
	t.Cleanup(func() { w.printer.Close() })
	var err error
	if w.addr, err = w.printer.Start(); err != nil {
		t.Fatal(err)
	}
	return w
}

func (w *owner) printq(args ...string) harness.Outcome {
	w.t.Helper()
	return harness.Command(w.ctx, w.t, append(args, "--server", w.cluster.Members[0].Addr)...)
}

// mustSet makes or changes the printer. The device is as in docs/printing/devices.md, with HOST instead of an address. If the leader changes in
// the middle of a page, as on a slow machine, the page is printed again.
func (w *owner) mustSet(device string) {
	w.t.Helper()
	if out := w.printq("printer", "set", w.name, "--in-doubt", "reprint", "--device", strings.Replace(device, "HOST", w.addr, 1)); out.Code != 0 {
		w.t.Fatal(out.Stderr)
	}
}

// print prints a file and returns what came out.
func (w *owner) print(file string, data []byte) *image.Gray {
	w.t.Helper()
	file = filepath.Join(w.t.TempDir(), file)
	if err := os.WriteFile(file, data, 0o600); err != nil {
		w.t.Fatal(err)
	}
	before := len(w.printer.Pages())
	end, _ := w.ctx.Deadline()
	wait := time.Until(end) * 9 / 10 // then the command has time to say what the job waits for
	if out := w.printq("submit", file, "-p", w.name, fmt.Sprint("--wait=", wait)); out.Code != 0 {
		w.t.Fatalf("%s: %s%s", file, out.Stdout, out.Stderr)
	}
	return w.picture(before)
}

// picture returns the last page since then. All others must be pictures, too.
func (w *owner) picture(before int) (picture *image.Gray) {
	w.t.Helper()
	pages, err := w.printer.Wait(w.ctx, func(pages []emulator.Page) bool { return len(pages) > before })
	if err != nil {
		w.t.Fatalf("no page came out: %v", err)
	}
	for _, page := range pages[before:] {
		if picture, err = paper.Picture(page.Data); err != nil {
			w.t.Fatal(err)
		}
	}
	return picture
}

// TestOwners prints a PDF, a name and a photo on printers that behave as their manuals say.
func TestOwners(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	page, err := os.ReadFile("../../docs/printing/devices.md")
	if err != nil {
		t.Fatal(err)
	}
	c := harness.StartCluster(ctx, t)
	for model, o := range owners {
		t.Run(model, func(t *testing.T) {
			w := newOwner(ctx, t, c, strings.ReplaceAll(model, " ", "-"), o)
			row := regexp.MustCompile(`(?m)^\|[^|]*` + model + `[^|]*\| .(\w+). \|`).FindSubmatch(page)
			if row == nil {
				t.Fatal("docs/printing/devices.md does not name the kind")
			}
			if out := w.printq("printer", "add", w.name, "socket://"+w.addr, "--in-doubt", "reprint", "--kind", string(row[1])); out.Code != 0 {
				t.Fatal(out.Stderr)
			}
			if code, whole := rendertest.ReadCode(w.print("report.pdf", rendertest.Coded(0x1234))); code != 0x1234 || !whole {
				t.Errorf("the PDF shows %#x, %v", code, whole)
			}
			if ink := rendertest.Ink(w.print("name.txt", []byte("山田 太郎\n"))); ink.Empty() || ink.Min.X == 0 {
				t.Errorf("the name is missing or cut off: %v", ink)
			}
			photo := w.print("photo.png", frame(t))
			ink := rendertest.Ink(photo)
			middle := photo.GrayAt((ink.Min.X+ink.Max.X)/2, (ink.Min.Y+ink.Max.Y)/2).Y
			if wide, high := ink.Dx(), ink.Dy(); middle != 0xff || max(wide-high, high-wide) > high/100 {
				t.Errorf("the photo of a square is %v, and %d in the middle", ink, middle)
			}
		})
	}
}

// frame returns a photo of a black square with a white one in its middle.
func frame(t *testing.T) []byte {
	photo := image.NewGray(image.Rect(0, 0, 400, 400))
	draw.Draw(photo, image.Rect(100, 100, 300, 300), image.White, image.Point{}, draw.Src)
	var b bytes.Buffer
	if err := png.Encode(&b, photo); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// TestWrongDevices sets devices as an owner might who has not read the page. No garbage may come out. The job says what to change,
// and is printed then.
func TestWrongDevices(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	c := harness.StartCluster(ctx, t)
	for i, u := range []struct {
		printer             emulator.Options
		wrong, right, words string
	}{
		{emulator.EpsonTMT20, "socket://HOST", "socket://HOST?speaks=escpos", "--kind"},
		{behindPrintServer(), "socket://HOST", "socket://HOST?speaks=pcl", "--kind"},
		{emulator.LaserJet4, "socket://HOST?speaks=pclxl", "socket://HOST?pjl=auto", "change speaks=pclxl"},
		{emulator.LaserJet4, "socket://HOST?pjl=auto&dpi=1200", "socket://HOST?pjl=auto", "only 75, 100, 150, 200, 300 and 600"},
	} {
		t.Run(fmt.Sprint(i+1, " ", u.wrong), func(t *testing.T) {
			w := newOwner(ctx, t, c, fmt.Sprint("wrong-", i+1), u.printer)
			w.mustSet(u.wrong)
			d := &harness.Document{Printer: w.name, Name: "report", Key: rand.Text(), Copies: 1, Data: harness.InMemory(rendertest.Coded(0x1234)), Pages: make([]harness.Body, 1)}
			if _, err := d.Send(ctx, c.Client); err != nil {
				t.Fatal(err)
			}
			j, err := c.WaitJob(ctx, d.Job, func(j *api.Job) bool { return strings.Contains(j.Waits, u.words) })
			if err != nil {
				t.Fatalf("nobody says %q: %v\n%s", u.words, err, c.Describe([]uint64{d.Job}))
			}
			w.mustSet(u.right)
			if j.State == "held" {
				w.printq("job", "release", fmt.Sprint(d.Job))
			}
			if _, err := c.WaitJob(ctx, d.Job, harness.Ended); err != nil {
				t.Fatalf("%v\n%s", err, c.Describe([]uint64{d.Job}))
			}
			if code, whole := rendertest.ReadCode(w.picture(0)); code != 0x1234 || !whole {
				t.Errorf("the PDF shows %#x, %v", code, whole)
			}
		})
	}
}

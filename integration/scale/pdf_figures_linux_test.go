package scale

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// TestPDFFigures measures how soon a PDF comes out on a printer that gets drawn pages, and the memory that this takes. It needs
// a quiet machine and fails for no figure.
func TestPDFFigures(t *testing.T) {
	if !testsize.Long() {
		t.Skip("it only measures: PRINTQ_LONG=1 go test ./integration/scale -run PDFFigures -v")
	}
	ctx := harness.Within(t, 3*time.Minute)
	c := harness.StartCluster(ctx, t)
	p := newSink(t)
	if err := c.Call(ctx, http.MethodPut, "/v1/printers/office", api.PrinterSettings{Device: p.uri}, nil); err != nil {
		t.Fatal(err)
	}
	for i := range 6 {
		accepted, began := p.print(ctx, c, heavyPDF(20, 10<<10, uint64(i)))
		t.Logf("PDF %d, 200 KiB: accepted after %v, and the first byte at the printer %v after the submit", i+1, accepted, began)
	}
	peak := watchAll(c)
	accepted, began := p.print(ctx, c, heavyPDF(100, 5<<20, 7))
	t.Logf("500 MiB: accepted after %v, and the first byte at the printer %v later; no process had more than %d MiB",
		accepted, began-accepted, peak()>>20)
}

// A sink is a printer that only knows when data arrives.
type sink struct {
	uri     string
	arrived chan time.Time
}

func newSink(t *testing.T) *sink {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	s := &sink{"socket://" + l.Addr().String() + "?pjl=off&speaks=pclxl", make(chan time.Time)}
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go s.swallow(conn)
		}
	}()
	return s
}

func (s *sink) swallow(conn net.Conn) {
	defer conn.Close()
	data := make([]byte, 64<<10)
	for {
		if _, err := conn.Read(data); err != nil {
			return
		}
		select {
		case s.arrived <- time.Now():
		default: // nobody waits
		}
	}
}

// print submits a document, and returns when it was accepted and when its first byte arrived. It then waits for its end.
func (s *sink) print(ctx context.Context, c *harness.Cluster, d *harness.Document) (accepted, arrived time.Duration) {
	c.T.Helper()
	began, first := time.Now(), make(chan time.Time, 1)
	go func() { first <- <-s.arrived }()
	r := d.Request()
	r.Timeout = 5 * time.Minute
	if _, err := d.SendAs(ctx, c.Client, r); err != nil {
		c.T.Fatal(err)
	}
	accepted = harness.Since(began)
	j, err := c.WaitJob(ctx, d.Job, func(j *api.Job) bool { return j.Printed > 0 || api.Ended(j.State) || j.State == "held" })
	if err != nil || j.Printed == 0 {
		c.T.Fatalf("%+v, %v", j, err)
	}
	select {
	case at := <-first:
		arrived = at.Sub(began).Round(time.Millisecond)
	case <-ctx.Done():
		c.T.Fatal("no data arrived at the printer")
	}
	if err := c.Call(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", d.Job), struct{}{}, nil); err != nil && !api.Ended(j.State) {
		c.T.Fatal(err)
	}
	if _, err := c.WaitJob(ctx, d.Job, harness.Ended); err != nil {
		c.T.Fatal(err)
	}
	return accepted, arrived
}

// watchAll looks at the memory of all members and their children. The function that it returns stops that, and returns the most
// that one process had.
func watchAll(c *harness.Cluster) (stop func() int64) {
	ctx, cancel := context.WithCancel(c.T.Context())
	most := make(chan int64)
	go func() {
		peak := int64(0)
		for ctx.Err() == nil {
			for _, m := range c.Members {
				process := filepath.Join("/proc", fmt.Sprint(m.Process.Cmd.Process.Pid))
				peak = max(peak, peakOf(process))
				tasks, _ := filepath.Glob(filepath.Join(process, "task", "*", "children"))
				for _, task := range tasks {
					children, _ := os.ReadFile(task)
					for child := range strings.FieldsSeq(string(children)) {
						peak = max(peak, peakOf(filepath.Join("/proc", child)))
					}
				}
			}
			harness.Sleep(ctx, 50*time.Millisecond)
		}
		most <- peak
	}()
	return func() int64 { cancel(); return <-most }
}

// peakOf returns the most memory that a process has had, in bytes, or 0 if it has ended.
func peakOf(process string) (kilobytes int64) {
	status, _ := os.ReadFile(filepath.Join(process, "status"))
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	_, _ = fmt.Sscan(peak, &kilobytes)
	return kilobytes << 10
}

// heavyPDF returns a PDF whose pages are pictures of random dots, each of about size bytes.
func heavyPDF(pages, size int, seed uint64) *harness.Document {
	const width = 1024
	var parts []harness.Body
	var offsets []int64
	var at int64
	add := func(b harness.Body) { parts, at = append(parts, b), at+b.Size }
	text := func(format string, args ...any) { add(harness.InMemory(fmt.Appendf(nil, format, args...))) }
	object := func(format string, args ...any) {
		offsets = append(offsets, at)
		text("%d 0 obj\n"+format, append([]any{len(offsets)}, args...)...)
	}
	text("%%PDF-1.7\n")
	object("<</Type/Catalog/Pages 2 0 R>>endobj\n")
	var kids strings.Builder
	for page := range pages {
		fmt.Fprintf(&kids, "%d 0 R ", 3+3*page)
	}
	object("<</Type/Pages/Count %d/Kids[%s]/MediaBox[0 0 595 842]>>endobj\n", pages, &kids)
	for page := range pages {
		object("<</Type/Page/Parent 2 0 R/Contents %d 0 R/Resources<</XObject<</I %d 0 R>>>>>>endobj\n", 4+3*page, 5+3*page)
		const content = "595 0 0 842 0 0 cm /I Do"
		object("<</Length %d>>stream\n%s\nendstream endobj\n", len(content), content)
		height := size / width
		object("<</Type/XObject/Subtype/Image/Width %d/Height %d/ColorSpace/DeviceGray/BitsPerComponent 8/Length %d>>stream\n", width, height, width*height)
		add(harness.Noise("", int64(width*height), seed<<32+uint64(page)))
		text("\nendstream endobj\n")
	}
	start := at
	text("xref\n0 %d\n0000000000 65535 f \n", len(offsets)+1)
	for _, offset := range offsets {
		text("%010d 00000 n \n", offset)
	}
	text("trailer<</Size %d/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n", len(offsets)+1, start)
	d := harness.PDFLike("office", fmt.Sprintf("%d pages", pages), 0, seed)
	d.Data = joined(parts...)
	return d
}

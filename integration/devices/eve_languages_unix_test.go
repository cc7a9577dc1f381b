//go:build unix

package devices

import (
	"bytes"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// TestEveGetsItsLanguage prints three copies of a PDF on CUPS's sample printer, which takes neither PDF nor a raster.
func TestEveGetsItsLanguage(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 120*time.Second)
	if _, err := exec.LookPath("gs"); err != nil {
		missing(t, "Ghostscript is not installed")
	}
	postScriptPages := func(file string, _ []byte) int {
		out, err := exec.Command("gs", "-q", "-dBATCH", "-dNOPAUSE", "-r20", "-sDEVICE=bbox", file).CombinedOutput()
		if err != nil {
			t.Errorf("%v: %s", err, out)
		}
		return bytes.Count(out, []byte("%%BoundingBox"))
	}
	c := harness.StartCluster(ctx, t)
	for _, l := range []struct {
		name, format string
		pages        func(file string, data []byte) int
	}{
		{"pcl", "application/vnd.hp-PCL", func(_ string, data []byte) int { return bytes.Count(data, []byte("\x1b*rC\f")) }},
		{"ps", "application/postscript", postScriptPages},
	} {
		uri, kept := eveningPrinter(ctx, t, 0, l.format, 3)
		if err := c.Call(ctx, http.MethodPut, "/v1/printers/"+l.name, api.PrinterSettings{Device: uri}, nil); err != nil {
			t.Fatal(err)
		}
		d := onePagePDF(l.name)
		d.Copies = 3
		if _, err := d.Send(ctx, c.Client); err != nil {
			t.Fatal(err)
		}
		if j, err := c.WaitJob(ctx, d.Job, func(j *api.Job) bool { return api.Ended(j.State) || j.State == "held" }); err != nil || j.State != "completed" {
			t.Fatalf("%s: %+v, %v", l.name, j, err)
		}
		var counts []int
		files, _ := filepath.Glob(filepath.Join(kept, "*"))
		for _, file := range files {
			if data, _ := os.ReadFile(file); len(data) > 0 { // the output of its command is empty
				counts = append(counts, l.pages(file, data))
			}
		}
		if len(counts) != 1 || counts[0] != 3 {
			t.Errorf("%s: documents of %v pages, want one of 3", l.name, counts)
		}
	}
}

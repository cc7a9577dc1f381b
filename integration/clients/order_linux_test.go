package clients

import (
	"bytes"
	"fmt"
	"image"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/printer/render/rendertest"
)

// A driverless queue orders pages itself and leaves the copies to the printer. A raw queue passes all options on. Either way,
// each is applied once.
func TestOrderThroughCUPS(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	if _, err := os.Stat(filepath.Join(harness.CUPSBinaries, "filter", "pdftopdf")); err != nil {
		harness.CUPSMissing(t, "CUPS's filter pdftopdf")
	}
	if _, ok := harness.LookPath("gs"); !ok {
		harness.CUPSMissing(t, "gs")
	}
	c := harness.StartCluster(ctx, t)
	s := startCUPS(ctx, t, c.Launcher)
	file := filepath.Join(c.Dir, "office.ps")
	if err := c.Call(ctx, http.MethodPut, "/v1/printers/office", api.PrinterSettings{Device: "file:" + file + "?speaks=ps&pjl=off&dpi=72"}, nil); err != nil {
		t.Fatal(err)
	}
	uri := "ipp://" + c.Members[0].Addr + "/ipp/print/office"
	s.do(ctx, "lpadmin", "-p", "raw", "-E", "-v", uri+"?waitjob=false&waitprinter=false")
	s.addDriverless(ctx, "driverless", uri+"?waitjob=false&waitprinter=false")
	pdf, read := s.file("four.pdf", string(rendertest.Coded(1, 2, 3, 4))), 0
	for way, to := range map[string]string{"driverless": "-d driverless", "raw": "-d raw", "direct": "-h " + c.Members[0].Addr + " -d office"} {
		for options, want := range map[string]string{
			"-n 2":                  "12341234",
			"-n 2 -o collate=false": "11223344",
			"-n 2 -o multiple-document-handling=separate-documents-uncollated-copies": "11223344",
			"-n 2 -o collate=true -o page-delivery=reverse-order":                     "43214321",
			"-o page-set=even -o outputorder=reverse":                                 "42",
		} {
			name := way + " " + options
			s.do(ctx, "lp", append(strings.Fields(to+" "+options), "-t", name, pdf)...)
			var job api.Job
			harness.Until(ctx, t, name+" is completed", func() bool {
				jobs := jobsOf(ctx, c, "office")
				if len(jobs) > 0 {
					job = jobs[0]
				}
				return strings.HasSuffix(job.Name, name) && job.State == "completed"
			})
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if got := codesIn(t, data[read:]); got != want {
				t.Errorf("%s: %s, want %s; the job has %d copies and %v", name, got, want, job.Copies, job.Options)
			}
			read = len(data)
		}
	}
}

// codesIn returns the numbers on the A4 pages of a PostScript document, as Ghostscript prints them.
func codesIn(t *testing.T, postScript []byte) (codes string) {
	t.Helper()
	const width, height = 298, 421
	gs := exec.CommandContext(t.Context(), "gs", "-q", "-r36", fmt.Sprintf("-g%dx%d", width, height), "-dFIXEDMEDIA", "-sDEVICE=pgmraw", "-o", "-", "-")
	gs.Stdin = bytes.NewReader(postScript)
	out, err := gs.Output()
	if err != nil {
		t.Fatalf("gs: %v", err)
	}
	for _, page := range bytes.Split(out, []byte("P5\n"))[1:] {
		code, _ := rendertest.ReadCode(&image.Gray{Pix: page[len(page)-width*height:], Stride: width, Rect: image.Rect(0, 0, width, height)})
		codes += fmt.Sprint(code)
	}
	return codes
}

//go:build unix

package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"printq/http/api"
	"printq/integration/cups"
	"printq/integration/emulator"
	"printq/printer/render/rendertest"
)

const (
	cupsName     = "CUPS"
	wardPrinters = 10
)

// A ward is a print server with emulated label printers of 4 by 6 inches at 203 dpi, which print at once.
type ward struct {
	name     string
	addr     string // for lp
	printers []*emulator.JetDirect
	printed  []int // labels, by printer
	stop     func() error
}

// openWards starts each build of printq, and then CUPS. The caller closes the wards, also after an error.
func openWards(ctx context.Context, o options, dir string, progress io.Writer) (wards []*ward, err error) {
	cupsd, err := cups.Find()
	if err != nil {
		return nil, err
	}
	systems, err := build(ctx, options{printq: o.printq, against: o.against}, dir, progress)
	if err != nil {
		return nil, err
	}
	for i, s := range systems {
		name, args := fmt.Sprint("labels-", i+1), s.args
		s.args = func(c *cluster, i int) []string { return append(args(c, i), "--device-net", "127.0.0.1") }
		c, err := s.start(ctx, filepath.Join(dir, name), filepath.Join(cmp.Or(o.logs, dir), name))
		if err != nil {
			return wards, err
		}
		wards = append(wards, &ward{name: s.name, addr: c.addrs[0][0], stop: c.kill})
		err = wards[i].addPrinters(func(name, addr string) error {
			_, err := c.call(ctx, http.MethodPut, "/v1/printers/"+name, api.PrinterSettings{Device: "socket://" + addr + "?status=zpl&media=4x6in&dpi=203"})
			return err
		})
		if err != nil {
			return wards, err
		}
	}
	scheduler, err := cups.New(ctx, cupsd)
	if err != nil {
		return wards, err
	}
	w := &ward{name: cupsName, addr: scheduler.Addr, stop: scheduler.End}
	return append(wards, w), w.addPrinters(func(name, addr string) error {
		// The emulator has no SNMP, for which CUPS would wait.
		_, err := scheduler.Tool(ctx, "lpadmin", "-p", name, "-E", "-v", "socket://"+addr+"/?snmp=false", "-m", "drv:///sample.drv/zebra.ppd",
			"-o", "PageSize=w288h432", "-o", "Resolution=203dpi")
		return err
	})
}

func (w *ward) addPrinters(add func(name, addr string) error) error {
	for i := range wardPrinters {
		p := emulator.NewJetDirect(emulator.ZebraZD420)
		w.printers, w.printed = append(w.printers, p), append(w.printed, 0)
		addr, err := p.Start()
		if err != nil {
			return err
		}
		if err := add(printerName(i), addr); err != nil {
			return err
		}
	}
	return nil
}

func printerName(i int) string { return fmt.Sprint("label-", i+1) }

func (w *ward) close() error {
	err := w.stop()
	for _, p := range w.printers {
		err = errors.Join(err, p.Close())
	}
	return err
}

// print runs lp n times, one after the other, and returns the time until the last label has arrived.
func (w *ward) print(ctx context.Context, file string, n int) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute) // the first PDF compiles the renderer
	defer cancel()
	began := time.Now()
	for i := range n {
		args := []string{"-h", w.addr, "-d", printerName(i % wardPrinters), file}
		if filepath.Base(file) == zplFile {
			args = slices.Insert(args, 4, "-o", "raw")
		}
		lp := exec.CommandContext(ctx, "lp", args...)
		lp.Env = append(os.Environ(), "CUPS_SERVER="+w.addr, "HOME="+filepath.Dir(file))
		if out, err := lp.CombinedOutput(); err != nil {
			return 0, fmt.Errorf("lp to %s: %w: %s", w.name, err, out)
		}
		w.printed[i%wardPrinters]++
	}
	var took time.Duration
	for i, p := range w.printers[:min(n, wardPrinters)] {
		paper, err := p.Wait(ctx, func(paper []emulator.Page) bool { return len(labelsOf(paper)) >= w.printed[i] })
		labels := labelsOf(paper)
		if err != nil || len(labels) != w.printed[i] {
			return 0, errors.Join(fmt.Errorf("%s has printed %d of %d labels on %s", w.name, len(labels), w.printed[i], printerName(i)), err)
		}
		took = max(took, labels[len(labels)-1].Time.Sub(began))
	}
	return took, nil
}

// labelsOf leaves out the formats that print nothing, such as the one by which CUPS deletes its graphic.
func labelsOf(paper []emulator.Page) (labels []emulator.Page) {
	for _, p := range paper {
		if bytes.Contains(p.Data, []byte("^FO")) {
			labels = append(labels, p)
		}
	}
	return labels
}

const (
	zplFile = "label.zpl"
	pdfFile = "label.pdf"
)

// writeLabelFiles writes the same specimen label in both formats: six lines of text and a barcode.
func writeLabelFiles(dir string) error {
	var zpl, page strings.Builder
	for i, line := range []string{"DOE, JANE", "Born 1970-01-01", "MRN 0012345678", "Ward 7, bed 12", "Serum, 5 ml", "Collected 03:10"} {
		fmt.Fprintf(&zpl, "^FO50,%d^A0N,50,50^FD%s^FS", 60+80*i, line)
		fmt.Fprintf(&page, "BT /F 18 Tf 18 %d Td (%s) Tj ET\n", 396-28*i, line)
	}
	x := 24
	for i, width := range "2112322122221122321311233311212411121421121341112331112" { // bars and spaces, as in Code 128
		if i%2 == 0 {
			fmt.Fprintf(&page, "%d 60 %d 90 re f\n", x, 2*(width-'0'))
		}
		x += 2 * int(width-'0')
	}
	pdf := rendertest.Assemble("/Root 1 0 R", "<< /Type /Catalog /Pages 2 0 R >>", "<< /Type /Pages /Count 1 /Kids [3 0 R] >>",
		"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 288 432] /Contents 4 0 R /Resources << /Font << /F 5 0 R >> >> >>",
		fmt.Sprintf("<< /Length %d >>\nstream\n%sendstream", page.Len(), &page), "<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>")
	return errors.Join(os.WriteFile(filepath.Join(dir, pdfFile), pdf, 0o600),
		os.WriteFile(filepath.Join(dir, zplFile), []byte("^XA"+zpl.String()+"^FO60,800^BY5^BCN,250^FD0012345678^FS^XZ\n"), 0o600))
}

package main

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
)

// A bench is a running printer.
type bench struct {
	*testing.T
	lines              *bufio.Scanner
	addr, control, dir string
}

func newBench(t *testing.T, kind, dir string) *bench {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	r, w := io.Pipe()
	done := make(chan error, 1)
	go func() {
		done <- run(ctx, config{kind: kind, out: dir}, w)
		w.Close()
	}()
	t.Cleanup(func() {
		cancel()
		r.Close()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	b, address := &bench{T: t, lines: bufio.NewScanner(r), dir: dir}, regexp.MustCompile(`127\.0\.0\.1:\d+`)
	b.addr, b.control = address.FindString(b.line()), address.FindString(b.line())
	return b
}

func (b *bench) line() string {
	b.Helper()
	if !b.lines.Scan() {
		b.Fatal("the printer has ended")
	}
	return b.lines.Text()
}

func (b *bench) send(data string) {
	b.Helper()
	conn, err := net.Dial("tcp", b.addr)
	if err == nil {
		_, err = io.WriteString(conn, data)
		conn.Close()
	}
	if err != nil {
		b.Fatal(err)
	}
}

func (b *bench) post(path string, want int) {
	b.Helper()
	resp, err := http.Post("http://"+b.control+path, "", nil)
	if err != nil {
		b.Fatal(err)
	}
	resp.Body.Close()
	if resp.StatusCode != want {
		b.Errorf("%s: got %d, want %d", path, resp.StatusCode, want)
	}
}

// sheet checks the next sheet's line, and the beginning of its file.
func (b *bench) sheet(name, text, content string) {
	b.Helper()
	path := filepath.Join(b.dir, name)
	if got, want := b.line(), path+`  "`+text+`"`; got != want {
		b.Fatalf("got the line %s, want %s", got, want)
	}
	if got, err := os.ReadFile(path); err != nil || !strings.HasPrefix(string(got), content) {
		b.Errorf("%s has %q, want %q: %v", name, got, content, err)
	}
}

func TestSheetsAreReadable(t *testing.T) {
	for _, c := range []struct{ name, kind, sent, file, text, content string }{
		{"label", "label", "^XA^FDAnn^FS^FDMüller^FS^XZ", "0001.zpl", "Ann Müller", "^XA^FDAnn^FS^FDMüller^FS"},
		{"broken image", "label", "^XA^FO0,0^GFA,1,1,0,:Z64:eJwDAAAAAAE=:0000^FS^XZ", "0001.zpl", "", "^XA^FO0,0^GFA"},
		{"receipt", "receipt", "\x1b@\x1b!0Tea\n2.50\n\x1dVA0", "0001.txt", "Tea 2.50", "Tea\n2.50\n"},
		{"rendered receipt", "receipt", "\x1dv0\x00\x01\x00\x01\x00A\x1dVA0", "0001.png", "(image)", "\x89PNG"},
		{"Star raster", "star", "\x1b*rAb\x01\x00A\x1b*rB", "0001.png", "(image)", "\x89PNG"},
		{"StarPRNT", "starprnt", "\x1b@Tea\n\x1bd3", "0001.txt", "Tea", "Tea\n"},
		{"StarPRNT with a binary cut", "starprnt", "\x1b@Tea\n\x1bd\x00", "0001.txt", "Tea", "Tea\n"},
		{"page", "laser", "\x1bE\x1b&k2GDear Ann\f", "0001.txt", "Dear Ann", "Dear Ann"},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newBench(t, c.kind, t.TempDir())
			b.send(c.sent)
			b.sheet(c.file, c.text, c.content)
		})
	}
}

func TestPowerFailureTearsTheNextSheet(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "0008-torn.zpl"), nil, 0o644); err != nil { // of an earlier run
		t.Fatal(err)
	}
	b := newBench(t, "label", dir)
	b.post("/power-off?after=1", http.StatusOK)
	b.send("^XA^FDlost^FS^PQ5^XZ")
	b.sheet("0009.zpl", "lost", "^XA")
	b.sheet("0010-torn.zpl", "lost", "^XA")
	b.post("/fix", http.StatusOK)
	b.send("^XA^FDnext^FS^XZ")
	b.sheet("0011.zpl", "next", "^XA")

	for _, path := range []string{"/jam?after=-1", "/jam?after=", "/jam?afterwards=1", "/fix?after=1"} {
		b.post(path, http.StatusBadRequest)
	}
	b.post("/explode", http.StatusNotFound)
}

func TestPowerFailureAfterAPulse(t *testing.T) {
	b := newBench(t, "receipt", t.TempDir())
	for _, drawer := range []byte{1, 2} {
		b.send("\x1bp" + string(drawer-1) + "\x32\xc8")
		if got, want := b.line(), "cash drawer "+string('0'+drawer)+" opens"; got != want {
			t.Fatalf("got the line %s, want %s", got, want)
		}
		b.post("/power-off", http.StatusOK)
		b.post("/fix", http.StatusOK)
	}
}

func TestRealTimePulse(t *testing.T) {
	b := newBench(t, "receipt", t.TempDir())
	b.send("\x10\x14\x01\x01\x05\x1bp\x00\x32\xc8")
	for _, want := range []string{"cash drawer 2 opens", "cash drawer 1 opens"} {
		got := b.line()
		if got != want {
			t.Fatalf("got the line %s, want %s", got, want)
		}
	}
}

func TestFaultsStopThePrinterUntilTheyAreFixed(t *testing.T) {
	for _, c := range []struct{ kind, path, document, shows string }{
		{"laser", "/jam", "a\fb\f", "13 PAPER JAM"},
		{"label", "/jam", "^XA^FDa^FS^PQ2^XZ", "12 PRINTER OPEN"},
		{"receipt", "/empty", "a\n\x1dVA0b\n\x1dVA0", "11 PAPER OUT"},
	} {
		t.Run(c.kind, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			model := kinds[c.kind].model
			p := emulator.NewJetDirect(model)
			defer p.Close()
			addr, err := p.Start()
			if err != nil {
				t.Fatal(err)
			}
			server := httptest.NewServer(panel{p, model.Thermal.Language != "", false})
			defer server.Close()
			b := &bench{T: t, addr: addr, control: server.Listener.Addr().String()}
			b.post(c.path+"?after=1", http.StatusOK)
			stopped := make(chan struct{})
			p.AfterPages(1, func() { close(stopped) }) // hooks run in their order
			b.send(c.document)
			select {
			case <-stopped:
			case <-ctx.Done():
			}
			if got := p.Status().Display; got != c.shows || len(p.Pages()) != 1 {
				t.Errorf("the printer shows %q after %d sheets", got, len(p.Pages()))
			}
			b.post("/fix", http.StatusOK)
			if _, err := p.Wait(ctx, func(paper []emulator.Page) bool { return len(paper) == 2 }); err != nil {
				t.Errorf("the second sheet: %v", err)
			}
		})
	}
}

func TestQL(t *testing.T) {
	b := newBench(t, "ql", t.TempDir())
	b.post("/roll/29x90", http.StatusOK)
	b.send("\x1biz\x4e\x0b\x1d\x5a\x01\x00\x00\x00\x00\x00Z\x1a")
	if line := b.line(); !strings.Contains(line, ".png") {
		t.Errorf("got the line %s", line)
	}
}

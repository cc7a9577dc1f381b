package main

import (
	"bytes"
	"image/png"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/cmd/printq/internal/cli"
	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/rendertest"
)

// TestMain makes the test binary its own renderer, as the program is.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == render.ChildCommand {
		main()
	}
	time.Local = time.UTC // the scripts show local times
	os.Exit(m.Run())
}

func TestRender(t *testing.T) {
	testsize.NeedFull(t, "compiles PDFium, and starts a renderer for each case")
	t.Chdir(t.TempDir())
	const label = "^FX a comment\r\n^XA^PW400^LL200^FO20,20^FDAnn^FS^XZ\r\n"
	for name, content := range map[string]string{
		"two pages.pdf": string(rendertest.PDF("", "0 0 100 100 re f")),
		"program.pdf":   "\x7fELF\x02\x01\x01\x00",
		"bold.txt":      "Take \x1bEtwo\x1bF tablets a day\n",
		"label.zpl":     label,
		"utf16.zpl":     "\xff\xfe^\x00X\x00A\x00^\x00X\x00Z\x00",
		"empty.zpl":     "",
	} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		args  []string
		code  int
		says  string
		file  string
		width int
	}{
		{[]string{"two pages.pdf"}, cli.ExitOK, "two pages-1.png\n", "two pages-1.png", 417},
		{[]string{"two pages.pdf", "--page", "2", "-o", "p.png", "--width", "50"}, cli.ExitOK, "p.png\n", "p.png", 50},
		{[]string{"two pages.pdf", "--page", "3"}, cli.ExitError, "printq: two pages.pdf: there is no page 3: the last one is 2\n", "", 0},
		{[]string{"two pages.pdf", "--page", "0"}, cli.ExitUsage, "printq: --page, --dpi and --width must be at least 1\n", "", 0},
		{[]string{"two pages.pdf", "-O", "media=A5,number-up=2", "--width", "90"}, cli.ExitOK, "format  application/pdf\npages   2\nsheet   1 of 1\npaper   148.0 x 210.0 mm", "two pages-1.png", 90},
		{[]string{"bold.txt", "--width", "50"}, cli.ExitOK, "bold-1.png\n", "bold-1.png", 50},
		{[]string{"program.pdf"}, cli.ExitError, "printq: program.pdf: only PDF", "", 0},
		{[]string{"label.zpl"}, cli.ExitOK, "format  application/vnd.zebra-zpl\nsheet   1 of 1\nnote    this is an approximation", "label-1.png", 400},
		{[]string{"utf16.zpl"}, cli.ExitError, "printq: utf16.zpl: the printer cannot read the document: it is ZPL in UTF-16", "", 0},
		{[]string{"empty.zpl"}, cli.ExitError, "printq: empty.zpl: the document is empty", "", 0},
		{[]string{"none.pdf"}, cli.ExitError, "printq: none.pdf: no such file", "", 0},
	} {
		var out bytes.Buffer
		a := &cli.App{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Getenv: func(string) string { return "" }}
		if code := run(t.Context(), a, append([]string{"render"}, c.args...)); code != c.code || !strings.HasPrefix(out.String(), c.says) {
			t.Errorf("%q: code %d, %q", c.args, code, out.String())
			continue
		}
		if c.file == "" {
			continue
		}
		f, err := os.Open(filepath.Clean(c.file))
		if err != nil {
			t.Error(err)
			continue
		}
		if p, err := png.Decode(f); err != nil || p.Bounds().Dx() != c.width {
			t.Errorf("%q: %v, %v", c.args, p.Bounds(), err)
		}
		f.Close()
	}
}

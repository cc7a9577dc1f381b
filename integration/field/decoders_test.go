package field

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/draw"
	"image/png"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"printq/integration/internal/harness"
)

// ghostscript returns the pages of a PostScript or PDF document, as Ghostscript prints them.
func ghostscript(t *testing.T, document []byte, dpi int) (pages []*image.Gray) {
	t.Helper()
	if _, ok := harness.LookPath("gs"); !ok {
		harness.CUPSMissing(t, "gs")
	}
	file := filepath.Join(t.TempDir(), "document")
	if err := os.WriteFile(file, document, 0o600); err != nil {
		t.Fatal(err)
	}
	gs := exec.CommandContext(t.Context(), "gs", "-q", "-dPrinted", fmt.Sprint("-r", dpi), "-sDEVICE=pnggray", "-o", file+"%d.png", file)
	if said, err := gs.CombinedOutput(); err != nil {
		t.Fatalf("gs: %v\n%s", err, said)
	}
	for {
		data, err := os.ReadFile(fmt.Sprintf("%s%d.png", file, len(pages)+1))
		if err != nil {
			return pages
		}
		pages = append(pages, readPNG(t, bytes.NewReader(data)))
	}
}

// zebra returns the labels of a ZPL document, as zpl-renderer-js prints them on labels of that many dots.
func zebra(t *testing.T, document []byte, width, height int) (labels []*image.Gray) {
	t.Helper()
	node := exec.CommandContext(t.Context(), "node", "-e", fmt.Sprintf(`require("zpl-renderer-js").ready.then(async ({api}) => {
	const labels = await api.zplToBase64MultipleAsync(require("fs").readFileSync(0, "utf8"), %d / 8, %d / 8, 8)
	process.stdout.write(labels.join("\n"), () => process.exit())
})`, width, height))
	node.Stdin = bytes.NewReader(document)
	out, err := node.Output()
	if err != nil {
		harness.Missing(t, "PRINTQ_ZPL", fmt.Sprintf("node and zpl-renderer-js are needed: %v", err))
	}
	for label := range strings.FieldsSeq(string(out)) {
		labels = append(labels, readPNG(t, base64.NewDecoder(base64.StdEncoding, strings.NewReader(label))))
	}
	return labels
}

func readPNG(t *testing.T, r io.Reader) *image.Gray {
	t.Helper()
	p, err := png.Decode(r)
	if err != nil {
		t.Fatal(err)
	}
	gray := image.NewGray(p.Bounds())
	draw.Draw(gray, gray.Rect, p, image.Point{}, draw.Src)
	return gray
}

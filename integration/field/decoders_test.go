package field

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"image"
	"image/draw"
	"image/png"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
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
	node, err := startZebra()
	if err != nil {
		harness.Missing(t, "PRINTQ_ZPL", fmt.Sprintf("node and zpl-renderer-js are needed: %v", err))
	}
	node.mu.Lock()
	defer node.mu.Unlock()
	var response struct {
		Labels [][]byte
		Error  string
	}
	err = cmp.Or(node.requests.Encode([]any{document, width, height}), node.responses.Decode(&response))
	if err != nil || response.Error != "" {
		t.Fatalf("zpl-renderer-js: %v %s", err, response.Error)
	}
	for _, label := range response.Labels {
		labels = append(labels, readPNG(t, bytes.NewReader(label)))
	}
	return labels
}

// zebraScript writes a line of JSON when it is ready, and then one for each line that it reads.
const zebraScript = `require("zpl-renderer-js").ready.then(async ({api}) => {
	console.log("{}")
	for await (const line of require("readline").createInterface({input: process.stdin})) {
		const [document, width, height] = JSON.parse(line)
		try {
			const labels = await api.zplToBase64MultipleAsync(Buffer.from(document ?? "", "base64").toString(), width / 8, height / 8, 8)
			console.log(JSON.stringify({labels}))
		} catch (error) {
			console.log(JSON.stringify({error: String(error)}))
		}
	}
	process.exit()
})`

// A zebraProcess runs zebraScript.
type zebraProcess struct {
	mu        sync.Mutex // held from a request until its response
	requests  *json.Encoder
	responses *json.Decoder
}

// startZebra starts one process for all tests, because that takes a second. It ends when the test binary does.
var startZebra = sync.OnceValues(func() (*zebraProcess, error) {
	node := exec.Command("node", "-e", zebraScript)
	in, err := node.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := node.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := node.Start(); err != nil {
		return nil, err
	}
	p := &zebraProcess{requests: json.NewEncoder(in), responses: json.NewDecoder(out)}
	return p, p.responses.Decode(&struct{}{})
})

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

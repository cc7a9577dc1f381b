package labelrun

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"testing"

	"printq/integration/testsize"
	"printq/printer/codec/zpl"
)

// render returns a PNG file for the first label of each document, as zpl-renderer-js prints it.
func render(t *testing.T, documents []string) (labels [][]byte) {
	const program = `require("zpl-renderer-js").ready.then(async ({api}) => {
	const labels = []
	for (const document of JSON.parse(require("fs").readFileSync(0, "utf8"))) {
		labels.push((await api.zplToBase64MultipleAsync(document, 102, 153, 8))[0])
	}
	process.stdout.write(JSON.stringify(labels), () => process.exit())
})`
	input, _ := json.Marshal(documents)
	node := exec.CommandContext(t.Context(), "node", "-e", program)
	node.Stdin = bytes.NewReader(input)
	output, err := node.Output()
	if err != nil && os.Getenv("PRINTQ_ZPL") != "required" {
		t.Skipf("node and zpl-renderer-js are needed: %v", err)
	}
	if err != nil || json.Unmarshal(output, &labels) != nil || len(labels) != len(documents) {
		t.Fatalf("got %d labels for %d documents: %v", len(labels), len(documents), err)
	}
	return labels
}

func TestInlinedGraphicsGiveTheSameDots(t *testing.T) {
	testsize.SkipQuick(t, "it runs Node.js")
	noise := func(size int) string {
		var text bytes.Buffer
		zpl.EncodeZ64(&text, func(w io.Writer) { _, _ = io.CopyN(w, rand.NewChaCha8([32]byte{}), int64(size)) })
		return text.String()
	}
	cases := []struct{ name, graphic, field string }{
		{"rows on lines", "00008,002,\r\nF00F\r\nH0ff\r\n:\r\n8,\r\n", "^FO9,20"},
		{"baseline", "8,2,F00F:,I7,", "^FT64,128"},
		{"reversed", "480,12," + noise(480), "^LH5,7^FO0,0^GB50,50,50^FS^FO9,20^FR"},
		{"bands", "124236,102," + noise(124236), "^FO0,0"},
	}
	var documents []string
	for _, c := range cases {
		original := fmt.Sprintf("~DG000.GRF,%s^XA%s^XG000.GRF,1,1^FS^PQ1,0,1,Y^XZ^XA^ID000.GRF^FS^XZ", c.graphic, c.field)
		rewritten, err := Rewrite(reader(original), true)
		if rewritten == nil {
			t.Fatalf("%s is not rewritten: %v", c.name, err)
		}
		text, _ := io.ReadAll(rewritten)
		documents = append(documents, original, string(text), "^XA"+c.field+"^FD ^FS^XZ")
	}
	labels := render(t, documents)
	for i, c := range cases {
		if original := labels[3*i]; !bytes.Equal(original, labels[3*i+1]) {
			t.Errorf("%s: the dots differ", c.name)
		} else if bytes.Equal(original, labels[3*i+2]) {
			t.Errorf("%s: the graphic is not visible", c.name)
		}
	}
}

package document

import (
	"io"
	"strings"
	"testing"
)

func TestBatchOfOwnFormat(t *testing.T) {
	const store, recall = "^XA^DFR:A.ZPL^FS^FN1^FS^XZ", "^XA^XFA^FN1^FDa^FS^PQ40^XZ"
	for doc, continues := range map[string]bool{
		store + recall: true,
		store + "^XA^SN1^FS^XZ" + recall + "^XA^IDR:A.ZPL^XZ": true,
		recall + store:                              false,
		"^XA^DFE:A.ZPL^FN1^FS^XZ" + recall:          false, // a printer looks in R: first
		"^XA^DFA^SN1^FS^XZ" + recall:                false,
		"^XA^DFA^RFW^FN1^FS^XZ" + recall:            false,
		"^XA^DFA^FN1^FS^PQ1^XZ" + recall:            false,
		store + "^XA^DFA^XFA^XZ" + recall:           false,
		store + "^XA^DFA^FD1^SFd^FS^XZ" + recall:    false,
		store + "^XA^IDR:*.ZPL^XZ" + recall:         false,
		store + "^XA^TOE:B.ZPL,R:A.ZPL^XZ" + recall: false,
		store + "^XA^XFA^FN1^SN1^FS^PQ40^XZ":        false,
		store + "^XA^XFB^XFA^PQ40^XZ":               false,
	} {
		for edition, want := range map[uint32]bool{piecesEdition: false, layersEdition: continues} {
			_, found, err := Read(strings.NewReader(doc), Hints{Edition: edition, Declared: ZPL}, io.ReadAll)
			if n := len(found.Runs); err != nil || n == 0 || (found.Runs[n-1].Obstacle == "") != want {
				t.Errorf("%s in edition %d: %v, %v", doc, edition, found.Runs, err)
			}
		}
	}
}

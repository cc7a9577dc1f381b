package document

import (
	"io"
	"slices"
	"strings"
	"testing"
)

func splitAll(t *testing.T, doc string, info Info) []Span {
	t.Helper()
	return splitEdition(t, 1, doc, info)
}

func splitEdition(t *testing.T, edition uint32, doc string, info Info) (spans []Span) {
	t.Helper()
	for s := Split(edition, info.Format, int(info.Units), strings.NewReader(doc), int64(len(doc))); ; {
		span, err := s.Next()
		if err == io.EOF {
			return spans
		} else if err != nil {
			t.Fatal(err)
		}
		spans = append(spans, span)
	}
}

// sendLabels returns what a printer gets for these labels of a document. A number that does not rise begins another copy.
func sendLabels(t *testing.T, doc string, numbers ...int) string {
	t.Helper()
	spans, setup := splitAll(t, doc, mustRead(t, doc, on()).Info), NewLabelSetup(strings.NewReader(doc))
	var out strings.Builder
	repeat := false
	for i, n := range numbers {
		var end int64
		if i+1 == len(numbers) || numbers[i+1] <= n {
			end = int64(len(doc))
		}
		size, body, err := setup.Label(spans[n-1], repeat, end)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.Copy(&out, body); err != nil || got != size {
			t.Fatalf("label %d has %d bytes, want %d: %v", n, got, size, err)
		}
		repeat = repeat || end > 0
	}
	return out.String()
}

func TestLabelSetup(t *testing.T) {
	expand := strings.NewReplacer("①", "^XA^FD1^XZ", "②", "^XA^FD2^XZ", "③", "^XA^FD3^XZ").Replace
	for _, c := range []struct {
		name, doc string
		labels    []int
		want      string
	}{
		{"a stored format", "^XA^DFA^LH5,5^FN1^XZ①②③", []int{2, 3}, "^XA^DFA^LH5,5^FN1^XZ②③"},
		{"settings inside a label", "^XA^CI28^PW400^FDa^PQ1^XZ②", []int{2}, "^XA^CI28^PW400^XZ\n②"},
		{"a setting changed in part", "^XA^BY2,3,90^BY3^BY4^XZ①②", []int{2}, "^XA^BY2,3,90^BY4^XZ\n②"},
		{"labels with graphics of one name", "~DGR:A.GRF,1,1,00①~DGA,1,1,FF②③", []int{3}, "~DGA,1,1,FF③"},
		{"a deleted graphic", "~DGA,1,1,00①^XA^IDR:*.*^XZ②③", []int{3}, "^XA^IDR:*.*^FS^XZ\n③"},
		{"a gap", "~SD10①~SD20②③", []int{1, 3}, "~SD10①~SD20③"},
		{"a binary download", "~DYE:F,B,T,3,,^XZ①②", []int{2}, "~DYE:F,B,T,3,,^XZ②"},
		{"a label saved as an image", "^XA^FDa^FS^ISA,Y^XZ②", []int{2}, "^XA^FDa^FS^ISA,N^FS^XZ\n②"},
		{"actions", "~JA~JC~WC^XA^JUS^PH^XZ①②", []int{2}, "②"},
		{"copies", "~JA~DGA,1,1,00①^XA^IDA^XZ", []int{1, 1}, "~JA~DGA,1,1,00①^XA^IDA^XZ~DGA,1,1,00①^XA^IDA^XZ"},
		{"what the end restores", "^XA^POI^XZ①~DGA,1,1,00②^XA^PON^XZ", []int{1}, "^XA^POI^XZ①^XA^PON^XZ\n"},
		{"another prefix", "~CC++XA+PW9+FD1+XZ+XA+FD2+XZ+XA+FD3+XZ~CC^", []int{2}, "~CC++XA+PW9+XZ\n+XA+FD2+XZ~CC^"},
	} {
		if got := sendLabels(t, expand(c.doc), c.labels...); got != expand(c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, expand(c.want))
		}
	}
}

func TestLabelFieldsByEdition(t *testing.T) {
	const doc = "^XA^DFA^FDstored^XZ^XA^FDone^XZ^XA^FDtwo^XZ"
	for edition, want := range []string{"stored", "one"} {
		if got, _, err := LabelFields(uint32(edition), strings.NewReader(doc), 1); err != nil || !slices.Equal(got, []string{want}) {
			t.Errorf("edition %d: got %q, %v", edition, got, err)
		}
	}
}

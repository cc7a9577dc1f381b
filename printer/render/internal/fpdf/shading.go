package fpdf

import (
	"fmt"
	"strings"
)

// shadingPDF is a small document that paints shadings. It takes their resources and the content. PDFium rebuilds the cross-reference table.
const shadingPDF = `%%PDF-1.7
1 0 obj << /Type /Catalog /Pages 2 0 R >> endobj
2 0 obj << /Type /Pages /Count 1 /Kids [3 0 R] /MediaBox [0 0 9 9] /Resources << /Shading << %s >> >> >> endobj
3 0 obj << /Type /Page /Parent 2 0 R /Contents 4 0 R >> endobj
4 0 obj << /Length %d >> stream
%s
endstream endobj
trailer << /Root 1 0 R >>
`

// loadsShadings reports whether PDFium accepts all the shadings. The API cannot load a shading, so they are lent to a shadingPDF.
// Its page then has an object for each valid one.
func (l *library) loadsShadings(shadings []value) bool {
	if len(shadings) == 0 {
		return true
	}
	var resources, content strings.Builder
	for i := range shadings {
		fmt.Fprintf(&resources, "/%d 0\n", i)
		fmt.Fprintf(&content, "/%d sh\n", i)
	}
	file := fmt.Sprintf(shadingPDF, &resources, content.Len(), &content)
	size := handle(len(file))
	at := l.allocate(size)
	if at == 0 {
		return false
	}
	defer l.call("free", at)
	copy(l.bytes(at, size), file)
	d := &Document{library: l, document: l.call("FPDF_LoadMemDocument", at, size, 0)}
	if d.document == 0 {
		return false
	}
	defer d.discard()
	placeholders := l.dictionary(l.peek(d.document + catalogAt)).get("Pages").get("Resources").get("Shading")
	for i, shading := range shadings {
		if node := placeholders.node(fmt.Sprint(i)); node != 0 && shading.at != 0 {
			defer l.poke(node+entryAt, l.peek(node+entryAt))
			l.poke(node+entryAt, shading.at)
		}
	}
	d.page = l.call("FPDF_LoadPage", d.document, 0)
	return int(l.count("FPDFPage_CountObjects", d.page)) == len(shadings)
}

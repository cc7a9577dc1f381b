package fpdf

import (
	"cmp"
	"image"

	"printq/printer/internal/fax"
)

// maxFaxWidth is the limit of PDFium's decoder, in pixels.
const maxFaxWidth = 65535

// lacksFaxRows reports whether a CCITT fax image ends early, or has an invalid row.
func (d *Document) lacksFaxRows(o object) bool {
	const defaultColumns = 1728
	parameters, height := d.lastParameters(o.handle), d.imageStream(o.handle).get("Height").number()
	columns, rows := cmp.Or(parameters.get("Columns").number(), defaultColumns), cmp.Or(parameters.get("Rows").number(), height)
	if columns < 1 || columns > maxFaxWidth {
		return true
	}
	size := image.Pt(int(columns), int(min(rows, height)))
	packed := fax.Format{Coding: fax.Group3, Group4EOL: parameters.mayBeTrue("EndOfLine")}
	if k := parameters.get("K").number(); k < 0 {
		packed.Coding = fax.Group4
	} else if k > 0 {
		packed.Coding = fax.Group3TwoD
	}
	declared := packed
	declared.Aligned = parameters.mayBeTrue("EncodedByteAlign")
	return d.checkData(o.handle, func(data []byte) bool { // PDFium ignores an alignment that the data does not have
		return declared.Corrupt(data, size) && packed.Corrupt(data, size)
	})
}

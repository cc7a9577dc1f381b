package fpdf

// Families of color spaces that have inks, from fpdf_edit.h.
const deviceCMYK, separation, deviceN = 3, 8, 9

// An inkSet is a set of inks. All spot colors count as one.
type inkSet byte

const (
	cyanPlate inkSet = 1 << iota
	magentaPlate
	yellowPlate
	blackPlate
	spotPlate

	processPlates = cyanPlate | magentaPlate | yellowPlate | blackPlate
	allPlates     = processPlates | spotPlate
)

// An inkColor is a color in CMYK, Separation or DeviceN. Other colors have the zero value.
type inkColor struct {
	family      handle
	named, used inkSet  // the inks of its color space, and those with a tint above 0
	black       float64 // the tint of the black ink
}

// inkColor returns the color with which an object is filled (fillAt) or stroked (strokeAt).
func (d *Document) inkColor(object, paint handle) (c inkColor) {
	colors := d.peek(object + colorsAt)
	if d.err != nil || colors == 0 || d.colorKind(object, paint) != plainColor {
		return c
	}
	space, tints := d.peek(colors+paint+spaceAfter), d.peek(colors+paint-componentsBefore)
	family, n := d.peek(space+familyAt), int(d.peek(colors+paint-componentsBefore+4)-tints)/4
	var inks []inkSet
	switch {
	case family == deviceCMYK, family == iccBased && n == 4:
		inks = []inkSet{cyanPlate, magentaPlate, yellowPlate, blackPlate}
	case family == separation, family == deviceN:
		inks = d.colorants(value{d.library, d.peek(space + definitionAt), arrayEntry})
	default:
		return c
	}
	c.family = family
	for i, ink := range inks[:min(n, len(inks))] {
		c.named |= ink
		if tint := d.peekFloat(tints + 4*handle(i)); tint > 0 {
			c.used |= ink
			if ink&blackPlate != 0 {
				c.black = min(tint, 1)
			}
		}
	}
	return c
}

// colorants returns the ink of each component of a Separation or DeviceN color space, and nil for any other.
func (d *Document) colorants(space value) (inks []inkSet) {
	const maxColorants = 32
	switch names := d.element(space, 1); d.element(space, 0).spelling() {
	case "Separation":
		inks = append(inks, inkNamed(names.spelling()))
	case "DeviceN":
		for i := range handle(maxColorants) {
			name := d.element(names, i)
			if name.kind == noEntry {
				break
			}
			inks = append(inks, inkNamed(name.spelling()))
		}
	}
	return inks
}

func inkNamed(name string) inkSet {
	switch name {
	case "Cyan":
		return cyanPlate
	case "Magenta":
		return magentaPlate
	case "Yellow":
		return yellowPlate
	case "Black":
		return blackPlate
	case "All":
		return allPlates
	case "None":
		return 0
	}
	return spotPlate
}

// element returns an element of an array that need not be in a dictionary. It borrows an entry of the catalog for resolve.
func (d *Document) element(array value, i handle) value {
	catalog, first := d.dictionary(d.peek(d.document+catalogAt)), d.peek(array.at+valueAt)
	node := catalog.node("Pages")
	if array.kind != arrayEntry || node == 0 || first+4*i >= d.peek(array.at+valueAt+4) {
		return value{library: d.library}
	}
	return catalog.resolve("Pages", node, d.peek(first+4*i))
}

// spelling returns up to 32 bytes of a name, or nothing for another kind of value.
func (v value) spelling() string {
	at := v.peek(v.at + valueAt)
	if v.kind != nameEntry || at == 0 {
		return ""
	}
	return string(v.bytes(at+lettersAt, min(v.peek(at+lengthAt), 32)))
}

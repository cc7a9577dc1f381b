package text

// A Paper is a sheet, a label or a roll. Lengths are in points of 1/72 inch.
type Paper struct {
	Width float64
	// Height is 0 for a roll: then each page is as long as its text.
	Height float64
	// MarginX is the width of the left and the right margin, MarginY the height of the upper and the lower one.
	MarginX, MarginY float64
	// Columns is how many Latin letters stand beside each other. 0: as many as suit the paper and the text.
	Columns int
	// Cut leaves out what does not fit on a page. Then only form feeds begin a new one.
	Cut bool

	// Edition selects the rules by which a text is read and laid out. The pages of a released edition never change. Edition 0
	// ignores the fields below. Edition 1 reads a text as a line printer does, and takes a Width of 0 for text that runs
	// along a roll.
	Edition int
	// Charset is the IANA name of the declared charset, in lower case. If it is empty, the text is UTF-8.
	Charset string
	// ASA says that the first character of each line is carriage control, as in Fortran.
	ASA bool
	// CPI and LPI are the characters and the lines per inch. 0: as many as suit the paper and the text.
	CPI, LPI float64
	// Landscape makes room for 132 columns and 66 rows on a sheet. It does not swap Width and Height.
	Landscape bool
	// ReceiptColumns is how many columns the font of a receipt printer has on this paper. 0: it is no receipt.
	ReceiptColumns int
}

// A4 is a sheet with margins that all printers can keep.
var A4 = Paper{Width: 595.3, Height: 841.9, MarginX: 18, MarginY: 18}

// A grid is how a page is divided.
type grid struct {
	columns, rows int
	column, row   float64 // width and height in points
	size          float64 // the height of an em in points; 0: in proportion to the column
}

// maxRows is how many rows a page of a roll has at most: about three metres.
const maxRows = 1000

// newGrid returns a grid with columns of some width. leading is the height of a row in columns.
func (p Paper) newGrid(columns int, width, leading float64) grid {
	g := grid{columns: max(columns, 1), column: width, row: width * leading, rows: maxRows}
	if p.Height != 0 {
		height := p.Height - 2*p.MarginY
		g.rows = max(int(height/g.row), 1)
		if g.rows >= 60 && g.rows <= 70 {
			g.rows = 66 // programs that print reports rely on it
		}
		g.row = height / float64(g.rows)
	}
	return g
}

// smallest is the least width and height, without margins, of paper on which text is laid out as on a line printer. A5 is just
// large enough.
const smallest = 370

func (p Paper) isSheet() bool {
	return p.Width-2*p.MarginX >= smallest && p.Height-2*p.MarginY >= smallest
}

// grids returns the grids that suit the paper, the one with the largest letters first.
func (p Paper) grids() (all []grid) {
	width := p.Width - 2*p.MarginX
	if p.Columns != 0 {
		return []grid{p.newGrid(p.Columns, width/float64(p.Columns), 5./3)}
	}
	if p.isSheet() {
		columns := max(int(width/7.2), 80) // 10 characters an inch
		return []grid{p.newGrid(columns, width/float64(columns), 5./3)}
	}
	for _, size := range [...]float64{24, 20, 16, 14, 12, 10, 9, 8, 7} {
		if p.Height != 0 || size <= 10 {
			wide := size * column / em
			all = append(all, p.newGrid(int(width/wide), wide, 2))
		}
	}
	return all
}

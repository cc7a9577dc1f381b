package risk

import "strconv"

// A Shortage says that a printer has shown fewer pages than a document's own copies should have. The zero value means no shortage.
type Shortage struct {
	Shown int `json:"shown"`
	Due   int `json:"due"`
}

func (s Shortage) String() string {
	return "the document asks for copies, and the printer has counted " + strconv.Itoa(s.Shown) + " of their " + strconv.Itoa(s.Due) + " pages"
}

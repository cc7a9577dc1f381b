package risk

import "fmt"

// A Shortage says that a printer has shown fewer pages than a document's own copies should have. The zero value means no shortage.
type Shortage struct {
	Shown int `json:"shown"`
	Due   int `json:"due"`
}

func (s Shortage) String() string {
	return fmt.Sprintf("the document asks for copies, and the printer has counted %d of their %d pages", s.Shown, s.Due)
}

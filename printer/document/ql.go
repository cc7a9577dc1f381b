package document

import (
	"printq/printer/codec/ql"
	"printq/printer/language"
)

// A qlScanner finds the labels of a document for a Brother QL. Its spans lack the modes that earlier labels have set.
type qlScanner struct {
	ql.Scanner
	end int64 // of the last label
}

func (s *qlScanner) write(p []byte, unit func(Span)) {
	for _, page := range s.Scan(p) {
		start := s.end
		s.end = page.Off + page.Len + 1
		unit(Span{Off: start, Len: s.end - start})
	}
}

func (s *qlScanner) rest() (Span, bool) { return Span{}, false }
func (s *qlScanner) broken() bool       { return s.Finish() != nil }

func (s *qlScanner) pages() int {
	if s.broken() {
		return 0
	}
	return s.Labels
}

func (d detector) isRawQL(head []byte) bool { return !d.speaks(language.QL) && ql.Begins(head) }

// finishQL makes a unit of each label if the device is known to be a QL. Any other device gets the document unchanged.
func (d detector) finishQL(info Info, s *qlScanner) (_ Info, separable bool, err error) {
	switch {
	case !d.speaks(info.Format):
		info.Units = 1
		return info, false, nil
	case s.broken():
		err = unreadable("%v", s.Finish())
	case s.Labels > MaxUnits:
		err = unreadable("it has more than %d labels", MaxUnits)
	}
	return info, true, err
}

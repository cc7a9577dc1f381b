package document

import (
	"cmp"
	"math"
	"strings"
)

// labelScanner makes every ZPL format that prints a unit. Formats that only store, delete or set something belong to the next
// label, and whatever follows the last label belongs to that. So the units together are the whole document.
type labelScanner struct {
	*zplScanner
	draws  bool // this format has a field
	stores bool // this format is saved instead of printed
	last   Span // the latest label, which is not reported until another follows
	count  int
	unsure bool // a stored format has a quantity of its own
	loads  bool // the document stores a format, an image or a font
	size   zplSize

	obstacle   string // why this format cannot be continued in the middle
	own        ownFormats
	recallsOwn bool // the result of own.endFormat for the last format
	runs       runs
	serials    serials
	numbered   bool // a label has a serial number

	layers
	edition    uint32
	cutsGroups bool // a format cuts or pauses after groups of several labels
	openEnded  bool // a format recalls a stored one, and does not say how often

	printed func() // is called at the end of each format that prints; may be nil
}

func newLabelScanner() *labelScanner {
	l := &labelScanner{zplScanner: newZPLScanner()}
	l.observe = l.note
	return l
}

func (l *labelScanner) note(name string, parameters []byte) {
	switch name {
	case "DB", "DF", "DG", "DS", "DT", "DU", "DY", "IS":
		l.loads = true
	}
	l.noteLayer(name)
	if l.edition >= layersEdition {
		l.own.note(l.zplScanner, name)
	}
	if !l.inFormat || l.command[0] != l.caret {
		return
	}
	switch name {
	case "FD", "FV", "SN", "GB", "GC", "GD", "GE", "GF", "XG", "IM", "IL", "XF":
		l.draws = true
	case "DF":
		l.stores = true
	case "IS": // ^ISname,print
		p := l.parameters()
		l.stores = l.stores || len(p) > 1 && strings.EqualFold(p[1], "N")
	case "MC":
		l.keeps = strings.EqualFold(l.parameters()[0], "N")
		l.clears = !l.keeps
	case "PQ":
		group, _ := l.group()
		l.cutsGroups = l.cutsGroups || group > 1
	}
	l.size.note(name, parameters)
	l.serials.note(l.zplScanner, name)
	if name == "XF" {
		l.obstacle = storedFormat
	}
	l.obstacle = cmp.Or(l.obstacle, obstacleOf(name))
}

// obstacleOf returns the obstacle of a command that makes the labels of a batch differ, or the empty string.
func obstacleOf(command string) string {
	switch command {
	case "SN", "SF":
		return serialNumbers
	case "RF", "RL", "RQ", "RU", "RZ", "WF", "WT":
		return rfid
	}
	return ""
}

// endFormat reports whether the format that has just ended prints.
func (l *labelScanner) endFormat() bool {
	prints := l.draws && !l.stores
	l.unsure = l.unsure || l.stores && l.quantity > 1
	obstacle := l.obstacle
	if l.recallsOwn = l.own.endFormat(); l.recallsOwn && l.quantity > 1 {
		obstacle = ""
	}
	// With ^MCN, the numbers of earlier labels would stay in the image.
	if obstacle == serialNumbers && l.edition >= serialEdition && !l.keeps && !l.kept && l.serials.continuable(l.quantity) {
		obstacle = ""
	}
	l.numbered = l.numbered || l.obstacle == serialNumbers || len(l.serials.fields) > 0
	if prints {
		l.runs.add(l.quantity, obstacle)
		l.openEnded = l.openEnded || l.obstacle == storedFormat && l.quantityAt.Off <= l.start
	}
	l.endLayer(prints)
	l.draws = false
	l.stores = false
	l.obstacle = ""
	l.serials = serials{}
	return prints
}

func (l *labelScanner) write(p []byte, unit func(Span)) {
	l.zplScanner.write(p, func(Span) {
		if !l.endFormat() {
			return
		}
		l.size.print()
		if l.printed != nil {
			l.printed()
		}
		if l.last.Len > 0 {
			unit(l.last)
		}
		start := l.last.Off + l.last.Len
		l.last, l.count = Span{Off: start, Len: l.at - start}, min(l.count+l.quantity, math.MaxInt32)
	})
}

func (l *labelScanner) rest() (Span, bool) {
	return Span{Off: l.last.Off, Len: l.at - l.last.Off}, l.at > 0
}

// broken keeps labels together that would lack their background if printing began at one of them.
func (l *labelScanner) broken() bool {
	return l.edition == piecesEdition && l.layered || l.edition >= layersEdition && l.inseparable
}

func (l *labelScanner) pages() int {
	if l.unsure {
		return 0
	}
	return l.count
}

package emulator

import (
	"bytes"
	"regexp"
	"strconv"
)

// A Copying says what a printer does with a job that asks for copies.
type Copying int

// The two ways to report copies are those of Ricoh's bit switch 9-4 (MP C2504 service manual, "PJL USTATUS").
const (
	// OneCopy ignores the request.
	OneCopy Copying = iota
	// EndsAfterFirstCopy reports the end of the job with the pages of one copy. The remaining pages are numbered from 1 again.
	EndsAfterFirstCopy
	// EndsAfterLastCopy reports the end of the job with the pages of all copies.
	EndsAfterLastCopy
)

// copiesCommand matches the request in PCL 5 and in PostScript.
var copiesCommand = regexp.MustCompile(`\x1b&l(\d{1,3})X|/(?:NumCopies|#copies) (\d{1,3})`)

// keep stores a page for the further copies, which are always collated.
func (j *job) keep(page []byte) {
	if j.s.p.options.Copying == OneCopy {
		return
	}
	j.kept = append(j.kept, bytes.Clone(page))
	numbers := []string{j.s.pjl.set["QTY"], j.s.pjl.set["COPIES"]}
	if m := copiesCommand.FindSubmatch(page); m != nil {
		numbers = append(numbers, string(m[1]), string(m[2]))
	}
	for _, number := range numbers {
		n, _ := strconv.Atoi(number)
		j.copies = max(j.copies, n)
	}
	if i := bytes.Index(page, []byte("\x00\xf8\x31\x44")); i > 0 { // PCL XL: PageCopies, EndPage
		j.copies = max(j.copies, int(page[i-1]))
	}
}

// printCopies prints the copies after the first one.
func (j *job) printCopies() {
	pages := j.kept
	for range j.copies - 1 {
		for _, page := range pages {
			j.page(page)
		}
		j.eject()
	}
	j.kept, j.copies = nil, 0
	delete(j.s.pjl.set, "QTY")
	j.s.pjl.set["COPIES"] = "1"
}

package fleet

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"printq/internal/texts"
)

// maxFile is the size of the largest file, in bytes. CUPS takes about 1 KiB for each queue.
const maxFile = 64 << 20

// A Place is a line of a file, with the printer that it is about. Each part may be missing.
type Place struct {
	File string `json:"file,omitempty"`
	Line int    `json:"line,omitempty"`
	Name string `json:"name,omitempty"`
}

// Where returns the place as compilers write it.
func (p Place) Where() string {
	text := p.File
	if p.Line > 0 {
		text += fmt.Sprintf(":%d", p.Line)
	}
	if text != "" && p.Name != "" {
		text += ": "
	}
	return text + fmt.Sprintf("%.127s", p.Name)
}

// A Remark is a problem or a warning.
type Remark struct {
	Place
	Text string `json:"text"`
}

// A Row is a printer as a file describes it.
type Row struct {
	Place
	// Cells has the text of each column that the file has, by its name in an export.
	Cells map[string]string

	members []string // of a CUPS class
	isClass bool
	refused bool
	// rollDriver is the driver of a CUPS queue for a ZPL or ESC/POS printer on a socket, whose status options are still to be chosen.
	rollDriver string
	// rawSocket says that it is a CUPS queue on a socket that has no driver, so only detection can tell what the printer is.
	rawSocket bool
}

// A List is the printers of one or more files.
type List struct {
	Rows []*Row
	// Problems say why rows cannot be taken, and Warnings what is taken differently or left out.
	Problems, Warnings []Remark
}

func (l *List) refuse(r *Row, format string, args ...any) {
	r.refused = true
	l.Problems = append(l.Problems, Remark{r.Place, fmt.Sprintf(format, args...)})
}

func (l *List) warn(at Place, format string, args ...any) {
	l.Warnings = append(l.Warnings, Remark{at, fmt.Sprintf(format, args...)})
}

// taken returns the rows that have no problem so far.
func (l *List) taken() []*Row {
	return slices.DeleteFunc(slices.Clone(l.Rows), func(r *Row) bool { return r.refused })
}

var cupsFile = texts.LazyRegexp(`(?im)\A# (Printer|Class) configuration file|^\s*<(Default)?(Printer|Class)\s`)

// Read adds the rows of a file, whose format is recognized by its content. An error means that none of it can be used. The
// PPD files of CUPS queues are looked for in the folder ppd beside it.
func (l *List) Read(file string, r io.Reader) error {
	saved, err := io.ReadAll(io.LimitReader(r, maxFile+1))
	switch {
	case err != nil:
		return err
	case len(saved) > maxFile:
		return fmt.Errorf("%s has more than %d MiB", file, maxFile>>20)
	case bytes.HasPrefix(saved, []byte("PK\x03\x04")), bytes.HasPrefix(saved, []byte("\xd0\xcf\x11\xe0")):
		return fmt.Errorf("%s is a workbook or an archive: save the sheet as CSV", file)
	}
	text := strings.TrimRight(string(texts.Saved(saved)), "\x1a") // the end-of-file mark of DOS
	if cupsFile().MatchString(text) {
		l.readCUPS(file, strings.ToValidUTF8(text, "?"))
		return nil
	}
	if at := strings.IndexAny(text, "\x00\ufffd"); at >= 0 { // an invalid byte also matches U+FFFD
		return fmt.Errorf(`%s:%d: this line is not UTF-8: save the file as "CSV UTF-8"`, file, 1+strings.Count(text[:at], "\n"))
	}
	return l.readCSV(file, text)
}

func sortRemarks(remarks []Remark) {
	slices.SortStableFunc(remarks, func(a, b Remark) int { return cmp.Or(cmp.Compare(a.File, b.File), a.Line-b.Line) })
}

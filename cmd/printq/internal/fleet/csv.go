package fleet

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"printq/internal/texts/spreadsheet"
)

// maxTitle is how many lines may come before the header.
const maxTitle = 100

// A sheet reads the records of a CSV file.
type sheet struct {
	lines []string
	next  int // index of the first line that has not been read
	comma rune
}

// read returns the next record, and the number of its first line.
func (s *sheet) read() (cells []string, line int, err error) {
	line = s.next + 1
	text := s.lines[s.next]
	s.next++
	cells, err = s.parse(text, false)
	// A quoted cell may go on in the following lines.
	for end := s.next; errors.Is(err, csv.ErrQuote) && end < min(len(s.lines), line+maxCellLines); end++ {
		text += "\n" + s.lines[end]
		if cells, err = s.parse(text, false); err == nil {
			s.next = end + 1
		}
	}
	if errors.Is(err, csv.ErrBareQuote) && !strings.Contains(text, "\n") { // such as 4" labels, typed by hand
		cells, err = s.parse(text, true)
	}
	return cells, line, err
}

// maxCellLines is how many lines a record may have.
const maxCellLines = 100

func (s *sheet) parse(text string, lazy bool) ([]string, error) {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma = s.comma
	r.LazyQuotes = lazy
	r.TrimLeadingSpace = s.comma != '\t'
	cells, err := r.Read()
	if err == io.EOF {
		return nil, nil
	}
	return cells, err
}

// findHeader reads up to the first line that names the printer and a setting, and chooses the separator by it. So it also
// skips titles and Excel's sep= line.
func (s *sheet) findHeader() (header []string) {
	commas := ",;\t|"
	for ; s.next < min(len(s.lines), maxTitle) && header == nil; s.next++ {
		line, most := s.lines[s.next], 1
		if declared, ok := strings.CutPrefix(strings.Trim(line, `"`), "sep="); ok && len(declared) == 1 {
			commas = declared + commas
		}
		for _, comma := range commas {
			cells, _ := (&sheet{comma: comma}).parse(line, true)
			columns := slices.DeleteFunc(columnsOf(cells), func(c string) bool { return c == "" })
			if len(columns) > most && slices.Contains(columns, nameColumn) {
				header = cells
				s.comma = comma
				most = len(columns)
			}
		}
	}
	return header
}

func columnsOf(header []string) (columns []string) {
	for _, h := range header {
		columns = append(columns, columnOf(h))
	}
	return columns
}

// maxIgnored is how many columns a warning names.
const maxIgnored = 50

// checkColumns refuses two columns for one setting, and warns of those that are ignored. Beside a column of devices,
// addresses and ports are among them.
func (l *List) checkColumns(at Place, header, columns []string) error {
	var ignored []string
	for i, c := range columns {
		first := slices.Index(columns, c)
		switch {
		case (c == addressColumn || c == portColumn) && (first < i || slices.Contains(columns, deviceColumn)):
			columns[i] = ""
		case slices.Contains(DeviceSettings, c) && first < i:
			columns[i] = ""
		case c != "" && first < i:
			return fmt.Errorf("%s: the columns %q and %q both mean %s: rename or remove one", at.Where(), header[first], header[i], c)
		}
		if columns[i] == "" && headerKey(header[i]) != "" {
			ignored = append(ignored, fmt.Sprintf("%.64q", header[i]))
		}
	}
	if len(ignored) > maxIgnored {
		ignored = append(ignored[:maxIgnored], "and more")
	}
	if len(ignored) == 1 {
		l.warn(at, "the column %s is ignored: see printq printers apply --help", ignored[0])
	} else if len(ignored) > 1 {
		l.warn(at, "the columns %s are ignored: see printq printers apply --help", strings.Join(ignored, ", "))
	}
	return nil
}

func (l *List) readCSV(file, text string) error {
	s := &sheet{lines: strings.Split(text, "\n")}
	header := s.findHeader()
	if header == nil {
		return fmt.Errorf("%s has no header line: want the column name and at least one more, such as name,device", file)
	}
	columns := columnsOf(header)
	if windowsColumns(header, columns) {
		defer l.finishWindows(len(l.Rows))
	}
	if err := l.checkColumns(Place{File: file, Line: s.next}, header, columns); err != nil {
		return err
	}
	for s.next < len(s.lines) {
		if strings.HasPrefix(s.lines[s.next], "#") && columns[0] == nameColumn { // no name begins like this
			s.next++
			continue
		}
		cells, line, err := s.read()
		row := &Row{Place: Place{File: file, Line: line}, Cells: map[string]string{}}
		switch {
		case err != nil:
			l.refuse(row, `a quoted cell does not end properly: write a " inside it as ""`)
		case isBlank(cells), slices.Equal(cells, header):
		default:
			l.addCells(row, columns, cells)
			if !row.refused && strings.Contains(s.lines[line-1], starLanguages) && !strings.Contains(strings.Join(cells, " "), starLanguages) {
				l.refuse(row, "the comma in %s separates two cells: put the device in quotes", starLanguages)
			}
			if s.next > line { // a quote that is closed by chance would hide rows
				l.warn(row.Place, "a quoted cell has several lines, which are read as one")
			}
		}
	}
	return nil
}

// starLanguages is the option for a Line Mode printer. Without quotes, its second half would become the next setting.
const starLanguages = "speaks=star,starprnt"

var oneLine = strings.NewReplacer("\n", " ", "\t", " ")

// addCells adds a row. Cells that are missing at its end count as columns that the file lacks.
func (l *List) addCells(row *Row, columns, cells []string) {
	l.Rows = append(l.Rows, row)
	for i, cell := range cells[:min(len(cells), len(columns))] {
		if columns[i] == nameColumn {
			row.Name = spreadsheet.Unguard(cell)
		} else if columns[i] != "" {
			row.Cells[columns[i]] = spreadsheet.Unguard(oneLine.Replace(cell))
		}
	}
	switch {
	case len(cells) > len(columns) && !isBlank(cells[len(columns):]):
		l.refuse(row, "the row has %d cells, and the header %d: put a cell that contains the separator in quotes", len(cells), len(columns))
	case row.Name == "":
		l.refuse(row, "the name is missing")
	}
}

func isBlank(cells []string) bool { return strings.TrimSpace(strings.Join(cells, "")) == "" }

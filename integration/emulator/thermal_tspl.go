package emulator

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A tsplReader reads TSPL (TSC, TSPL/TSPL2 Programming Manual). The data of a label is everything since the last PRINT command.
type tsplReader struct {
	*thermal
	label, line []byte
	bitmap      int      // bytes of an image that are still to read
	files       []string // in RAM; only those of one byte are kept
	settings    map[string]string
}

var (
	tsplSetting    = regexp.MustCompile(`^(SPEED|DENSITY) ([\d.]+)\r\n$`)
	tsplExpression = regexp.MustCompile(`GETSETTING\$\("CONFIG","TSPL","(\w+)"\)|"([^"]*)"`)
)

var tsplTinyFile = regexp.MustCompile(`^DOWNLOAD "([^"]+)",1,.\r\n$`)

var tsplBitmap = regexp.MustCompile(`^\s*BITMAP [^,]*,[^,]*, *(\d+), *(\d+),[^,]*,$`)

func (t *tsplReader) read(from *session, b byte) {
	if t.bitmap > 0 {
		t.label = append(t.label, b)
		t.bitmap--
		return
	}
	t.line = append(t.line, b)
	switch {
	case bytes.HasSuffix(t.line, []byte("\x1b!?")), bytes.HasSuffix(t.line, []byte("\x1b!S")):
		t.line = t.line[:len(t.line)-3]
		t.query(from, b)
	case bytes.HasSuffix(t.line, []byte("\x1b!.")):
		t.label, t.line = nil, nil
		t.cancelAll()
	case bytes.HasSuffix(t.line, []byte("\x1b!P")):
		t.line, t.p.offline = t.line[:len(t.line)-3], true
	case b == ',':
		if m := tsplBitmap.FindSubmatch(t.line); m != nil {
			width, _ := strconv.Atoi(string(m[1]))
			height, _ := strconv.Atoi(string(m[2]))
			t.label, t.line, t.bitmap = append(t.label, t.line...), nil, width*height
		}
	case b == '\n' && tsplTinyFile.Match(t.line):
		if name := string(tsplTinyFile.FindSubmatch(t.line)[1]); !slices.Contains(t.files, name) {
			t.files = append(t.files, name)
		}
		t.line = nil
	case b == '\n' && string(t.line) == "~!F\r\n":
		if t.line = nil; !t.p.options.NoStatus {
			from.sayLocked(strings.Join(append([]string{"0.TTF"}, t.files...), "\r") + "\r\x1a")
		}
	case b == '\n' && bytes.HasPrefix(t.line, []byte("OUT ")):
		t.out(from)
	case b == '\n':
		if m := tsplSetting.FindSubmatch(t.line); m != nil {
			t.settings[string(m[1])] = string(m[2])
		}
		sets, copies := 0, 1
		fmt.Sscanf(string(bytes.TrimSpace(t.line)), "PRINT %d,%d", &sets, &copies)
		t.label, t.line = append(t.label, t.line...), nil
		if sets > 0 && copies > 0 {
			k := t.printing(t.label, sets*copies)
			k.page.Speed, k.page.Darkness = t.settings["SPEED"], t.settings["DENSITY"]
			t.add(k)
			t.label = nil
		}
	}
}

// out executes an OUT command, which sends its arguments to the host. Each argument is a string or a call of GETSETTING$.
func (t *tsplReader) out(from *session) {
	var answer string
	for _, m := range tsplExpression.FindAllSubmatch(t.line, -1) {
		answer += t.settings[string(m[1])] + string(m[2])
	}
	t.line = nil
	t.sayInTurn(from, answer+"\r\n")
}

// query answers ESC ! and a letter.
func (t *tsplReader) query(from *session, letter byte) {
	p, o := t.p, t.p.options.Thermal
	switch {
	case letter == 'S' && o.PrintsQueries:
		t.add(t.printing([]byte("\x1b!S"), 1))
	case p.options.NoStatus, letter == 'S' && o.Old:
	case letter == 'S':
		from.sayLocked(fmt.Sprintf("\x02%c@@%c\x03\r\n", t.message(), 0x40|bit(p.noPaper)|0x02*bit(p.jammed)|0x20*bit(p.coverOpen)))
	default:
		from.sayLocked(string(rune(bit(p.coverOpen) | 0x02*bit(p.jammed) | 0x04*bit(p.noPaper) | 0x10*bit(p.offline) | 0x20*bit(t.message() == 'P'))))
	}
}

// message returns the first byte of the answer to ESC ! S.
func (t *tsplReader) message() byte {
	switch {
	case t.p.noPaper || t.p.coverOpen || t.p.jammed:
		return 'E'
	case t.p.offline:
		return '`'
	case t.waiting:
		return 'L'
	case t.seemsBusy(), len(t.tasks) > 0, len(t.late) > 0:
		return 'P'
	}
	return '@'
}

func (t *tsplReader) hangUp() {}

func (t *tsplReader) changed() {}

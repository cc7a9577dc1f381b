package fleet

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"printq/internal/ticket"
)

// A cupsQueue is a section of printers.conf or classes.conf (printers.conf(5)) as it is read.
type cupsQueue struct {
	*Row
	uri, model string
	options    [][2]string // names and values, the later ones overriding
}

func (l *List) readCUPS(file, text string) {
	var q *cupsQueue
	unfinished := func() {
		if q != nil {
			l.refuse(q.Row, "the section does not end: is the file complete?")
		}
	}
	for i, line := range strings.Split(text, "\n") {
		switch name, value := directive(line); name {
		case "<printer", "<defaultprinter", "<class", "<defaultclass":
			unfinished()
			q = &cupsQueue{Row: &Row{
				Place: Place{file, i + 1, strings.TrimSpace(strings.TrimSuffix(value, ">"))},
				Cells: map[string]string{"info": "", "location": ""}, isClass: strings.HasSuffix(name, "class"),
			}}
			if l.Rows = append(l.Rows, q.Row); strings.HasPrefix(name, "<default") {
				q.Cells[defaultColumn] = "yes"
			}
		case "</printer>", "</defaultprinter>", "</class>", "</defaultclass>":
			if q != nil {
				l.finishQueue(q)
			}
			q = nil
		default:
			if q != nil {
				l.readDirective(q, name, value)
			}
		}
	}
	unfinished()
}

// directive splits a line, and returns its name in lower case. As in CUPS, only the first # of a line is special: it begins a
// comment unless it follows a backslash.
func directive(line string) (name, value string) {
	if before, after, found := strings.Cut(line, "#"); found {
		if line = before; strings.HasSuffix(before, `\`) {
			line = before[:len(before)-1] + "#" + after
		}
	}
	name, value = firstWord(line)
	return strings.ToLower(name), value
}

func firstWord(text string) (word, rest string) {
	text = strings.TrimSpace(text)
	if i := strings.IndexAny(text, " \t"); i >= 0 {
		return text[:i], strings.TrimSpace(text[i:])
	}
	return text, ""
}

// readDirective never resumes a printer: one that was paused after an earlier import stays so.
func (l *List) readDirective(q *cupsQueue, name, value string) {
	switch name {
	case "info", "location":
		q.Cells[name] = value
	case "deviceuri":
		q.uri = value
	case "makemodel":
		q.model = value
	case "printer":
		q.members = append(q.members, value)
	case "option":
		option, value := firstWord(value)
		q.options = append(q.options, [2]string{option, value})
	case "state":
		if strings.EqualFold(value, "stopped") {
			q.Cells["paused"] = "yes"
		}
	case "accepting":
		if !isYes(value) {
			q.Cells["accepting"] = "no"
		}
	case "jobsheets":
		if before, after := firstWord(value); before != "none" || cmp.Or(after, "none") != "none" {
			l.warn(q.Place, "banner pages are not imported: see the print option job-sheets")
		}
	case "allowuser", "denyuser":
		l.warn(q.Place, "lists of users are not imported: say who may print with printq grant and printq printer allow")
	case "pagelimit", "klimit":
		if value != "0" {
			l.warn(q.Place, "quotas are not imported")
		}
	}
}

func (l *List) finishQueue(q *cupsQueue) {
	if !q.isClass {
		uri, err := l.deviceOf(q)
		if err != nil {
			l.refuse(q.Row, "%v", err)
			return
		}
		q.Cells[deviceColumn] = uri
	}
	defaults := ticket.Options{}
	for _, o := range append(l.ppdDefaults(q), q.options...) {
		option, err := ticket.ParseDefaults(map[string]string{o[0]: o[1]})
		if err != nil {
			l.warn(q.Place, "the default option %.64s=%.64s is not imported: printq has no such default", o[0], o[1])
		}
		for name, value := range option {
			defaults[name] = value
		}
	}
	q.Cells[defaultsColumn] = pairsCell(defaults)
}

// ppdDefault matches those defaults in a PPD file that mean the same for every driver.
var ppdDefault = regexp.MustCompile(`(?m)^\*Default(PageSize|InputSlot|MediaType|Duplex):[ \t]*(\S+)`)

// ppdDefaults returns the defaults that lpadmin keeps in the queue's PPD file instead of printers.conf.
func (l *List) ppdDefaults(q *cupsQueue) (options [][2]string) {
	if q.model == "" || q.isClass || q.Name != filepath.Base(q.Name) {
		return nil
	}
	path := filepath.Join(filepath.Dir(q.File), "ppd", q.Name+".ppd")
	info, err := os.Stat(path)
	if err == nil && (!info.Mode().IsRegular() || info.Size() > maxFile) {
		err = errors.ErrUnsupported
	}
	var ppd []byte
	if err == nil {
		ppd, err = os.ReadFile(path)
	}
	if err != nil {
		l.warn(q.Place, "its PPD file cannot be read, so its default paper, tray and sides are not imported: copy the folder ppd along with the file")
	}
	for _, m := range ppdDefault.FindAllSubmatch(ppd, -1) {
		options = append(options, [2]string{string(m[1]), string(m[2])})
	}
	return options
}

// resolveClasses gives each class the devices of its members.
func (l *List) resolveClasses() {
	queues := map[string]*Row{}
	for _, r := range l.Rows {
		queues[strings.ToLower(r.Name)] = r // CUPS ignores case
	}
	for _, class := range l.taken() {
		if class.isClass {
			l.resolveClass(class, queues)
		}
	}
}

func (l *List) resolveClass(class *Row, queues map[string]*Row) {
	var uris []string
	seen := map[string]bool{}
	for _, name := range class.members {
		member := queues[strings.ToLower(name)]
		switch {
		case member == nil:
			l.refuse(class, "its member %.127s is unknown: apply printers.conf and classes.conf together", name)
			return
		case member.refused || member.isClass:
			l.refuse(class, "its member %.127s cannot be imported", name)
			return
		case member.Cells["paused"] != "":
			l.warn(class.Place, "its member %.127s is stopped, but that device will print the jobs of the pool", name)
		}
		if uri := member.Cells[deviceColumn]; !seen[endpoint(uri)] {
			uris, seen[endpoint(uri)] = append(uris, uri), true
		}
	}
	if class.Cells[deviceColumn] = strings.Join(uris, " "); len(uris) == 0 {
		l.refuse(class, "the class has no members")
	}
}

package fleet

import (
	"cmp"
	"maps"
	"strconv"
	"strings"

	"printq/printer/printersetting"
	"printq/printer/ticket"
	"printq/printer/uri"
)

// A cupsQueue is a section of printers.conf or classes.conf (printers.conf(5)) as it is read.
type cupsQueue struct {
	*Row
	uri, model string
	ppd        ppd         // empty if it has none
	speaks     string      // the label or receipt language in its device's URI; empty: none
	color      bool        // that URI has color=on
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
			l.Rows = append(l.Rows, q.Row)
			if strings.HasPrefix(name, "<default") {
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
		line = before
		if strings.HasSuffix(before, `\`) {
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
	case "shared":
		if !isYes(value) {
			l.warn(q.Place, "CUPS does not share it, but in printq everybody with a role for it can print there: see printq grant")
		}
	case "oppolicy", "authinforequired":
		if value != "default" && value != "none" {
			l.warn(q.Place, "its rules for authentication are not imported: see printq grant, and printq serve --device-secrets")
		}
	case "errorpolicy":
		if value == "abort-job" {
			l.warn(q.Place, "the error policy abort-job is not imported: a job waits for its printer, at most for its ttl")
		}
	case "portmonitor", "organization", "organizationalunit", "geolocation":
		if value != "" && value != "none" {
			l.warn(q.Place, "its %s is not imported", name)
		}
	}
}

func (l *List) finishQueue(q *cupsQueue) {
	if !q.isClass {
		q.ppd = readPPD(q)
		uri, err := l.deviceOf(q)
		if err != nil {
			l.refuse(q.Row, "%v", err)
			return
		}
		q.Cells[deviceColumn] = uri
	}
	defaults := l.driverDefaults(q)
	for _, o := range q.options {
		option, err := ticket.ParseDefaults(map[string]string{o[0]: o[1]})
		if err != nil {
			l.warn(q.Place, "the default option %s is not imported: printq has no such default", showOption(o[0], o[1]))
		}
		maps.Copy(defaults, option)
	}
	if q.speaks == "ql" { // jobs take the loaded roll
		delete(defaults, ticket.Media)
		delete(defaults, ticket.Resolution)
	}
	if resolution := defaults[ticket.Resolution]; q.speaks != "" && resolution != "" { // that of a label printer is fixed
		delete(defaults, ticket.Resolution)
		if dpi, err := strconv.Atoi(strings.TrimSuffix(resolution, "dpi")); err == nil {
			q.Cells[deviceColumn] = uri.With(q.Cells[deviceColumn], "dpi", strconv.Itoa(dpi))
		} else {
			l.warn(q.Place, "the resolution %s is not imported: printq renders square dots, at 203 dpi unless you set another with printq printer edit NAME --dpi", resolution)
		}
	}
	if speaks, _, _ := strings.Cut(uri.Get(q.Cells[deviceColumn], "speaks"), ","); speaks != "" {
		q.Cells[deviceColumn] = l.withQuirks(q.Row, q.Cells[deviceColumn], q.model, speaks)
	}
	if q.speaks != "" && q.speaks != "ql" && len(q.ppd.defaults) > 0 && q.ppd.defaults["Resolution"] == "" && !uri.Has(q.Cells[deviceColumn], "dpi") {
		l.warn(q.Place, "its PPD file names no resolution: unless the printer has 203 dpi, set it with printq printer edit NAME --dpi")
	}
	q.Cells[defaultsColumn] = strings.Join(printersetting.Pairs(defaults), " ")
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
	class.Cells[deviceColumn] = strings.Join(uris, " ")
	if len(uris) == 0 {
		l.refuse(class, "the class has no members")
	}
}

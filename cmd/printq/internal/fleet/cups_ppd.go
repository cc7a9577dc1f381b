package fleet

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"printq/internal/texts"
	"printq/printer/ticket"
)

// A ppd is what a PPD file says about a queue. lpadmin writes a default over the driver's own, so the file does not tell which
// were changed.
type ppd struct {
	defaults   map[string]string // by option
	offered    map[string]bool   // options that a user chooses, unlike installed accessories
	labels     map[string]string // of choices, by "OPTION CHOICE"
	code       map[string]string // the first line of what a choice sends, with its quotes, by the same key
	filters    map[string]bool   // the programs of cupsFilter and cupsFilter2
	attributes map[string]string // the first word of other keywords
}

func parsePPD(text string) ppd {
	p := ppd{
		defaults: map[string]string{}, offered: map[string]bool{}, labels: map[string]string{},
		code: map[string]string{}, filters: map[string]bool{}, attributes: map[string]string{},
	}
	installable := false
	for line := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\n' || r == '\r' }) {
		line, isKeyword := strings.CutPrefix(line, "*")
		head, value, _ := strings.Cut(line, ":")
		head, label, _ := strings.Cut(head, "/")
		keyword, choice := firstWord(head)
		quoted := strings.TrimSpace(value)
		whole := strings.TrimSpace(strings.ReplaceAll(quoted, `"`, ""))
		value, _, _ = strings.Cut(whole, "/")
		value, _ = firstWord(value)
		switch option, isDefault := strings.CutPrefix(keyword, "Default"); {
		case !isKeyword:
		case keyword == "OpenGroup", keyword == "CloseGroup":
			installable = keyword == "OpenGroup" && value == "InstallableOptions"
		case keyword == "OpenUI", keyword == "JCLOpenUI":
			p.offered[strings.TrimPrefix(choice, "*")] = !installable
		case isDefault && choice == "":
			p.defaults[option] = value
		case p.offered[keyword]:
			p.labels[keyword+" "+choice], p.code[keyword+" "+choice] = label, quoted
		case keyword == "cupsFilter", keyword == "cupsFilter2":
			p.filters[whole[strings.LastIndexAny(whole, " \t/")+1:]] = true
		case choice == "":
			p.attributes[keyword] = value
		}
	}
	return p
}

// readPPD returns the PPD file of a queue, which is empty if it has none or that cannot be read.
func readPPD(q *cupsQueue) ppd {
	if !q.hasPPD() {
		return ppd{}
	}
	path := filepath.Join(filepath.Dir(q.File), "ppd", q.Name+".ppd")
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > maxFile {
		return ppd{}
	}
	saved, err := os.ReadFile(path)
	if err != nil {
		return ppd{}
	}
	return parsePPD(string(texts.Saved(saved)))
}

func (q *cupsQueue) hasPPD() bool {
	return q.model != "" && !q.isClass && q.Name == filepath.Base(q.Name)
}

// checkPPD warns of what the PPD file of a queue should have told.
func (l *List) checkPPD(q *cupsQueue) {
	if q.hasPPD() && len(q.ppd.defaults) == 0 {
		l.warn(q.Place, "its PPD file cannot be read, so its default paper, tray, sides and resolution are not imported: copy the folder ppd along with the file")
	}
}

// leftToPrinter matches a choice, or its label, with which the driver sends nothing. neutral matches one that asks for nothing
// special.
var (
	leftToPrinter = texts.LazyRegexp(`(?i)^(|saved|unknown|(use )?printer('s)? ?(default|setting)s?)$`)
	neutral       = texts.LazyRegexp(`(?i)^(none|off|false|no|default|auto(matic|select)?|normal)$`)
)

// maxNamed is how many settings of a driver one warning names.
const maxNamed = 100

// driverDefaults returns the defaults of a queue's driver that printq has, and names the others in a warning. It takes those of the
// queue's options that belong to the driver.
func (l *List) driverDefaults(q *cupsQueue) ticket.Options {
	l.checkPPD(q)
	p, defaults := q.ppd, ticket.Options{}
	q.options = slices.DeleteFunc(q.options, func(o [2]string) bool {
		if p.offered[o[0]] {
			p.defaults[o[0]] = o[1]
		}
		return p.offered[o[0]]
	})
	var left []string
	for _, name := range slices.Sorted(maps.Keys(p.defaults)) {
		value := p.defaults[name]
		if name == "PageRegion" || leftToPrinter().MatchString(value) || leftToPrinter().MatchString(cmp.Or(p.labels[name+" "+value], value)) {
			continue
		}
		if own := q.ownName(name, value); own == "InputSlot" {
			if tray := l.trayOf(q, value); tray != "" {
				defaults[ticket.MediaSource] = tray
				continue
			}
		} else if own != "" {
			if option, err := ticket.ParseDefaults(map[string]string{own: value}); err == nil {
				maps.Copy(defaults, option)
				continue
			}
		} else if !p.offered[name] || neutral().MatchString(value) {
			continue
		}
		left = append(left, showOption(name, value))
	}
	if len(left) > maxNamed {
		left = append(left[:maxNamed], "and more")
	}
	if len(left) > 0 {
		l.warn(q.Place, "these defaults of its driver are not imported: %s. Where they matter, set them at the printer", strings.Join(left, ", "))
	}
	return defaults
}

// ownName returns printq's option for a default of the driver, or "" if none means the same. Darkness has none: CUPS sets an absolute
// one (filter/rastertolabel.c), while print-darkness is relative.
func (q *cupsQueue) ownName(name, value string) string {
	isLabel, isIPP := q.speaks != "", q.isIPP()
	switch {
	case name == "PageSize", isLabel && name == "Resolution", !isLabel && slices.Contains([]string{"InputSlot", "MediaType", "Duplex"}, name):
		return name
	case name == "zePrintRate" && q.speaks == "zpl" && !neutral().MatchString(value): // in inches per second
		return ticket.Speed
	case name == "ColorModel" && !isLabel:
		if mode, _ := ticket.Find(name).Normalize(value); mode == "monochrome" || mode == "color" && (isIPP || q.color) {
			return name
		}
	case name == "cupsPrintQuality" && isIPP && !neutral().MatchString(value):
		return name
	}
	return ""
}

// secretName matches the options in which drivers keep a password or the code of an account.
var secretName = texts.LazyRegexp(`(?i:passw|passcode|secret|usercode)|PIN|Pin`)

// showOption returns an option for a warning, without a value that may be secret.
func showOption(name, value string) string {
	if secretName().MatchString(name) || name != "PageSize" && strings.HasPrefix(value, "Custom.") {
		return fmt.Sprintf("%.64s", name)
	}
	return fmt.Sprintf("%.64s=%.64s", name, value)
}

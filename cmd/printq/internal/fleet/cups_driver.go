package fleet

import (
	"slices"
	"strconv"
	"strings"

	"printq/internal/texts"
	"printq/printer/language"
	"printq/printer/quirk"
	"printq/printer/render/encode"
	"printq/printer/ticket"
)

// The values of cupsModelNumber that matter here (filter/rastertolabel.c of CUPS, and the PPD files of its sample drivers).
const (
	laserJet    = "0" // of rastertohp; the others are DeskJets
	intelliTech = "32"
)

// isPostScript reports whether CUPS sends PostScript, as it does if a PPD file names no filter (scheduler/printers.c).
func (p ppd) isPostScript() bool { return len(p.filters) == 0 && p.attributes["LanguageLevel"] != "" }

// officeLanguage returns the value of speaks= for the driver of an office printer, or "" unless that is certain.
func (p ppd) officeLanguage() string {
	switch {
	case p.filters["rastertohp"] && p.attributes["cupsModelNumber"] == laserJet:
		return "pcl"
	case p.filters["gstopxl"]:
		return "pclxl"
	case p.isPostScript() && slices.Contains([]string{"2", "3"}, p.attributes["LanguageLevel"]):
		return "ps"
	}
	return ""
}

// qlDriver matches the name of a driver for a Brother QL. Such a printer reports its model and roll by SNMP.
var qlDriver = texts.LazyRegexp(`(?i)\bBrother.*\bQL-?\d`)

// qlNeedsStatus is the warning for a QL that cannot be asked. The driver's paper size is no substitute, because a QL drops labels for another roll.
const qlNeedsStatus = "printq renders for a Brother QL only if it knows the roll: turn on SNMP at the printer, and change the device to socket://HOST?status=ql"

// nameTheLanguage returns the advice for a queue whose driver printq does not know. It leaves out the kinds with status queries,
// which another brand may print as text.
func nameTheLanguage() string {
	var kinds []string
	for _, kind := range language.Kinds {
		if !kind.Asked && kind.Name != "office" {
			kinds = append(kinds, kind.Name)
		}
	}
	return "for a label or receipt printer, run printq printer edit NAME with its --kind (" + strings.Join(kinds, ", ") + ") and its --dpi. " +
		"If an office printer holds PDFs, add speaks=pcl or ps"
}

// rollOptions returns the options that name the language of a label or receipt printer's driver. A known Star model also gets the
// status queries, as it does from detection.
func rollOptions(driver, speaks string, canAsk bool) []string {
	languages := quirk.Languages(driver, "star")
	if !slices.Contains(languages, speaks) {
		return []string{"speaks=" + speaks}
	}
	options := []string{"speaks=" + strings.Join(languages, ",")}
	if canAsk {
		options = append(options, "status=star")
	}
	return options
}

// languageOptions returns the options of a device that stand in for the driver of a queue, and sets q.speaks and q.color. A
// printer that can be asked knows its languages better than an office driver does.
func (l *List) languageOptions(q *cupsQueue, canAsk bool) []string {
	p, office := q.ppd, q.ppd.officeLanguage()
	switch q.speaks = quirk.RollLanguage(q.model); {
	case q.model == "":
	case q.speaks != "":
		l.warnOfLabels(q)
		return rollOptions(q.model, q.speaks, canAsk)
	case qlDriver().MatchString(q.model):
		l.warn(q.Place, qlNeedsStatus)
	case canAsk && office != "":
		return []string{"pjl=auto"}
	case office != "":
		options := []string{"speaks=" + office}
		if q.color = p.attributes["ColorDevice"] == "True" && office != "pcl"; q.color {
			options = append(options, "color=on")
		}
		return options
	case p.filters["rastertoepson"], p.filters["rastertolabel"] && p.attributes["cupsModelNumber"] != intelliTech:
		l.warn(q.Place, "printq cannot render pages in the language of the driver %.80q: clients need that driver, and must send their jobs raw", q.model)
	case !canAsk && p.isPostScript():
		l.warn(q.Place, "the driver %.80q does not say that the printer has PostScript level 2, which printq needs: if it has, add speaks=ps to the device", q.model)
	default:
		l.warn(q.Place, "the driver %.80q is not imported: %s", q.model, nameTheLanguage())
	}
	return nil
}

// cupsLabelDriver matches the names of CUPS's own label drivers, for a queue whose PPD file is missing.
var cupsLabelDriver = texts.LazyRegexp(`^Zebra (ZPL|EPL2) Label Printer$`)

// warnOfLabels names what CUPS's label filter (filter/rastertolabel.c) does differently from printq.
func (l *List) warnOfLabels(q *cupsQueue) {
	if !q.ppd.filters["rastertolabel"] && (len(q.ppd.defaults) > 0 || !cupsLabelDriver().MatchString(q.model)) {
		return
	}
	// It sends ^POI. The default is no exact match: it ends the rotation of pages to fit, and a job's own orientation replaces it.
	if q.speaks == "zpl" {
		l.warn(q.Place, "rendered labels come out turned by 180 degrees against CUPS: where that matters, as on preprinted stock, "+
			"give it the default orientation-requested=reverse-portrait, or reverse-landscape for pages that are wider than high")
	}
	l.warn(q.Place, "a job's -o Darkness is absolute in CUPS, but in printq every value above 0 is darker than usual: "+
		"remove it from clients, or convert it to print-darkness")
}

// mediaPosition matches the code of a tray in a PPD file.
var mediaPosition = texts.LazyRegexp(`/MediaPosition\s+(\d+)`)

// trayOf returns the media-source for a choice of InputSlot, or "" if there is none.
func (l *List) trayOf(q *cupsQueue, choice string) string {
	code := q.ppd.code["InputSlot "+choice]
	named, err := ticket.Find(ticket.MediaSource).Normalize(choice)
	if err != nil {
		return ""
	}
	position := mediaPosition().FindStringSubmatch(code)
	if !q.ppd.filters["rastertohp"] || position == nil {
		if code != "" && code != `""` && named != "auto" && !q.isIPP() {
			l.warn(q.Place, "its tray %.64s is imported by its name, but the driver may select another one than printq: check with printq printer test", choice)
		}
		return named
	}
	// That filter sends the position as N, unless it is 0 (filter/rastertohp.c).
	n, _ := strconv.Atoi(position[1]) // one that is too large has no source
	switch same := encode.PCLSources(n); {
	case position[1] == "0":
		return "auto"
	case len(same) == 0, q.isIPP(): // an IPP printer gets the name, not the command
		return ""
	case slices.Contains(same, named):
		return named
	default:
		l.warn(q.Place, "its tray %.64s becomes media-source=%s, for which printq sends the same PCL command: jobs that ask for this tray need that name, too", choice, same[0])
		return same[0]
	}
}

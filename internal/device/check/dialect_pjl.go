package check

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"printq/printer/pjl"
)

var pjlDialect = dialect{
	name: "pjl", sheet: "sheet", paper: "paper",
	paperOut:  "Take the paper out of every tray, and push the empty trays back in.",
	openCover: "Open the cover, as if to change the toner, and leave it open.",
	greeting:  pjlQuery("ID") + pjlQuery("CONFIG"), state: pjlQuery("STATUS"), count: pjlQuery("PAGECOUNT"),
	farewell: string(pjl.Begin().UnsolicitedStatusOff()) + pjl.UEL,
	read:     readPJL, identity: pjlIdentity, job: pjlJob,
}

func pjlQuery(category string) string { return string(pjl.Begin().Info(category)) }

// pjlJobName is the name of every job. The printer repeats it in its reports.
const pjlJobName = "printq/check"

func readPJL(from io.Reader, say func(report)) {
	eachMessage(from, func(m pjl.Message) {
		var r report
		if s, ok := m.Status(); ok {
			r.state = stateOf(s.Stopped(), s.Busy(), s.Reason())
		}
		if n, ok := m.PageCount(); ok {
			r.count = &n
		}
		if n, ok := m.Page(); ok {
			r.pages = n
		}
		if event, name, ok := m.Job(); ok && event == pjl.JobEnded && name == pjlJobName {
			r.pages, _ = m.JobPages()
		}
		say(r)
	})
}

func eachMessage(from io.Reader, f func(pjl.Message)) {
	for r := pjl.NewReader(from); ; {
		m, err := r.Next()
		if err != nil {
			return
		}
		f(m)
	}
}

// pjlIdentity returns the ID twice, because some makers put the firmware at its end.
func pjlIdentity(said string) (id, firmware string) {
	eachMessage(strings.NewReader(said), func(m pjl.Message) {
		if text, ok := m.ID(); ok {
			id = text
		}
	})
	return id, id
}

// needsPostScript reports whether a printer is known to read PostScript, and not to read PCL.
func needsPostScript(speaks []string, said string) bool {
	var listed []string
	eachMessage(strings.NewReader(said), func(m pjl.Message) { listed = append(listed, m.Languages()...) })
	if len(listed) > 0 {
		return slices.Contains(listed, "POSTSCRIPT") && !slices.Contains(listed, "PCL")
	}
	return slices.Contains(speaks, "ps") && !slices.Contains(speaks, "pcl")
}

// pjlJob returns a PJL job. What it sets holds only until its end.
func pjlJob(j job) string {
	duplex, language, pages := "OFF", "PCL", ""
	if j.double {
		duplex = "ON"
	}
	if j.postScript {
		language, pages = "POSTSCRIPT", "%!PS\n"
	}
	for _, n := range j.sheets {
		if j.postScript {
			pages += fmt.Sprintf("/Helvetica findfont 24 scalefont setfont 72 700 moveto (%s: number %d) show showpage\n", sheetTitle, n)
		} else {
			pages += fmt.Sprintf("\r\n\r\n    %s: number %d\r\n\f", sheetTitle, n)
		}
	}
	begin := pjl.Begin().UnsolicitedStatus().Set("JOBID", "ON").Job(pjlJobName, 0).Set("JOBID", "ON").Set("DUPLEX", duplex).EnterLanguage(language)
	return string(begin) + pages + string(pjl.Begin().EndJob(pjlJobName)) + pjl.UEL
}

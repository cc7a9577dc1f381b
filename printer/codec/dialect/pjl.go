package dialect

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"printq/printer/codec/pjl"
	"printq/printer/language"
)

// PJL is how office printers are asked, whatever they print. A printer is safe to ask if its device ID lists PJL.
var PJL = &Dialect{
	Name: "pjl", Printers: "an office printer, such as a laser printer", Paper: sheets,
	AskState: pjlQuery("STATUS"), Query: "INFO STATUS", Read: readPJL, Job: pjlJob, Copies: true,
	Greeting: pjlQuery("ID") + pjlQuery("CONFIG"), Identity: pjlIdentity, Survey: surveyPJL, AskCount: pjlQuery("PAGECOUNT"),
	Farewell: string(pjl.Begin().UnsolicitedStatusOff()) + pjl.UEL, Confirming: map[string]string{"pjl": "on"},
}

func pjlQuery(category string) string { return string(pjl.Begin().Info(category)) }

// pjlJobName is the name of a job, and pjlSheetName that of a separate sheet. The printer repeats them in its reports.
const pjlJobName, pjlSheetName = "printq/check", "printq/check/%d"

func readPJL(from io.Reader, say func(Report) bool) error {
	return Each(pjl.NewReader(from).Next, func(m pjl.Message) bool {
		var r Report
		if s, ok := m.Status(); ok {
			r.State = stateOf(s, s.Busy())
		}
		if n, ok := m.PageCount(); ok {
			r.Count = &n
		}
		if n, ok := m.Page(); ok {
			r.Pages = n
		}
		if event, name, ok := m.Job(); ok && event == pjl.JobEnded {
			var sheet int
			if pages, _ := m.JobPages(); name == pjlJobName {
				r.Pages = pages
			} else if _, err := fmt.Sscanf(name, pjlSheetName, &sheet); err == nil && pages > 0 {
				r.Receipt = &sheet
			}
		}
		return say(r)
	})
}

const askPaper, surveyEnd = "DINQUIRE PAPER", "printq detect"

func surveyPJL(to io.Writer, from io.Reader) Facts {
	if _, err := to.Write(append(pjl.Begin().Info("ID").Info("PAGECOUNT").Info("CONFIG").Line(askPaper).Echo(surveyEnd), pjl.UEL...)); err != nil {
		return Facts{}
	}
	return pjlFacts(from)
}

func pjlFacts(from io.Reader) (f Facts) {
	f.Answers = Each(pjl.NewReader(from).Next, func(m pjl.Message) bool {
		f.AddPJL(m)
		text, ok := m.Echo()
		return !ok || text != surveyEnd
	}) == nil
	return f
}

// AddPJL adds what a message says.
func (f *Facts) AddPJL(m pjl.Message) {
	if model, ok := m.ID(); ok {
		f.Model = model
	}
	if m.Head == askPaper && len(m.Lines) > 0 {
		f.Paper = m.Lines[0]
	}
	_, counts := m.PageCount()
	f.Counts, f.Languages = f.Counts || counts, append(f.Languages, m.Languages()...)
}

// pjlIdentity returns the ID twice, because some makers put the firmware at its end.
func pjlIdentity(said string) (id, firmware string) {
	id = pjlFacts(strings.NewReader(said)).Model
	return id, id
}

// NeedsPostScript reports whether a printer is known to read PostScript, and not to read PCL.
func NeedsPostScript(speaks []string, said string) bool {
	if listed := pjlFacts(strings.NewReader(said)).Languages; len(listed) > 0 {
		return slices.Contains(listed, "POSTSCRIPT") && !slices.Contains(listed, "PCL")
	}
	return slices.Contains(speaks, "ps") && !slices.Contains(speaks, "pcl")
}

// pjlJob returns a PJL job, or one for each sheet. What a job sets holds only until its end.
func pjlJob(j Job) (data string) {
	if !j.Separate {
		return namedPJLJob(pjlJobName, j)
	}
	for _, n := range j.Sheets {
		data += namedPJLJob(fmt.Sprintf(pjlSheetName, n), Job{Sheets: []int{n}, PostScript: j.PostScript})
	}
	return data
}

func namedPJLJob(name string, j Job) string {
	duplex := "OFF"
	if j.Double {
		duplex = "ON"
	}
	begin := pjl.Begin().UnsolicitedStatus().Set("JOBID", "ON").Job(name, 0).Set("JOBID", "ON").Set("DUPLEX", duplex)
	if j.Copies {
		begin, j.Sheets = begin.Set("QTY", "2"), j.Sheets[:1]
	}
	personality, pages := pjlPages(j)
	return string(begin.EnterLanguage(personality)) + pages + string(pjl.Begin().EndJob(name)) + pjl.UEL
}

// pjlPages returns the document of a job, and PJL's name for its language.
func pjlPages(j Job) (personality, pages string) {
	if j.Rendered != nil {
		return language.Of(j.Format).Commands[0], j.Rendered[j.Sheets[0]]
	}
	personality, page := "PCL", "\r\n\r\n    %s: number %d\r\n\f"
	if j.PostScript {
		personality, pages = "POSTSCRIPT", "%!PS\n"
		page = "/Helvetica findfont 24 scalefont setfont 72 700 moveto (%s: number %d) show showpage\n"
	}
	for _, n := range j.Sheets {
		pages += fmt.Sprintf(page, sheetTitle, n)
	}
	return personality, pages
}

package dialect

import (
	"bufio"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"printq/printer/codec/zpl"
)

// ZPL says how many labels are left, and may count them. After ~JA the printer still finishes its current label (ZPL II Programming Guide).
var ZPL = &Dialect{
	Name: "zpl", Printers: "a label printer by Zebra, or one that says ZPL", Paper: labels, Maker: "ZEBRA",
	AskState: zpl.HostStatus, Query: "~HS", Read: readZPL, Job: zplJob, Copies: true,
	Greeting: zpl.Identify, Identity: zplIdentity, Survey: surveyZPL, AskWhy: zpl.ErrorStatus, Cancel: "~JA\r\n", Pause: "~PP\r\n",
	AskCount: zpl.GetVar(zpl.LabelCount), AskUptime: zpl.GetVar(zpl.Uptime), AskBootID: zpl.GetVar(zpl.BootID), CreateBootID: zpl.CreateBootID,
	RealTime:   regexp.MustCompile(`^\s*~PS\s*$`),                                              // ends a pause
	Confirming: map[string]string{"count": "on", "window": "", "unit": ""}, IdleConfirms: true, // count=on has a window of its own
}

// readZPL tells the variables apart by their form, because an answer does not name its variable.
func readZPL(from io.Reader, say func(Report) bool) error {
	variables := &zpl.ValueScanner{Found: func(value string) {
		if count, ok := zpl.ParseCount(value); ok {
			say(Report{Count: &count})
		} else if uptime, ok := zpl.ParseUptime(value); ok {
			say(Report{Uptime: new(int64(uptime / time.Second))})
		} else {
			say(Report{BootID: new(value != zpl.UnknownValue && value != "")})
		}
	}}
	return Each(zpl.NewReader(io.TeeReader(from, variables)).Next, func(s zpl.Status) bool {
		vague := s.ErrorsOnly && (!s.Stopped() || s.Fault) // ~HQES cannot say that the printer is idle, and a fault may not stop it
		return vague || say(Report{State: stateOf(s, !s.Idle())})
	})
}

// zplID matches the answer: model and firmware. The letter tells it from an answer to ~HS.
var zplID = regexp.MustCompile("\x02([^,\x02\x03]*), *([A-Za-z][^,\x02\x03]*),")

func zplIdentity(said string) (model, firmware string) {
	if id := zplID.FindStringSubmatch(said); id != nil {
		return id[1], id[2]
	}
	return "", ""
}

// zplSettings matches the commands of a rendered label that the printer would keep.
var zplSettings = regexp.MustCompile(`\^(PW|LL|PO|LH|PM)[^^]*`)

// zplJob changes no setting of the printer, but the first label clears a background (^MCN) that would show another job's data.
func zplJob(j Job) (data string) {
	if slices.Contains(j.Sheets, 1) {
		data = "^XA^MCY^XZ\r\n"
	}
	if j.Rendered != nil {
		return data + zplSettings.ReplaceAllString(j.Rendered[j.Sheets[0]], "")
	}
	sheets, quantity := j.Sheets, ""
	if j.Copies {
		sheets, quantity = sheets[:1], "^PQ2"
	}
	set := ""
	if j.Variables {
		data, set = data+zpl.CreateDue, zpl.SetDue(0)
	}
	for _, n := range sheets {
		data += set + fmt.Sprintf("^XA^FO24,24^A0N,32,32^FD%s^FS^FO24,64^A0N,48,48^FDnumber %d^FS%s^XZ\r\n", sheetTitle, n, quantity) + set
	}
	return data
}

// surveyZPL reads the resolution, the size of the labels, and whether there is a label count.
// Variables are asked for only once the printer has shown that it is in ZPL mode.
func surveyZPL(to io.Writer, from io.Reader) (f Facts) {
	if _, err := io.WriteString(to, zpl.Identify); err != nil {
		return f
	}
	answers := bufio.NewReader(from)
	line, err := answers.ReadString('\x03')
	if id := zplID.FindStringSubmatch(line); err == nil && id != nil {
		f.Answers, f.DPI = true, zpl.Resolution(line)
	}
	if f.DPI == 0 {
		return f
	}
	millimeters := func(variable string) float64 {
		dots, _ := strconv.Atoi(strings.TrimSpace(getVariable(to, answers, variable)))
		return float64(dots) * 25.4 / float64(f.DPI)
	}
	if width := millimeters("ezpl.print_width"); 5 <= width && width <= 220 {
		if length := millimeters("zpl.label_length"); 3 <= length && length <= 1000 {
			f.Width, f.Length = width, length
		}
	}
	if f.Length > 0 && getVariable(to, answers, "ezpl.media_type") == "continuous" { // the length is only that of the last label (^LL)
		f.Length = 0
	}
	_, f.Counts = zpl.ParseCount(getVariable(to, answers, zpl.LabelCount))
	f.Address = getVariable(to, answers, zpl.Address)
	return f
}

// getVariable returns a variable of a Zebra, or "".
func getVariable(to io.Writer, from io.Reader, variable string) (value string) {
	answered := false
	answers := &zpl.ValueScanner{Found: func(answer string) { value, answered = answer, true }}
	_, err := io.WriteString(to, zpl.GetVar(variable))
	for err == nil && !answered {
		_, err = io.CopyN(answers, from, 1) // what follows belongs to the next answer
	}
	return value
}

package dialect

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"regexp"
	"strings"

	"printq/printer/codec/escpos"
)

// GS I asks for the model and the firmware. Each answer stands between an underscore and NUL.
const escposIdentify = "\x1dIC\x1dIA"

var escposText = regexp.MustCompile("_([ -~]*)\x00")

// ESCPOS is the dialect of receipt printers. All Epson models report their state, and newer ones also confirm each receipt.
var ESCPOS = &Dialect{
	Name: "escpos", Printers: "a receipt printer", Paper: receipts, Maker: "EPSON", Series: "TM-",
	AskState: escpos.AskStatus, Query: "DLE EOT", Read: readESCPOS, Job: escposJob, Drawer: true, AskTally: escpos.AskCuts,
	Greeting: escpos.Select + escposIdentify + escposReceipt(0) + escpos.AskInOrder, Identity: escposIdentity, Survey: surveyESCPOS,
	RealTime:   regexp.MustCompile(`^(\x10\x14\x01[\x00\x01][\x01-\x08])+$`), // DLE DC4 opens a cash drawer
	Confirming: map[string]string{"confirm": ""}, Watching: map[string]string{"confirm": "off"},
}

const escposID = "pq%02d"

func escposReceipt(sheet int) string { return escpos.AskProcessed(fmt.Sprintf(escposID, sheet)) }

func readESCPOS(from io.Reader, say func(Report) bool) error {
	var status []byte
	greeted := false // the driver needs both answers to the greeting
	return Each(escpos.NewReader(from).Next, func(a escpos.Answer) bool {
		var sheet int
		switch {
		case a.Kind == escpos.RealTime:
			if status = append(status, a.Byte); len(status) == 2 {
				s := escpos.ParseStatus(status[0], status[1])
				status = nil
				return say(Report{State: new(ReceiptState(s))})
			}
		case a.Kind == escpos.Processed:
			if _, err := fmt.Sscanf(a.ID, escposID, &sheet); err == nil && sheet > 0 {
				return say(Report{Receipt: &sheet})
			} else if err == nil {
				greeted = true
			}
		case a.Kind == escpos.InOrder && greeted:
			return say(Report{Receipt: new(0)})
		case a.Kind == escpos.Text:
			if cuts, ok := a.Cuts(); ok {
				return say(Report{Tally: &cuts})
			}
		}
		return true
	})
}

// ReceiptState returns the State of a receipt printer.
func ReceiptState(s escpos.Status) State {
	return State{
		Fault: cmp.Or(
			when(s.CoverOpen, "cover-open", "cover is open"),
			when(s.NoPaper, "media-empty", "out of paper"),
			when(s.Fault, "other", "an error, such as a jammed cutter or a hot print head")),
		Warning: when(s.PaperLow, "media-low-warning", "paper is near its end"),
	}
}

func escposIdentity(said string) (model, firmware string) {
	texts := escposText.FindAllStringSubmatch(said, 2)
	if len(texts) < 2 {
		return "", ""
	}
	return texts[0][1], texts[1][1]
}

// surveyESCPOS asks for the model only if the printer has reported its state. A printer that is out of paper does not name it.
func surveyESCPOS(to io.Writer, from io.Reader) (f Facts) {
	_, _ = io.WriteString(to, escpos.AskStatus) // after an error, no answer comes
	_ = readESCPOS(from, func(r Report) bool {
		if r.State != nil {
			f.Answers, f.Fault = true, r.State.Fault.Words
		}
		return !f.Answers
	})
	if f.Answers {
		_, _ = io.WriteString(to, escpos.Select+escpos.AskModel)
		answers := bufio.NewReader(from)
		_, _ = answers.ReadString(0) // the maker
		text, _ := answers.ReadString(0)
		if model := escposText.FindStringSubmatch(text); model != nil {
			f.Model = model[1]
		}
	}
	return f
}

// CountsCuts reports whether an Epson answers the query for its count of cuts. A printer that has stopped is not asked, because it
// would answer later, on somebody else's connection.
func CountsCuts(to io.Writer, from io.Reader) (counts bool) {
	_, _ = io.WriteString(to, escpos.AskStatus) // after an error, no answer comes
	_ = readESCPOS(from, func(r Report) bool {
		if r.State != nil && !r.State.Stopped() {
			_, _ = io.WriteString(to, escpos.Select+escpos.AskCuts)
			return true
		}
		counts = r.Tally != nil
		return false
	})
	return counts
}

// escposJob begins with a line feed, which prints what a printer has taken for text. ESC @ would hide that.
// A receipt that is to be confirmed ends with ESC @, as those of many programs do. That tests whether Flush makes the answer wait for the paper.
// With a pulse, the question comes right after the cut, where the driver puts it.
func escposJob(j Job) (data string) {
	lines := "\n\n\n"
	flush := escpos.Reset + escpos.Select + escpos.Flush
	pulse := ""
	if j.Separate {
		lines = strings.Repeat("|\n", 20) + "end\n"
	}
	if j.Pulse {
		flush, pulse = "", "\x1bp\x00\x19\xfa"
	}
	for _, n := range j.Sheets {
		sheet := cmp.Or(j.Rendered[n], fmt.Sprintf("\n%s: number %d\n", sheetTitle, n)+lines+escpos.Cut)
		if j.Receipts {
			data += escpos.AutomaticOn + sheet + flush + escposReceipt(n) + pulse + escpos.AutomaticOff
		} else {
			data += sheet + pulse
		}
	}
	return data
}

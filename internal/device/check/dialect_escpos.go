package check

import (
	"fmt"
	"io"
	"regexp"

	"printq/internal/device/escpos"
)

// GS I asks for the model and the firmware. Each answer stands between an underscore and NUL.
const escposIdentify = "\x1dIC\x1dIA"

var escposText = regexp.MustCompile("_([ -~]*)\x00")

var escposDialect = dialect{
	name: "escpos", sheet: "receipt", paper: "paper", paperOut: rollOut, openCover: openRollCover,
	greeting: escposIdentify + escposReceipt(0) + escpos.AskInOrder, state: escpos.AskStatus,
	read: readESCPOS, identity: escposIdentity, job: escposJob, roll: true,
}

const escposID = "pq%02d"

func escposReceipt(sheet int) string { return escpos.AskProcessed(fmt.Sprintf(escposID, sheet)) }

func readESCPOS(from io.Reader, say func(report)) {
	var status []byte
	greeted := false // the driver needs both answers to the greeting
	for r := escpos.NewReader(from); ; {
		a, err := r.Next()
		var sheet int
		switch {
		case err != nil:
			return
		case a.Kind == escpos.RealTime:
			if status = append(status, a.Byte); len(status) == 2 {
				s := escpos.ParseStatus(status[0], status[1])
				say(report{state: stateOf(s.Stopped(), false, s.Reason())})
				status = nil
			}
		case a.Kind == escpos.Processed:
			if _, err := fmt.Sscanf(a.ID, escposID, &sheet); err == nil && sheet > 0 {
				say(report{receipt: &sheet})
			} else if err == nil {
				greeted = true
			}
		case a.Kind == escpos.InOrder && greeted:
			say(report{receipt: new(0)})
		}
	}
}

func escposIdentity(said string) (model, firmware string) {
	texts := escposText.FindAllStringSubmatch(said, 2)
	if len(texts) < 2 {
		return "", ""
	}
	return texts[0][1], texts[1][1]
}

// escposJob begins with a line feed, which prints what a printer has taken for text. ESC @ would hide that.
func escposJob(j job) (data string) {
	for _, n := range j.sheets {
		sheet := fmt.Sprintf("\n%s: number %d\n\n\n\n", sheetTitle, n) + escpos.Cut
		if j.receipts {
			sheet = escpos.AutomaticOn + sheet + escposReceipt(n) + escpos.AutomaticOff
		}
		data += sheet
	}
	return data
}

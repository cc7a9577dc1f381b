package check

import (
	"fmt"
	"io"
	"strings"

	"printq/internal/device/tspl"
)

var tsplDialect = dialect{
	name: "tspl", sheet: "label", paper: "labels", paperOut: rollOut, openCover: openRollCover,
	greeting: "~!T\r\n", state: tspl.AskStatus,
	read: readTSPL, identity: tsplIdentity, job: tsplJob, roll: true, repeats: true,
}

func readTSPL(from io.Reader, say func(report)) {
	for r := tspl.NewReader(from); ; {
		s, err := r.Next()
		if err != nil {
			return
		}
		say(report{state: stateOf(s.Stopped(), s.Busy, s.Reason())})
	}
}

// tsplIdentity returns the answer to ~!T, which is the only one without a frame.
func tsplIdentity(said string) (model, firmware string) {
	line, _, _ := strings.Cut(said, "\x02")
	return line, line
}

// tsplJob has no SIZE, because the printer would keep it.
func tsplJob(j job) (data string) {
	for _, n := range j.sheets {
		data += fmt.Sprintf("\r\nCLS\r\nTEXT 24,24,\"3\",0,1,1,\"%s\"\r\nTEXT 24,64,\"3\",0,1,1,\"number %d\"\r\nPRINT 1\r\n", sheetTitle, n)
	}
	return data
}

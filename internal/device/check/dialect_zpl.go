package check

import (
	"fmt"
	"io"
	"time"

	"printq/internal/device/sgd"
	"printq/printer/zpl"
)

var zplDialect = dialect{
	name: "zpl", sheet: "label", paper: "labels", paperOut: rollOut, openCover: openRollCover,
	greeting: sgd.HostIdentification, state: zpl.HostStatus, why: zpl.ErrorStatus, count: sgd.Get(sgd.LabelCount),
	uptime: sgd.Get(sgd.Uptime), bootID: sgd.Get(sgd.BootID), createBootID: sgd.CreateBootID,
	read: readZPL, identity: zplIdentity, job: zplJob, roll: true, repeats: true, idleConfirms: true,
}

// readZPL tells the variables apart by their form, because an answer does not name its variable.
func readZPL(from io.Reader, say func(report)) {
	variables := &sgd.Scanner{Found: func(value string) {
		if count, ok := sgd.ParseCount(value); ok {
			say(report{count: &count})
		} else if uptime, ok := sgd.ParseUptime(value); ok {
			say(report{uptime: new(int64(uptime / time.Second))})
		} else {
			say(report{bootID: new(value != sgd.Unknown && value != "")})
		}
	}}
	for r := zpl.NewReader(io.TeeReader(from, variables)); ; {
		s, err := r.Next()
		if err != nil {
			return
		}
		if !s.ErrorsOnly || s.Stopped() && !s.Fault { // ~HQES cannot say that the printer is idle, and a fault may not stop it
			say(report{state: stateOf(s.Stopped(), !s.Idle(), s.Reason())})
		}
	}
}

func zplIdentity(said string) (model, firmware string) {
	id, _ := sgd.FindIdentity(said)
	return id.Model, id.Firmware
}

// zplJob has only commands that end with their format.
func zplJob(j job) (data string) {
	sheets, quantity := j.sheets, ""
	if j.double {
		sheets, quantity = sheets[:1], "^PQ2"
	}
	for _, n := range sheets {
		data += fmt.Sprintf("^XA^FO24,24^A0N,32,32^FD%s^FS^FO24,64^A0N,48,48^FDnumber %d^FS%s^XZ\r\n", sheetTitle, n, quantity)
	}
	return data
}

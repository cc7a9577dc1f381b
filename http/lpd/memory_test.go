package lpd_test

import (
	"fmt"
	"testing"
	"time"

	"printq/http/intake"
	"printq/http/lpd"
	"printq/http/tcpserver/tcpservertest"
	"printq/internal/memlimit"
)

func TestLowMemoryRefusesBeforeTheData(t *testing.T) {
	var printers []string
	for i := range intake.GuaranteedJobs + 1 {
		printers = append(printers, fmt.Sprint("p", i))
	}
	addr, _ := serve(t, tcpservertest.New(printers...), func(o *lpd.Options) { o.CommitTimeout = time.Millisecond })
	announce := func(printer string, want int) {
		c := dial(t, addr)
		c.begin(printer)
		c.send("\x03100000 dfA001host\n")
		c.wantOctet(want, "the data file for "+printer)
	}
	free := memlimit.Exhaust()
	defer free()
	for _, p := range printers[1:] {
		announce(p, 0)
	}
	announce(printers[0], 1)
	free()
	announce(printers[0], 0)
}

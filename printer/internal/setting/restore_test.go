package setting

import (
	"testing"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

func TestOwnSettingsAreRestored(t *testing.T) {
	for _, c := range []struct{ format, said, want string }{
		{document.EPL, "I8,A,001 rY JF WY\r\nS3 D08 R112,000 ZB UN\r\nq600 Q208,25\r\n", "\nS3\n\nD8\n"},
		{document.EPL, "S0 D15 R8,0 ZT UN\r\n", "\nS0\n\nD15\n"},
		{document.EPL, "S3 D1", "\nS2\n\nD10\n"},
		{document.TSPL, "SPEED=14,DENSITY=0\r\n", "\r\nSPEED 14\r\n\r\nDENSITY 0\r\n"},
		{document.TSPL, "SPEED=18,DENSITY=99\r\n", "\r\nSPEED 4\r\n\r\nDENSITY 8\r\n"},
		{document.TSPL, "SPEED=,DENSITY=\r\n", "\r\nSPEED 4\r\n\r\nDENSITY 8\r\n"},
		{document.ZPL, "\x02  +15   DARKNESS\r\n  12 IPS   PRINT SPEED  \r\n  +000   TEAR OFF\r\n\x03", "^XA^PR12^XZ^XA^MD0^XZ"},
		{document.ZPL, "\x02  +15   DARKNESS\r\n\x03", "^XA^PR4^XZ^XA^MD0^XZ"},
		{document.PCL, "", ""},
	} {
		const others = queue.LabelsAddUp | queue.CountsSpoiled
		job := device.Job{Format: c.format, Options: map[string]string{ticket.Speed: "7620", ticket.Darkness: "40"}}
		saved := Save(others, job, []byte(c.said))
		if again := Save(saved, job, nil); again != saved || QueryBefore(saved, job) != nil || saved&others != others {
			t.Errorf("%q: the traits are %x, and %x after a second job", c.said, saved, again)
		}
		for _, j := range []device.Job{job, {Format: document.PostScript}} {
			if got, _ := (Printer{}).Restore(saved, j); got != "" {
				t.Errorf("%q: the job %+v gets %q", c.said, j, got)
			}
		}
		plain := device.Job{Format: c.format}
		got, obsolete := Printer{}.Restore(saved, plain)
		if next, _ := (Printer{}).Restore(saved&^obsolete, plain); got != c.want || next != "" {
			t.Errorf("%q: the next jobs get %q and %q, want %q and nothing", c.said, got, next, c.want)
		}
		if got, _ := (Printer{}).Restore(Save(saved&^obsolete, job, nil), plain); got != c.want {
			t.Errorf("%q: after a query without an answer, the next job gets %q, want %q", c.said, got, c.want)
		}
	}
}

func TestJobsSpeedIsNotSaved(t *testing.T) {
	job := device.Job{Format: document.EPL, Options: map[string]string{ticket.Speed: "2540"}}
	saved := Save(0, job, []byte("S4 D12 R0,0\r\n"))
	job.Options[ticket.Darkness] = "40"
	saved = Save(saved, job, []byte("S1 D13 R0,0\r\n"))
	if got, _ := (Printer{}).Restore(saved, device.Job{Format: document.EPL}); got != "\nS4\n\nD13\n" {
		t.Errorf("the next job gets %q", got)
	}
}

func TestStateOfAPrinterThatAnswersLate(t *testing.T) {
	const (
		noError, noLabels = "\x02 PRINTER STATUS\r\n ERRORS: 0 00000000 00000000\r\n\x03", "\x02 PRINTER STATUS\r\n ERRORS: 1 00000000 00000001\r\n\x03"
		first             = "\x02030,0,0,1245,000,0,0,0,000,0,0,0\x03\r\n"
	)
	for _, c := range []struct {
		format, said string
		want         State
	}{
		{document.ZPL, noError, Unknown},
		{document.ZPL, noLabels, Busy},
		{document.ZPL, first, Unknown},
		{document.ZPL, noError + first + "\x02000,0,0,0,1,2,4,0,00000007,1,000\x03", Busy},
		{document.ZPL, first + "\x02000,0,0,0,1,2,4,0,00000000,1,000\x03", Idle},
		{document.EPL, "0", Unknown},
		{document.EPL, "00\r\n", MaybeBusy},
		{document.EPL, "00\r\n07\r\n", Busy},
		{document.EPL, "01,11\r\n", Busy},
		{document.EPL, "I8,0,001 rN JF WN\r\nq812 Q1218,12\r\n", Idle},
		{document.TSPL, "\x00", Idle},
		{document.TSPL, "\x04", Busy},
		{document.TSPL, "\x20", Busy},
		{document.TSPL, "SPEED=\r\n", Unknown},
	} {
		query := QueryBefore(0, device.Job{Format: c.format, Options: map[string]string{ticket.Speed: "7620"}})
		if got := query.State([]byte(c.said)); got != c.want {
			t.Errorf("%q: the state is %d, want %d", c.said, got, c.want)
		}
	}
}

package ipp

import (
	"fmt"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/queue"
)

// pin is long so that its digits cannot appear in a timestamp by chance.
const pin = "975310246813"

// wantNoPrint checks the response to a request with a PIN.
func wantNoPrint(t *testing.T, a *goipp.Message, all []*queue.Job) {
	t.Helper()
	wantStatus(t, a, goipp.StatusErrorAttributesOrValues)
	raw, _ := a.EncodeBytes()
	if !strings.Contains(string(raw), "--hold-for-release 8h") || strings.Contains(fmt.Sprint(string(raw), all), pin) {
		t.Errorf("the response is %q and the jobs are %v: want the remedy, and the PIN nowhere", raw, all)
	}
	for _, j := range all {
		if j.Bytes != 0 {
			t.Errorf("job %v has a document", j)
		}
	}
}

func TestJobWithPINIsRefused(t *testing.T) {
	for _, attr := range []goipp.Attribute{
		octetStrings("job-password", pin), names("job-password", pin), keywords("job-release-action", "button-press"),
		boolean("HPPinPrnt", true), names("LockedPrintPassword", "Custom."+pin), names("CNSecuredPrint", pin), names("CNJobExecMode", "secured"),
		names("UseSecure", "On"), names("KMSecPass", "Custom."+pin), names("KMOutputMethod", "Secure"), names("OutputMethod", "Secure"),
		names("BRJobHold", "Private"), names("JobType", "LockedPrint"), names("XRJobType", "Secure"),
	} {
		for _, op := range []goipp.Op{goipp.OpPrintJob, goipp.OpValidateJob, goipp.OpCreateJob, goipp.OpSendDocument} {
			n := newNode("office")
			h := handler(t, n)
			ask(t, h, goipp.OpCreateJob, "office")
			m := message(op, "office", integers("job-id", 1), boolean("last-document", true))
			m.Job = goipp.Attributes{attr}
			for range 2 { // in each group
				a, _ := post(t, h, m, "a page")
				wantNoPrint(t, a, jobs(n))
				m.Operation, m.Job = append(m.Operation, attr), nil
			}
		}
	}
}

func TestVendorsUsualJobPrints(t *testing.T) {
	m := message(goipp.OpPrintJob, "office")
	m.Job = goipp.Attributes{
		names("CNJobExecMode", "print"), names("UseSecure", "Off"), names("KMSecPass", "None"), names("OutputMethod", "Print"), names("JobType", "Normal"),
	}
	a, _ := post(t, handler(t, newNode("office")), m, "a page")
	wantStatus(t, a, goipp.StatusOkIgnoredOrSubstituted)
}

// Otherwise "lp -i 1 -o job-password=1234 -H resume" would print the job.
func TestChangeWithPINIsRefused(t *testing.T) {
	for _, op := range []goipp.Op{goipp.OpSetJobAttributes, goipp.OpHoldJob, goipp.OpReleaseJob, goipp.OpRestartJob} {
		n := newNode("office")
		n.AddJobs("office", "ann", queue.Held)
		m := message(op, "office", integers("job-id", 1), octetStrings("job-password", pin))
		m.Job = goipp.Attributes{keywords(holdUntil, "no-hold")}
		a, _ := post(t, handler(t, n), m, "")
		if wantNoPrint(t, a, nil); queue.JobState(jobs(n)[0].State) != queue.Held {
			t.Errorf("after %s the job is %v, want it held", op, jobs(n)[0])
		}
	}
}

func TestLpWithPINFails(t *testing.T) {
	n := newNode("office")
	out, err := clientOf(t, handler(t, n))("lp", "-d", "office", "-o", "job-password="+pin, file(t, "a page"))
	if err == nil || !strings.Contains(out, "sign in") || len(jobs(n)) > 0 {
		t.Errorf("lp says %q (%v), and makes %v", out, err, jobs(n))
	}
}

// A PIN in a PJL header is lost if printq takes the header off.
func TestPINInPJLHeader(t *testing.T) {
	pdf := "PDF\r\n" + documents["document-a4.pdf"]
	for _, c := range []struct {
		settings, document string
		refused            bool
	}{
		{`HOLD=ON HOLDTYPE=PRIVATE HOLDKEY="` + pin + `"`, pdf, true},
		{`HOLDKEY=` + pin, pdf, true},
		{`HOLD=ON HOLDKEY="0000"`, pdf, true},
		{`HOLD=STORE`, pdf, true},
		{`JOBPASSWORD2="` + pin + `"`, pdf, true},
		{`HOLD=OFF HOLDKEY=` + pin, pdf, false},
		{`HOLDKEY="0000" JOBPASSWORD2=""`, pdf, false},
		{`HOLD=ON HOLDKEY=` + pin, "PCL\r\n\x1bEa page\f", false}, // the printer gets the header
	} {
		t.Run(c.settings, func(t *testing.T) {
			n, header := newNode("office"), "\x1b%-12345X"
			for setting := range strings.FieldsSeq(c.settings) {
				header += "@PJL SET " + setting + "\r\n"
			}
			a := send(t, handler(t, n), goipp.OpPrintJob, "office", header+"@PJL ENTER LANGUAGE="+c.document)
			if c.refused {
				wantNoPrint(t, a, jobs(n))
			} else if wantStatus(t, a, goipp.StatusOk); strings.Contains(fmt.Sprint(jobs(n)[0].Warnings), pin) {
				t.Errorf("the warnings have the PIN: %v", jobs(n)[0].Warnings)
			}
		})
	}
}

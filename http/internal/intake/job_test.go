package intake

import (
	"errors"
	"testing"

	"printq/internal/ticket"
)

func TestWarningNamesTheClusterVersion(t *testing.T) {
	first := ticket.Find(ticket.Account).Edition
	for edition, want := range map[uint32]string{first - 1: "it needs cluster version 10", first: "it is too long"} {
		r := new(Request)
		r.Ignore(ticket.Account, errors.New("it is too long"))
		j, err := (&Printer{Edition: edition}).Decide(r, new(Document))
		if err != nil {
			t.Fatal(err)
		}
		if len(j.Warnings) != 1 || j.Warnings[0].Message != "job-account-id is ignored: "+want {
			t.Errorf("edition %d: %v, want %q", edition, j.Warnings, want)
		}
	}
}

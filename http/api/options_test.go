package api

import (
	"slices"
	"testing"

	"printq/printer/ticket"
)

func TestJobOptionsFollowTheTable(t *testing.T) {
	if want := ticket.Names(); !slices.Equal(JobOptions, want) {
		t.Errorf("JobOptions must be %#v", want)
	}
}

package view

import (
	"maps"
	"testing"

	"printq/node"
	"printq/printer/ticket"
	"printq/queue"
)

func TestJobReportsMootOptions(t *testing.T) {
	j := &queue.Job{Options: ticket.Options{ticket.NumberUp: "2"}.List(), Moot: ticket.Options{ticket.Resolution: "300dpi"}.List()}
	want := map[string]string{ticket.NumberUp: "2", ticket.Resolution: "300dpi"}
	if got := JobOf(&node.JobStatus{Job: j}).Options; !maps.Equal(got, want) {
		t.Errorf("the options are %v, want %v", got, want)
	}
}

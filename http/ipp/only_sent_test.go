package ipp

import (
	"slices"
	"testing"

	"printq/queue"
)

func TestOnlySentIsQueuedInDevice(t *testing.T) {
	for output, want := range map[string]bool{"sent": true, "confirmed": false, "": false} {
		j := &queue.Job{State: uint32(queue.Completed), Reason: "job-completed-successfully", Units: 1, Printed: 1}
		queue.SetOutput(j, output)
		if got := jobStateReasons(j); got[0] != j.Reason || slices.Contains(got, "queued-in-device") != want {
			t.Errorf("output %q: reasons %q", output, got)
		}
	}
}

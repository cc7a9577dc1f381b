package ipp

import (
	"testing"

	"printq/printer/device"
)

func TestPassedOn(t *testing.T) {
	f := newFake(t).start()
	p := f.printer("")
	opened(t, p)
	j := aJob()
	remote := remoteJob(j, created(t, p, j))
	if o := followed(t, p, remote); o.End != device.Completed || o.PassedOn {
		t.Errorf("printed by the printer itself: %+v", o)
	}
	f.set(func() { f.jobs[0].reasons = []string{"queued-in-device"} })
	remote.Delivered = true
	if o := followed(t, p, remote); o.End != device.Completed || !o.PassedOn {
		t.Errorf("passed on: %+v", o)
	}
}

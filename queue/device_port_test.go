package queue

import (
	"testing"

	"printq/queue/queuepb"
)

func TestWindowsPortBelongsToOnePrinter(t *testing.T) {
	for _, c := range []struct {
		first, second, site string // the addresses that the agents report, and the second device's site
		stops               bool
	}{
		{"file:/COM3", "file:/COM3", "a", true},
		{"/COM3", "/com3", "a", false}, // Linux
		{"file:/COM3", "file:/COM30", "a", false},
		{"file:/COM3", "file:/COM3", "b", false},
		{"file:/usb/04B8-0202", "file:/usb/04B8-0202/X1", "a", true},
		{"file:/usb/04B8-0202/X2", "file:/usb/04B8-0202/X1", "a", false},
		{"file:/usb/04B8-0202/AT-00000001", "file:/usb/04B8-0202/X1", "a", true},
		{"file:/usb/04B8-0202/AT-00000001", "file:/usb/04B8-0202/AT-00000002", "a", false},
	} {
		w := siteWorld(t)
		w.raise(ownerVersion)
		w.must(withDevices("first", "file:/COM3?site=a"))
		w.must(withDevices("second", "file:/com3?site="+c.site))
		resumes := func(device uint64, address string) bool {
			w.entry(w.tag(claim(device)))
			answer := resume(device, w.Drive(device).Token, &queuepb.Mark{Closed: true}, "e1")
			answer.GetResume().Address = address
			w.entry(w.tag(answer))
			return w.Drive(device).Resumed
		}
		if !resumes(1, c.first) || resumes(2, c.second) == c.stops || !resumes(1, c.first) {
			t.Errorf("%+v: the reasons are %q and %q", c, w.Drive(1).Reason, w.Drive(2).Reason)
		}
	}
}

// Release 0.13 accepted these paths. The endpoint names the agent's record of printed pages, and is part of the device's identity.
func TestLinuxPathThatLooksLikeAWindowsPort(t *testing.T) {
	for _, file := range []string{"file:/COM3", "file:/com3", "file:/usb/04b8-0202"} {
		endpoint, _, _ := DeviceEndpoint(file + "?site=a")
		if endpoint != "@a "+file {
			t.Errorf("%s has the endpoint %q", file, endpoint)
		}
	}
}

package queue

import "testing"

func TestWindowsPortBelongsToOnePrinter(t *testing.T) {
	for _, c := range []struct{ first, second, refusal string }{
		{"file:/COM3?site=a", "file:com3:?site=a&baud=9600", "device-taken"},
		{"file:COM3?site=a", `file:\\.\COM3?site=a`, "device-taken"},
		{"file://./COM3?site=a", "file:///%43om3?site=a", "device-taken"},
		{`file:C:\out\a?site=a`, "file:///c:/OUT/a?site=a", "device-taken"},
		{"file:/COM3?site=a", "file:COM30?site=a", ""},
		{"file:/COM3?site=a", "file:COM3?site=b", ""},
		{"file:/usb/04b8-0202?site=a", "file:/usb/04B8-0202/X1?site=a", "device-taken"},
		{"file:/usb/04B8-0202/X2?site=a", "file:/usb/04B8-0202/X1?site=a", ""},
		{"file:/usb/04B8-0202/AT-00000001?site=a", "file:/usb/04B8-0202/X1?site=a", "device-taken"},
		{"file:/usb/04B8-0202/AT-00000001?site=a", "file:/usb/04B8-0202/AT-00000002?site=a", ""},
		{"file:/COM3", "file:/com3", ""},
	} {
		w := tillWorld(t)
		w.raise(OwnerVersion)
		w.must(withDevices("first", c.first))
		if _, err := w.ask(withDevices("second", c.second)); codeOf(err) != c.refusal {
			t.Errorf("%+v: %v", c, err)
		}
		if _, err := w.ask(withDevices("first", c.first, c.second)); c.refusal != "" && codeOf(err) != "same-device" {
			t.Errorf("%+v in a pool: %v", c, err)
		}
		first, _ := addressOf(c.first)
		if second, _ := addressOf(c.second); first.overlaps(second, PaperVersion) {
			t.Errorf("%+v: older members would allow both", c)
		}
	}
	if v := VersionOf(withDevices("p", "file:COM3?site=a")); v != OwnerVersion {
		t.Errorf("a COM port needs version %d", v)
	}
}

// Release 0.13 accepted these paths. The endpoint names the agent's record of printed pages, and is part of the device's identity.
func TestLinuxPathThatLooksLikeAWindowsPort(t *testing.T) {
	for _, file := range []string{"file:/COM3", "file:/com3", "file:/usb/04b8-0202"} {
		endpoint, _, _ := DeviceEndpoint(file + "?site=a")
		if v := VersionOf(withDevices("p", file+"?site=a")); endpoint != "@a "+file || v >= OwnerVersion {
			t.Errorf("%s has the endpoint %q, and needs version %d", file, endpoint, v)
		}
	}
}

package detect

import (
	"strings"
	"testing"

	"printq/integration/emulator"
	"printq/printer"
	"printq/printer/device"
)

// TestDriverAgrees gives each proposed URI to the driver, which must make the same promise. Package check has the same test.
func TestDriverAgrees(t *testing.T) {
	const laser = "MFG:HP;CMD:PJL,PCL;MDL:LaserJet;"
	for name, model := range map[string]emulator.Options{
		"laser": {DeviceID: laser}, "laser without a counter": withID(emulator.LaserJet4, laser),
		"Zebra": emulator.ZebraZT410, "TSC": emulator.TSCTE210,
		"Epson": emulator.EpsonTMT88V, "old Epson": withID(emulator.EpsonTMT88V, "MFG:EPSON;CMD:ESC/POS;MDL:TM-T88III;"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.startRaw(model)
			found := r.detect("127.0.0.1")
			want(t, "found", found.Found, true)
			for _, c := range found.Candidates {
				d, err := printer.Opener{Member: 1, Policy: r.Policy}.Open(strings.Replace(c.Device, "RAW", at(r.Ports.Raw), 1) + "&snmp=off&probe=1m")
				if err != nil {
					t.Fatal(err)
				}
				s, err := d.Open(t.Context(), device.Opening{})
				want(t, "error", err, nil)
				want(t, c.Device, string(device.PromiseOf(s.Class, s.Confirms, s.Reports)), c.Promise)
			}
		})
	}
}

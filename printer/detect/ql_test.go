package detect

import (
	"fmt"
	"testing"

	"printq/integration/emulator"
)

func TestQL(t *testing.T) {
	r := newRig(t)
	r.startRaw(emulator.BrotherQL820NWB)
	d := r.detect("127.0.0.1")
	want(t, "sent", r.sent(), "")
	wantIn(t, d.Device, "?status=ql&snmp=")
	want(t, "facts", fmt.Sprint(d.Model, d.Languages, d.DPI, d.Media, d.Promise), fmt.Sprint("Brother QL-820NWB", []string{"ql"}, 300, "62x29mm", "watched"))

	r = newRig(t)
	r.startRaw(emulator.Options{DeviceID: "MFG:Brother;CMD:PT-CBP;MDL:PT-P950NW;"})
	want(t, "a P-touch", r.detect("127.0.0.1").Device, "")
}

package check

import (
	"strings"
	"testing"

	"printq/integration/emulator"
	"printq/printer/device"
)

// TestDriverAgrees gives the recommended URI to the driver, which must make the same promise at the same printer.
func TestDriverAgrees(t *testing.T) {
	for _, v := range variants {
		// Where the printer gives no reason for stopping, the check promises less than the driver can know.
		if v.owner != nil || strings.Contains(v.findings, "paper:note") {
			continue
		}
		t.Run(v.name, func(t *testing.T) {
			t.Parallel()
			options := goodPrinters[v.uri]
			if v.printer != nil {
				v.printer(&options)
			}
			options.PageTime = 0
			p := emulator.NewJetDirect(options)
			defer p.Close()
			addr, err := p.Start()
			if err != nil {
				t.Fatal(err)
			}
			d := mustOpen(t, "socket://"+addr+"?snmp=off&probe=1m&"+v.query)
			defer d.Release()
			state, err := d.Open(t.Context(), device.Opening{})
			if got := device.PromiseOf(state.Class, state.Confirms, state.Reports); err != nil || string(got) != v.promise {
				t.Errorf("with %s the driver promises %s, and the check %s: %v", v.query, got, v.promise, err)
			}
		})
	}
}

package fleet

import (
	"strings"
	"testing"

	"printq/http/api"
)

func TestRawQueuesAreDetected(t *testing.T) {
	const zebra = "socket://zebra?speaks=zpl&status=zpl"
	detect := func(questions []api.Detect) (findings []Finding, _ error) {
		for _, q := range questions {
			found := new(api.Detection)
			if q.Address == "zebra:9100" {
				found.Device = zebra
			}
			findings = append(findings, Finding{Detection: found})
		}
		return findings, nil
	}
	for name, c := range map[string]struct{ queue, stored, want, warning string }{
		"found":             {queue: "socket://zebra", want: zebra},
		"with a port":       {queue: "socket://zebra:9100", want: zebra},
		"not found":         {queue: "socket://off", want: "socket://off?pjl=off", warning: "no printer answers at its address, so"},
		"advice for Zebra":  {queue: "socket://off", want: "socket://off?pjl=off", warning: "edit NAME --kind zebra"},
		"advice for Epson":  {queue: "socket://off", want: "socket://off?pjl=off", warning: "--kind epson"},
		"without SNMP":      {queue: "socket://zebra?snmp=false", want: "socket://zebra?snmp=off&pjl=off", warning: "was not asked"},
		"no SNMP before":    {queue: "socket://zebra?snmp=false", stored: "socket://zebra?snmp=off", want: "socket://zebra?snmp=off"},
		"LPD":               {queue: "lpd://zebra/q?reserve=none", want: "lpd://zebra/q"},
		"imported before":   {queue: "socket://zebra", stored: "socket://zebra?speaks=epl", want: "socket://zebra?speaks=epl"},
		"not found before":  {queue: "socket://off", stored: "socket://off", want: "socket://off"},
		"beside its driver": {queue: "socket://zebra\n</Printer>\n<Printer b>\nMakeModel Laser\nDeviceURI socket://zebra", want: "socket://zebra"},
	} {
		l := read(t, "<Printer a>\nDeviceURI "+c.queue+"\n</Printer>")
		current := map[string]*api.Printer{}
		if c.stored != "" {
			current["a"] = &api.Printer{Name: "a", Devices: []string{c.stored}}
		}
		if err := l.resolveAddresses(current, detect); err != nil {
			t.Fatal(err)
		}
		said := ""
		for _, w := range l.Warnings {
			if w.Name == "a" {
				said += w.Text
			}
		}
		if got := l.Rows[0].Cells[deviceColumn]; got != c.want || !strings.Contains(said, c.warning) || c.warning == "" && said != "" {
			t.Errorf("%s: got %s with the warning %q, want %s with %q", name, got, said, c.want, c.warning)
		}
	}
}

package queue

import (
	"testing"

	"printq/queue/queuepb"
)

func TestRestartIsConfirmedByItsNumber(t *testing.T) {
	w := newWorld(t)
	w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{"file:/a", "file:/b"}, InDoubt: "skip"}))
	for _, id := range []uint64{1, 2} {
		w.answersAgain(id)
		w.submitUnknown()
	}
	for _, id := range []uint64{2, 1} {
		w.tears(id)
		w.reports(id, RestartNeeded)
	}
	resume := func(number uint64) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_ResumePrinter{ResumePrinter: &queuepb.ResumePrinter{Name: "p", Restarted: number}}}
	}
	number := w.Device(1).AwaitsRestart
	w.reports(1, "offline") // the device keeps its number while it is off
	w.reports(1, RestartNeeded)
	w.must(resume(0))
	w.must(resume(number))
	w.refusesWith("no-restart-request", resume(number))
	if d := w.Device(1); d.Torn || d.AwaitsRestart != 0 || d.Reason != "" {
		t.Errorf("the restarted device: %v", d)
	}
	if d := w.Device(2); !d.Torn || d.AwaitsRestart == 0 {
		t.Errorf("the other device: %v", d)
	}
	w.submitUnknown()
	w.tears(1)
	w.reports(1, RestartNeeded)
	w.refusesWith("no-restart-request", resume(number))
	w.must(resume(w.Device(1).AwaitsRestart))
}

func TestRemovedPortStaysTorn(t *testing.T) {
	t.Run("file", func(t *testing.T) { removeTornPort(t, "file:/") })
	t.Run("socket", func(t *testing.T) { removeTornPort(t, "socket://") })
}

func removeTornPort(t *testing.T, prefix string) {
	for _, version := range []uint32{ownerVersion - 1, ownerVersion} {
		w := newWorldAt(t, version)
		use := func(id uint64, uri, leadsTo string) {
			w.must(setPrinter("p", &queuepb.PrinterSettings{Devices: []string{uri}, InDoubt: "skip"}))
			w.drain()
			w.answers(id, &queuepb.Resume{Class: uint32(Blind), Address: leadsTo})
		}
		use(1, prefix+"a", "/a")
		w.submitUnknown()
		w.sends(1, 1)
		use(1, prefix+"a", "/a")
		size := w.Device(1).TornBytes
		if use(2, prefix+"b", "/b"); w.Device(2).Torn {
			t.Errorf("version %d: another port is torn", version)
		}
		use(3, prefix+"link", "/a")
		d := w.Device(3)
		if d.Torn != (version == ownerVersion) || d.Torn && (d.TornBytes != size || d.TornFormat != formatUnknown) {
			t.Errorf("version %d: got %v", version, d)
		}
		if len(w.removedDevices) > 0 {
			t.Errorf("version %d: the record was not erased", version)
		}
	}
}

func (w *world) submitUnknown() {
	c := submit("p", 1, 1)
	c.GetSubmit().Format = formatUnknown
	w.send(c)
}

// tears breaks the connection to a blind device in the first unit of its job.
func (w *world) tears(device uint64) {
	w.sends(device, 1)
	w.answersAgain(device)
}

func TestHasPortOf(t *testing.T) {
	for _, c := range []struct {
		oldURI, oldAddress, uri, address string
		want                             bool
	}{
		{"file:COM3?site=a", "file:/COM3", "file:/com3:?site=a&baud=9600", "file:/COM3", true},
		{"file:COM3?site=a", "file:/COM3", "file:COM4?site=a", "file:/COM4", false},
		{"file:COM3?site=a", "file:/COM3", "file:COM3?site=b", "file:/COM3", false},
		{"file:/usb/04B8-0202?site=a", "file:/usb/04B8-0202", "file:/usb/04B8-0202/X?site=a", "file:/usb/04B8-0202/X", true},
		{"file:/link", "/dev/ttyUSB0", "file:/link?member=1", "/dev/ttyUSB1", true},
		{"file:/link?member=1", "/dev/lp0", "file:/dev/lp0?member=1", "/dev/lp0", true},
		{"file:/dev/lp0?member=1", "/dev/lp0", "file:/dev/lp0?member=2", "/dev/lp0", false},
		{"file:/a?site=a", "", "file:/b?site=a", "", false},
	} {
		at, err := addressOf(c.uri)
		must(t, err)
		d := &device{Device: Device{Uri: c.uri, Address: c.address}, address: at}
		if got := d.hasPortOf(&removedDevice{RemovedDevice: queuepb.RemovedDevice{Uri: c.oldURI, Address: c.oldAddress}}); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

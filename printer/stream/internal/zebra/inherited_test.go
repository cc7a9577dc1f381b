package zebra_test

import (
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/zebra"
	"printq/queue"
)

func TestInheritedBatchIsFollowed(t *testing.T) {
	for _, query := range []string{"status=zpl", "status=zpl&count=on"} {
		WithLabelRig(t, query, func(x *LabelRig) {
			seen := inherit(x, func() { close(x.CalledOff) })
			out := uint32(len(x.Pages()))
			if least := 40 - seen.Last - 1; seen.First < 30 || least > out || least+3 < out || driverOf(x.Device).Count && seen.Counted != out {
				t.Errorf("%s: saw %+v of a batch that was canceled after %d labels", query, seen, out)
			}
		})
		WithLabelRig(t, query, func(x *LabelRig) {
			seen := inherit(x, func() { x.Offline(); time.Sleep(20 * time.Second); x.Online() })
			if seen.First < 30 || (seen.Last == 0) == driverOf(x.Device).Count || seen.Last > 2 {
				t.Errorf("%s: saw %+v of a batch that paused and ended", query, seen)
			}
			if x.Print(document.ZPL, "^XA^FDb^FS^XZ"); driverOf(x.Device).HasDrain() {
				t.Errorf("%s: the next job inherits what was seen of the batch", query)
			}
		})
	}
}

// inherit breaks the connection in a batch of 40 labels, and opens the device until it answers.
func inherit(x *LabelRig, meanwhile func()) device.Drain {
	x.DuringPage(5, x.Reset)
	x.Print(document.ZPL, "^XA^FDa^FS^PQ40^XZ")
	opening := device.Opening{Discard: x.CalledOff, Batch: &queue.Batch{Counter: driverOf(x.Device).SettledCount()}}
	time.AfterFunc(4*time.Second, meanwhile)
	for range 100 {
		if state, err := x.Device.Open(x.T.Context(), opening); err == nil {
			return state.Drain
		}
		time.Sleep(time.Second)
	}
	x.T.Fatal("the device does not open")
	return device.Drain{}
}

func driverOf(d *Device) *zebra.Driver { return d.Printer.Driver.(*zebra.Driver) }

func TestBatchMayHaveEndedDuringAnOutage(t *testing.T) {
	for outage, want := range map[time.Duration]bool{2 * time.Second: false, time.Minute: true} {
		WithLabelRig(t, "status=zpl", func(x *LabelRig) {
			x.DuringPage(10, x.Reset)
			x.Print(document.ZPL, "^XA^FDa^FS^PQ100^XZ")
			time.Sleep(outage)
			if driverOf(x.Device).Drain().Orphaned != want {
				t.Errorf("after %v, orphaned is %v", outage, !want)
			}
		})
	}
}

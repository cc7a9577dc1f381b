package stream

import (
	"errors"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/zpl"
	"printq/queue"
)

// inherit breaks the connection in a batch of 40 labels, and opens the device until it answers.
func (x *labelRig) inherit(meanwhile func()) device.Drain {
	x.DuringPage(5, x.Reset)
	x.print(document.ZPL, "^XA^FDa^FS^PQ40^XZ")
	opening := device.Opening{Discard: x.calledOff, Batch: &queue.Batch{Counter: x.d.odometer.settled.count}}
	time.AfterFunc(4*time.Second, meanwhile)
	for range 100 {
		if state, err := x.d.Open(x.t.Context(), opening); err == nil {
			return state.Drain
		}
		time.Sleep(time.Second)
	}
	x.t.Fatal("the device does not open")
	return device.Drain{}
}

func TestInheritedBatchIsFollowed(t *testing.T) {
	for _, query := range []string{"status=zpl", "status=zpl&count=on"} {
		withLabelRig(t, query, func(x *labelRig) {
			seen := x.inherit(func() { close(x.calledOff) })
			out := uint32(len(x.Pages()))
			if least := 40 - seen.Last - 1; seen.First < 30 || least > out || least+3 < out || x.d.o.CountLabels && seen.Counted != out {
				t.Errorf("%s: saw %+v of a batch that was canceled after %d labels", query, seen, out)
			}
		})
		withLabelRig(t, query, func(x *labelRig) {
			seen := x.inherit(func() { x.Offline(); time.Sleep(20 * time.Second); x.Online() })
			if seen.First < 30 || (seen.Last == 0) == x.d.o.CountLabels || seen.Last > 2 {
				t.Errorf("%s: saw %+v of a batch that paused and ended", query, seen)
			}
			if x.print(document.ZPL, "^XA^FDb^FS^XZ"); x.d.labels.drain != (drain{}) {
				t.Errorf("%s: the next job inherits %+v", query, x.d.labels.drain)
			}
		})
	}
}

func TestDrainTellsAnEndFromACancel(t *testing.T) {
	for want, answers := range map[device.Drain][]int{
		{First: 5, Gone: 3}:            {5, 4, 3, 2, 1, 0},
		{First: 20, Gone: 15}:          {20, 15, 10, 5, 0},
		{First: 26, Last: 24, Gone: 2}: {26, 25, 24, 1, 0},
		{First: 9, Last: 9}:            {9, 0},
		{Gone: 6}:                      {3, 2, 7, 2, 0},
	} {
		var d drain
		for _, left := range answers {
			d.note(zpl.Status{Labels: left})
		}
		if got := d.result(false); got != want {
			t.Errorf("%v: %+v, want %+v", answers, got, want)
		}
	}
}

// The emulator takes 0.3 s for a label of any length.
func TestTSPLBatchEndsTooSoonForItsLength(t *testing.T) {
	for size, lost := range map[string]bool{"4,2": false, "100 mm,50.5 mm": false, "800 dot,400 dot": false, "4,20": true, "100 MM, 500 MM": true} {
		withLabelRig(t, "status=tspl", func(x *labelRig) {
			if _, err := x.print(document.TSPL, "SIZE "+size+"\r\nCLS\r\nPRINT 20\r\n"); errors.Is(err, errVanished) != lost {
				t.Errorf("SIZE %s: %v", size, err)
			}
		})
	}
}

func TestQuantityOfAStoredFormatIsReported(t *testing.T) {
	for recalls, want := range map[bool]int{true: 11, false: 0} {
		var l labelPrinter
		l.bounds.addUnit(&document.LabelTracker{Batches: []document.Quantity{{Labels: 1, Recalls: recalls}}})
		for _, left := range []int{40, 35, 28, 1, 0} { // it is canceled at the panel
			l.status = zpl.Status{Labels: left}
			l.noteProgress()
		}
		if units, part := l.bounds.split(); units != 0 || part != want {
			t.Errorf("recalls=%v: %d units and %d labels are out, want 0 and %d", recalls, units, part, want)
		}
	}
}

func TestBatchMayHaveEndedDuringAnOutage(t *testing.T) {
	for outage, want := range map[time.Duration]bool{2 * time.Second: false, time.Minute: true} {
		withLabelRig(t, "status=zpl", func(x *labelRig) {
			x.DuringPage(10, x.Reset)
			x.print(document.ZPL, "^XA^FDa^FS^PQ100^XZ")
			if time.Sleep(outage); x.d.labels.drain.result(false).Orphaned != want {
				t.Errorf("after %v, orphaned is %v", outage, !want)
			}
		})
	}
}

func TestCountAfterCanceledBatch(t *testing.T) {
	for name, c := range map[string]struct {
		first   zpl.Status
		counted int
		want    bool
	}{
		"the current label has finished": {zpl.Status{Labels: 31}, 11, true},
		"the count lags":                 {zpl.Status{Labels: 31}, 9, false},
		"the count includes feeds":       {zpl.Status{Labels: 31}, 13, false},
		"a label may be spoiled":         {zpl.Status{Labels: 31, NoLabels: true}, 11, false},
		"a larger batch":                 {zpl.Status{Labels: 41}, 11, false},
		"a second batch":                 {zpl.Status{Labels: 5}, 11, false},
	} {
		d := drain{canceled: true}
		d.note(c.first)
		d.note(zpl.Status{Labels: 30})
		if got := d.stoppedAt(c.counted, 40); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

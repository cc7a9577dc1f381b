package sim

import (
	"fmt"
	"testing"
	"time"

	"printq/integration/testsize"
	"printq/queue"
)

// Variants of defects.
const (
	allPrinters   = 16
	firstPrinter  = 1
	eachMissesOne = 0x21421
	dayAhead      = 3
)

// alone returns plans with a defect and no other fault. The jobs are those of endure. With NoDefect, a printer is off unless some flap.
func alone(d Defect) func(seed uint64) Plan {
	return func(seed uint64) Plan {
		d := d
		p := Plan{Seed: seed, Members: 3, Printers: 3, Version: queue.Version, Length: 6 * time.Second, Defect: &d}
		if d.At = p.Length; d.Shared {
			d.At -= 2 * time.Second
		}
		if seed%4 == 0 {
			p.Members = 5
		}
		for i := range uint64(p.Printers) {
			p.Devices = append(p.Devices, DeviceKind((seed+i)%uint64(deviceKinds)))
		}
		if p.Outages = d.Owner != 0; d.Kind == NoDefect && d.Flaps == 0 {
			p.Outages, p.Steps = true, []Step{{At: 5 * time.Second, For: time.Hour, Kind: SwitchOff, B: 1}}
		}
		return p
	}
}

// pooled is alone with one printer, which has two trays.
func pooled(d Defect) func(seed uint64) Plan {
	return func(seed uint64) Plan {
		p := alone(d)(seed)
		p.Printers, p.Pool, p.Devices = 1, true, nil
		return p
	}
}

func TestPoolWithoutPagesBacksOff(t *testing.T) {
	for seed := range uint64(4) {
		if v := run(t, pooled(Defect{Kind: []DefectKind{NoPages, NoRenderer}[seed%2], Shared: true})(seed), Mutant{}).Violation; v != nil {
			t.Errorf("seed %d: %v", seed, v)
		}
	}
}

// TestDefectsAlone counts the changes of leader that each defect causes by itself.
func TestDefectsAlone(t *testing.T) {
	for i, c := range []struct {
		Defect
		changes int
	}{
		{Defect{Kind: NoDefect}, 0},
		{Defect{Kind: NarrowLinks}, 1},
		{Defect{Kind: NarrowLinks, Pinned: true}, 1},
		{Defect{Kind: OneWayLinks}, 1},
		{Defect{Kind: OneWayLinks, Variant: 1}, 1},
		{Defect{Kind: NoPrinters, Variant: allPrinters}, 1},
		{Defect{Kind: NoPrinters, Variant: firstPrinter}, 1},
		{Defect{Kind: NoPrinters, Variant: firstPrinter, Pinned: true}, 0},
		{Defect{Kind: NoPrinters, Variant: firstPrinter, Shared: true}, 0},
		{Defect{Kind: OtherPrinters, Variant: eachMissesOne, Shared: true}, 0},
		{Defect{Kind: NoPages}, 1},
		{Defect{Kind: NoPages, Pinned: true}, 0},
		{Defect{Kind: NoRenderer}, 1},
		{Defect{Kind: NoRenderer, Shared: true}, 0},
		{Defect{Kind: HangingReads}, 1},
		{Defect{Kind: SlowSyncs, Variant: 150}, 1},
		{Defect{Kind: SlowSyncs, Shared: true}, 0},
		{Defect{Kind: WrongClock, Variant: dayAhead}, 0},
		{Defect{Kind: ShortDisk}, 1},
	} {
		t.Run(fmt.Sprint(c.Kind), func(t *testing.T) {
			if i%6 != 1 {
				testsize.NeedFull(t, "smaller runs test a sample of the defects")
			}
			r := run(t, alone(c.Defect)(uint64(i+1)), Mutant{})
			if n := r.Counts["leader elected beside a defect"]; r.Violation != nil || n != c.changes {
				t.Errorf("%+v: %d changes of leader, violation: %v", c, n, r.Violation)
			}
		})
	}
}

// TestNoNeedlessHandovers counts the handovers without a lasting reason, beside the devices that invite them.
func TestNoNeedlessHandovers(t *testing.T) {
	testsize.NeedFull(t, "it runs many plans")
	for _, d := range []Defect{{Flaps: 7}, {Flaps: 3, Owner: 2}, {Kind: ShortDisk, Reserve: true, Member: 1, Owner: 2}} {
		var counts Counts
		for seed := range uint64(8) {
			r := run(t, alone(d)(seed), Mutant{})
			if counts.Merge(r.Counts); r.Violation != nil {
				t.Errorf("%+v, seed %d: %v", d, seed, r.Violation)
			}
		}
		if n := counts["needless handover"]; n > 0 {
			t.Errorf("%+v: %d needless handovers", d, n)
		}
	}
}

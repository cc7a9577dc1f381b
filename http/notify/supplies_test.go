package notify

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/queue"
)

func (n *fakeNode) Conditions() ([]queue.DeviceCondition, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.conditions, nil
}

// toner returns a printer's device, which has one supply.
func toner(device uint64, level int32, reasons ...string) queue.DeviceCondition {
	return queue.DeviceCondition{Printer: fmt.Sprint("p", device), Device: device, Condition: &queue.Condition{
		Source: "ipp", Reasons: reasons, Supplies: []*queue.Supply{{Name: "Black", Type: "toner", Level: level}},
	}}
}

func TestSuppliesAreMailedOnce(t *testing.T) {
	const warning, one = "toner-low-warning", "printq: printer p1 is low on supplies"
	s := mailTarget("smtp://relay.invalid", "a@x")
	s.Printers, s.Mail.Supplies = []string{"p1", "p2", "new"}, true
	mailTest(t, s, func(t *testing.T, n *fakeNode, r *relay) {
		n.stop()
		var want []string
		renamed := toner(1, 5)
		renamed.Printer = "new"
		for _, step := range []struct {
			what    string
			first   queue.DeviceCondition
			minutes time.Duration
			mail    string
		}{
			{"low", toner(1, 4), 5, "printq: 2 printers low on supplies"},
			{"wavers", toner(1, 20), 60, ""},
			{"low as before", toner(1, 5), 5, ""},
			{"renamed", renamed, 60, ""},
			{"taken out", toner(1, -1), 5, ""},
			{"full for a moment", toner(1, 100), 0, ""},
			{"put back", toner(1, 0), 5, ""},
			{"failover", toner(1, 0), 5, ""},
			{"refilled", toner(1, 100), 5, ""},
			{"failover", toner(1, 100), 5, ""},
			{"low again, by a warning", toner(1, -1, warning), 5, one},
			{"shaken", toner(1, -1), 30, ""},
			{"warns as before", toner(1, -1, warning), 5, ""},
			{"switched off", toner(1, -1, queue.Offline), 60, ""},
			{"switched on", toner(1, -1, warning), 5, ""},
			{"no warning for long", toner(1, -1), 60, ""},
			{"warns anew", toner(1, -1, warning), 5, one},
		} {
			n.with(func() {
				if n.conditions = []queue.DeviceCondition{step.first, toner(2, 10), toner(3, 1)}; step.what == "failover" {
					n.target.Id++ // a new worker starts from the record
				}
			})
			time.Sleep(step.minutes*time.Minute + 2*time.Second)
			if step.mail != "" {
				want = append(want, step.mail)
			}
			if got := r.got("a@x", "Subject"); !slices.Equal(got, want) {
				t.Fatalf("%s: got %q, want %q", step.what, got, want)
			}
			n.with(func() {
				if step.what == "refilled" && len(n.target.Told) != 1 {
					t.Errorf("the record of the refill is %q", n.target.Told)
				}
			})
		}
	})
}

func TestSuppliesAreOptional(t *testing.T) {
	mailTest(t, mailTarget("smtp://relay.invalid", "a@x"), func(t *testing.T, n *fakeNode, r *relay) {
		n.with(func() { n.conditions = []queue.DeviceCondition{toner(1, 0)} })
		time.Sleep(time.Minute)
		if got := r.got("a@x", "Subject"); !slices.Equal(got, []string{stoppedP}) {
			t.Errorf("got %q", got)
		}
	})
}

func TestLetterAboutSupplies(t *testing.T) {
	var devices []queue.DeviceCondition
	for i := range uint64(maxSupplies + 5) {
		devices = append(devices, toner(i, 4))
	}
	devices[0].Info, devices[0].Location = "Lab\r\nresults", "Ward 4"
	devices[0].Supplies = append(devices[0].Supplies, &queue.Supply{Name: "Cyan", Level: 0})
	problems := map[string]problem{}
	new(supplyWatch).add(problems, mailTarget(""), devices, newLedger(time.Second, nil), dawn)
	l := letterOf(problems)
	const begins = "Low supplies:\n  Lab  results (Ward 4), printer p0\n    Black: 4 % left\n    Cyan: 0 % left\n  p1\n"
	if l.subject != "printq: 9999 printers low on supplies" || !strings.HasPrefix(l.body, begins) || !strings.Contains(l.body, "and 9800 more") || len(l.body) > 10_000 {
		t.Errorf("%s, %d bytes:\n%.500s", l.subject, len(l.body), l.body)
	}
}

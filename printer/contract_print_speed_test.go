package printer

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/printer/document"
	"printq/queue"
)

// submitAtSpeed submits a ZPL job of several labels.
func (x *route) submitAtSpeed(labels int, options string) {
	x.submitNew(queue.Edition(queue.Version), document.ZPL, []byte(strings.Repeat("^XA^FDa^FS^XZ", labels)), labels, 1, options)
}

// The emulated Zebra's own speed is 6 inches per second.
func TestContractSpeedEndsWithItsJob(t *testing.T) {
	t.Parallel()
	const three, four = "print-speed=7620", "print-speed=10160"
	onAllWays(t, "single labels", "count", func(x *route) {
		for _, options := range []string{"", "", "", three, three, "", four, three, ""} {
			x.submitAtSpeed(1, options)
		}
		time.Sleep(time.Minute)
		x.submitZPL("^XA^PR5^FDa^FS^XZ") // a document's own speed stays
		x.submitAtSpeed(1, three)
		x.submitAtSpeed(1, "")
		time.Sleep(time.Minute)
		var got []string
		for _, label := range x.zebra.Pages() {
			got = append(got, strings.TrimSuffix(label.Speed, ".0"))
		}
		if want := "[6 6 6 3 3 6 4 3 6 5 3 5]"; fmt.Sprint(got) != want || x.shown() != "confirmed" {
			x.t.Errorf("speeds %v, want %s; the jobs are %s", got, want, x.shown())
		}
	})
	for name, interrupt := range map[string]func(*route){
		"cancel":        func(x *route) { x.callOff(1, false) },
		"forced cancel": func(x *route) { x.callOff(1, true) },
		"cancel while empty": func(x *route) {
			x.zebra.PaperOut()
			time.Sleep(5 * time.Second)
			x.callOff(1, false)
			time.AfterFunc(20*time.Second, x.zebra.PaperIn)
		},
		"restart": (*route).restart,
		"reset":   func(x *route) { x.zebra.Reset() },
	} {
		onAllWays(t, name, "count", func(x *route) {
			x.submitAtSpeed(12, three)
			x.awaitSheets(4)
			time.Sleep(100 * time.Millisecond)
			interrupt(x)
			time.Sleep(2 * time.Minute)
			x.printFromOtherHost("^XA^FDother^FS^XZ", false)
			labels := x.zebra.Pages()
			if first, last := labels[0].Speed, labels[len(labels)-1].Speed; first != "3.0" || last != "6.0" {
				x.t.Errorf("the job printed at %s, and the next label at %s: %s", first, last, x.shown())
			}
		})
	}
}

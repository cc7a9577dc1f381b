package interop

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"printq/integration/cups"
	"printq/integration/internal/harness"
)

// queues are the driverless queues of a desktop's own cupsd, one for each printer.
type queues struct{}

// newQueues starts a cupsd, and adds the printers with the manual's commands.
func newQueues(ctx context.Context, d desk) client {
	d.startCUPS(ctx)
	for _, p := range d.printers {
		d.run(ctx, "sh", "-ec", strings.ReplaceAll(d.manual("clients.md", "sh", "queue"), "office", p.name))
	}
	return queues{}
}

// startCUPS starts a cupsd for the programs of the desk.
func (d desk) startCUPS(ctx context.Context) *cups.Scheduler {
	program, err := cups.Find()
	if err != nil {
		harness.Missing(d.t, "PRINTQ_CUPS", err.Error())
	}
	var scheduler *cups.Scheduler
	if err := d.launcher.Do(func() (err error) { scheduler, err = cups.New(ctx, program); return err }); err != nil {
		d.t.Fatal(err)
	}
	d.t.Cleanup(func() {
		if d.t.Failed() {
			d.t.Logf("the last lines of cupsd:\n%s", harness.TailOf(scheduler.Dir+"/error_log", 20))
		}
		_ = scheduler.End()
	})
	d.env = append(d.env, "CUPS_SERVER="+scheduler.Addr)
	return scheduler
}

// print chooses among the options of the queue's PPD, as a dialog does.
func (queues) print(ctx context.Context, d desk, p *sitePrinter, o order) {
	args := []string{"-d", p.name, "-n", fmt.Sprint(max(o.copies, 1)), "-o", "Collate=True"}
	for option, choice := range o.choices() {
		args = append(args, "-o", option+"="+choice)
	}
	d.run(ctx, "lp", append(args, documentFile)...)
}

// choices returns an order in the words of a PPD, but for its copies.
func (o order) choices() map[string]string {
	choices := map[string]string{
		"PageSize":  o.size.ppd,
		"InputSlot": strings.Replace(o.tray, "tray-", "Tray", 1),
		"Duplex":    strings.Replace(o.sides, twoSided, "DuplexNoTumble", 1),
	}
	maps.DeleteFunc(choices, func(_, choice string) bool { return choice == "" })
	return choices
}

func (queues) cancel(ctx context.Context, d desk, printer string) { d.run(ctx, "cancel", printer) }

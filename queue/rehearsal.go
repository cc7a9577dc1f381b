package queue

import (
	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// A Rehearsal carries out commands about printers on a copy of them, by the rules of Apply. It tells what a series of
// changes would do before the first one is proposed.
type Rehearsal struct{ t *transition }

// An Original is a printer that a Rehearsal copies, with its own devices. Of its jobs, only what keeps a printer or a device
// from being removed is known.
type Original struct {
	Printer *Printer
	Devices []*Device
	Jobs    Counts
}

// NewRehearsal returns a Rehearsal for all printers of a cluster with the given version.
func NewRehearsal(version uint32, printers []Original) *Rehearsal {
	r := &Rehearsal{NewAt("", version).transitionTo(Entry{Index: 1}, nil)}
	for _, p := range printers {
		r.add(p.Printer, p.Devices, p.Jobs)
	}
	for _, p := range printers {
		r.t.link(r.t.printers[p.Printer.Name])
	}
	return r
}

func (r *Rehearsal) add(record *Printer, devices []*Device, jobs Counts) {
	p := r.t.newPrinter(record.Name)
	proto.Merge(&p.Printer, record)
	p.counts[Pending], p.counts[Held], p.counts[Processing], p.counts[Stopped] = jobs.Pending, jobs.Held, jobs.Processing, jobs.Stopped
	if p.Default {
		r.t.defaultPrinter = p
	}
	for _, of := range devices {
		d := &device{Device: Device{Id: of.Id, Uri: of.Uri, Printer: p.Name}, printer: p}
		d.address, _ = addressOf(d.Uri) // it was checked when it was set
		if of.Job != 0 {
			d.job = &job{Job: Job{Id: of.Job}, printer: p, device: d}
			d.job.Stopping = stopCancel // so that no change of a route gives it back
		}
		r.t.addDevice(d)
		r.t.nextDevice = max(r.t.nextDevice, d.Id+1)
	}
}

// Try carries out a command about a printer, or returns its refusal.
func (r *Rehearsal) Try(c *queuepb.Command) error {
	_, _, err := r.t.execute(c)
	return err
}

// Printer returns a printer and its settings after the commands so far; nil if it does not exist.
func (r *Rehearsal) Printer(name string) (*Printer, Settings) {
	return r.t.Printer(name), r.t.Settings(name)
}

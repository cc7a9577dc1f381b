package nodetest

import (
	"fmt"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// Start makes a device of a printer ready, one that prints nothing. From now on, it begins the printer's next job
// whenever it is idle.
func (n *Node) Start(printer string) {
	n.Answer(n.drive(printer, false).Device, &queuepb.Resume{})
}

// Answer claims a device, and lets it answer with r. The fields of r that every answer needs are filled in.
func (n *Node) Answer(device uint64, r *queuepb.Resume) {
	claim := n.claim(device)
	r.Device = device
	r.Token = &queuepb.Token{Term: claim.Term, Index: claim.Index}
	r.Mark = &queuepb.Mark{Closed: true}
	r.Identity, r.Epoch = fmt.Sprint("device ", device), "1"
	n.Commit(&queuepb.Command{Body: &queuepb.Command_Resume{Resume: r}})
}

// claim claims a device. Until it answers, it begins no job.
func (n *Node) claim(device uint64) node.Answer {
	return n.Commit(&queuepb.Command{Body: &queuepb.Command_Claim{Claim: &queuepb.Claim{Device: device}}})
}

// Report records why the device that prints a job waits, such as media-empty.
func (n *Node) Report(job uint64, reason string) {
	d := n.find(func(d queue.Drive) bool { return d.Work != nil && d.Work.Job == job })
	n.Commit(&queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: d.Device, Token: token(d), Reason: reason}}})
}

// Announce records that the units of the job that a printer is at may be sent, up to the given one.
func (n *Node) Announce(printer string, units uint32) {
	d := n.drive(printer, true)
	n.Commit(&queuepb.Command{Body: &queuepb.Command_Intent{Intent: &queuepb.Intent{
		Device: d.Device, Token: token(d), Attempt: d.Work.Attempt, Units: units,
	}}})
}

// Printed records how many units of the job that a printer is at are out.
func (n *Node) Printed(printer string, units uint32) {
	d := n.drive(printer, true)
	n.Commit(&queuepb.Command{Body: &queuepb.Command_Printed{Printed: &queuepb.Printed{
		Device: d.Device, Token: token(d), Attempt: d.Work.Attempt, Units: units,
	}}})
}

// End ends the attempt that a printer is at, as done says. Its fields Device, Token and Attempt are filled in.
func (n *Node) End(printer string, done *queuepb.Done) {
	d := n.drive(printer, true)
	done.Device = d.Device
	done.Token = token(d)
	done.Attempt = d.Work.Attempt
	n.Commit(&queuepb.Command{Body: &queuepb.Command_Done{Done: done}})
}

// drive returns the first device of a printer that has a job, or that has none.
func (n *Node) drive(printer string, works bool) queue.Drive {
	return n.find(func(d queue.Drive) bool { return d.Printer == printer && works == (d.Work != nil) })
}

// find returns the first device for which f returns true. A test that has none is wrong.
func (n *Node) find(f func(queue.Drive) bool) queue.Drive {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, d := range n.state.Drives() {
		if f(d) {
			return d
		}
	}
	panic("nodetest: no device is in the state that the test needs")
}

func token(d queue.Drive) *queuepb.Token {
	return &queuepb.Token{Term: d.Token.Term, Index: d.Token.Index}
}

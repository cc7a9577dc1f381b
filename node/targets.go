package node

import (
	"printq/node/consensus"
	"printq/queue"
)

// Targets returns the targets of notifications by name, as of what is applied here. They are not to be changed. If this
// member leads and has applied all that earlier leaders recorded, term is its term; otherwise it is 0.
func (n *Node) Targets() (targets []*queue.Target, term uint64, err error) {
	targets, err = read(n, func(c *consensus.Core) ([]*queue.Target, error) {
		if n.Leads(c.State().Term()) {
			term = c.State().Term()
		}
		return c.State().Targets(), nil
	})
	if err != nil {
		return nil, 0, err
	}
	return targets, term, nil
}

// Troubles returns the printers and the jobs that wait for a person, as of what is applied here.
func (n *Node) Troubles() ([]queue.StoppedPrinter, []queue.DoubtfulJob, error) {
	var jobs []queue.DoubtfulJob
	printers, err := readMuch(n, func(c *consensus.Core) ([]queue.StoppedPrinter, error) {
		jobs = c.State().DoubtfulJobs()
		return c.State().StoppedPrinters(), nil
	})
	if err != nil {
		return nil, nil, err
	}
	return printers, jobs, nil
}

// StuckJobs returns the jobs that wait for a person and that Troubles does not cover, as of what is applied here.
func (n *Node) StuckJobs() ([]queue.StuckJob, error) {
	return readMuch(n, func(c *consensus.Core) ([]queue.StuckJob, error) { return c.State().StuckJobs(), nil })
}

// OldestLine returns the seq of the oldest line of the job log that this member keeps; 0: there is none.
func (n *Node) OldestLine() uint64 {
	oldest, _ := n.tail.bounds()
	return oldest
}

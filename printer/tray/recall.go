package tray

import (
	"bufio"
	"errors"
	"io"

	"printq/printer/device"
	"printq/queue"
)

// recall returns the last page of each job that is asked about. all is false if there are too many.
func (t *Tray) recall(asked *queue.Recall) (traces []device.Trace, all bool, err error) {
	f, err := t.root.Open(ledgerName)
	if err != nil {
		return nil, false, unreachable("read the ledger", err)
	}
	defer f.Close()
	var s state
	recaller := device.NewRecaller(*asked)
	for lines := bufio.NewReader(f); ; {
		text, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, false, unreachable("read the ledger", err)
		}
		r := decode(text[:len(text)-1])
		switch verdict, err := s.apply(r); {
		case r.kind == epoch && err == nil:
			recaller.Begin(r.epoch, r.cluster)
		case verdict == device.Prints:
			recaller.Add(device.Trace{Job: r.job, Attempt: r.attempt, Copy: r.copy, Page: r.page, Whole: r.last})
		}
	}
	traces, all = recaller.Traces()
	return traces, all, nil
}

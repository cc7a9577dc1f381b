package tray

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"maps"
	"os"
	"slices"

	"printq/printer/device"
	"printq/queue"
)

// recall returns the last page of each job that is asked about. all is false if there are too many.
func (t *Tray) recall(asked *queue.Recall) (traces []device.Trace, all bool, err error) {
	f, err := os.Open(t.ledger.path)
	if err != nil {
		return nil, false, unreachable("read the ledger", err)
	}
	defer f.Close()
	var s state
	last, all := map[uint64]device.Trace{}, true
	for lines := bufio.NewReader(f); ; {
		text, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, false, unreachable("read the ledger", err)
		}
		r := decode(text[:len(text)-1])
		verdict, _ := s.apply(r)
		switch before, known := last[r.job]; {
		case verdict != device.Prints, s.fence.Cluster != asked.Cluster, r.job > asked.Job, r.attempt < asked.Attempt, before.Whole:
		case !known && len(last) == queue.MaxTraces:
			all = false
		default:
			last[r.job] = device.Trace{Job: r.job, Attempt: r.attempt, Copy: r.copy, Page: r.page, Whole: r.last}
		}
	}
	return slices.SortedFunc(maps.Values(last), func(a, b device.Trace) int { return cmp.Compare(a.Job, b.Job) }), all, nil
}

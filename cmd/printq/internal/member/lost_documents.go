package member

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"printq/internal/wait"
	"printq/node"
	"printq/queue"
)

// watchLostDocuments keeps the alarm for created jobs whose documents never came. libcups reports success if the connection breaks
// during Send-Document, so lp and pycups do not know. The alarm follows from the log, because the member that was involved may be down.
func (m *Member) watchLostDocuments(ctx context.Context) {
	wait.NowAndEvery(ctx, 5*time.Second, func() {
		aborted, err := m.node.Jobs(node.JobFilter{States: []queue.JobState{queue.Aborted}, Limit: 200, Context: ctx})
		if err == nil {
			m.lostDocuments.Store(new(lostDocumentAlarm(aborted, time.Now())))
		}
	})
}

// lostDocumentAlarm names the jobs that have recently timed out without their clients' knowledge. It returns "" if there are none.
func lostDocumentAlarm(aborted []*node.JobStatus, now time.Time) string {
	const maxNamed = 10
	var lost []string
	for _, j := range aborted {
		if j.Reason != "document-timed-out" || j.ToldToResend || now.Sub(time.Unix(0, j.Ended)) >= rawAlarmTime {
			continue
		}
		sender := fmt.Sprintf("%q", cmp.Or(j.OwnerName, j.Owner, j.User))
		if address, ok := netip.AddrFromSlice(j.Sender.GetAddress()); ok {
			sender += " at " + address.Unmap().String()
		}
		lost = append(lost, fmt.Sprintf("%d %s", j.Id, senderName(sender, j.Printer)))
	}
	if len(lost) == 0 {
		return ""
	}
	if len(lost) > maxNamed {
		lost = append(lost[:maxNamed], "and more")
	}
	return "IPP jobs may not have been stored, and their senders may not know: check the jobs " + strings.Join(lost, ", ") +
		". Their documents did not arrive, so they will not print: send them again, unless their senders already have"
}

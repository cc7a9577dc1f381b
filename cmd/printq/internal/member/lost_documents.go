package member

import (
	"context"
	"time"

	"printq/http/ipp"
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
			m.lostDocuments.Store(new(ipp.LostDocumentAlarm(aborted, time.Now())))
		}
	})
}

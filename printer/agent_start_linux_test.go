package printer

import (
	"context"
	"os/exec"
	"sync"
	"testing"
	"testing/synctest"

	"printq/printer/stream"
)

// Parallel tests start renderers while an agent restarts in virtual time.
func TestAgentRestartsWhileProcessesStart(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var starting sync.WaitGroup
	defer starting.Wait()
	defer cancel()
	for range 4 {
		starting.Go(func() {
			for ctx.Err() == nil {
				_ = exec.Command("true").Run() // only the fork matters
			}
		})
	}
	synctest.Test(t, func(t *testing.T) {
		x := &route{zebraRig: newFakeLog(t).listen(), dir: t.TempDir()}
		for range 300 {
			x.startAgentFor(routeURI, stream.New("printer", x.connect, withoutPJL))
			x.server.Load().Close()
		}
	})
}

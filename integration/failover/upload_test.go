package failover

import (
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// TestBigUpload sends large files through a follower, and kills the leader when half of each has been sent.
func TestBigUpload(t *testing.T) {
	t.Parallel()
	sizes := []int64{64 << 20}
	if testsize.Long() {
		sizes = []int64{500_000_000, 1 << 30}
	}
	ctx := harness.Within(t, 90*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	for i, size := range sizes {
		d := harness.Opaque("office", "large.ps", size, uint64(i))
		leader := c.Leader(ctx)
		follower := c.Others(leader)[0]
		killed := time.Time{}
		half := &harness.Halfway{At: size / 2, Then: func() {
			c.CheckMemory(leader)
			c.Kill(leader)
			killed = time.Now()
		}}
		r := d.Request()
		r.Body, r.Timeout = half.Watch(d.Data), 5*time.Minute
		began := time.Now()
		c.MustSubmitAs(ctx, follower, d, r)
		t.Logf("%d MB through member %d acknowledged after %v, %v after member %d was killed; sent %d times, %s",
			size/1e6, follower.ID, harness.Since(began), harness.Since(killed), leader.ID, half.Opened, strings.Join(follower.Doubtful(), "; "))
		c.Start(leader)
		c.Ready(ctx, leader)
		c.Settle(ctx, c.Acknowledged())
		t.Logf("out after %v", harness.Since(began))
	}
	c.Audit(ctx)
	c.CheckMemory(c.Members...)
}

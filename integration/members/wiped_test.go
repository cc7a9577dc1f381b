package members

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestWipedMemberRefused empties a member's data directory. The member must not return as if it had never promised
// anything.
func TestWipedMemberRefused(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	c.MustSubmit(ctx, c.Client, harness.TextOf("office", "before", 5, 1))
	c.Settle(ctx, c.Acknowledged())

	wiped := c.Others(c.Leader(ctx))[0]
	c.Kill(wiped)
	kept := wiped.Dir + "-kept"
	if err := os.Rename(wiped.Dir, kept); err != nil {
		t.Fatal(err)
	}
	before := snapshotOf(t, c.Trays[0])
	out := harness.Command(ctx, t, c.ServeArgs(wiped)...)
	harness.WantFailure(t, out, 4, "emptied", fmt.Sprintf("printq member replace %d", wiped.ID))
	if after := snapshotOf(t, c.Trays[0]); after != before {
		t.Errorf("the tray was touched:\n%s", after)
	}
	if _, err := os.Stat(filepath.Join(wiped.Dir, "MANIFEST")); err == nil {
		t.Error("the wiped directory has a manifest again")
	}

	// The others go on without it. If the old directory is found again, the member goes on, too.
	c.MustSubmit(ctx, c.ClientOf(c.Others(wiped)...), harness.TextOf("office", "after", 5, 1))
	if err := errors.Join(os.RemoveAll(wiped.Dir), os.Rename(kept, wiped.Dir)); err != nil {
		t.Fatal(err)
	}
	c.Start(wiped)
	c.Audit(ctx)
}

package integration

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestLostMember loses a machine with its disk, and takes the steps of docs/operating/cluster.md#replace-a-lost-member, as somebody
// does who knows nothing else. The new machine gets nothing but the line that the command prints.
func TestLostMember(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	const lost, fresh = "10.0.0.2", "10.0.0.7"
	w, processes := startByTheBook(ctx, t, fresh)
	processes[lost].Kill()
	w.take(w.byAddr[lost], "rm -r /var/lib/printq")

	steps := stepsOf(t, "../docs/operating/cluster.md", "## Replace a lost member\n", 2)
	harness.Until(ctx, t, "the status names the remedy", func() bool { return strings.Contains(w.ask(steps[0].command), steps[1].command) })
	w.serve(w.byAddr[fresh], strings.TrimSpace(w.take(w.byAddr[computer], steps[1].command)))
	var said string
	harness.Until(ctx, t, "the new member has taken the place of the old one", func() bool {
		said = w.ask("printq member list")
		return strings.Count(said, "voter") == 2 && !strings.Contains(said, lost)
	})
	t.Log(said)
	if !strings.Contains(said, fresh+":8631") || !strings.Contains(said, fresh+":8632") {
		t.Errorf("the new member is not where the others reach it:\n%s", said)
	}
	processes["10.0.0.3"].Kill()
	w.take(w.byAddr[computer], fmt.Sprintf("printq --server %s,10.0.0.1 printer set office --device ipp://10.0.0.9/ipp/print", fresh))
}

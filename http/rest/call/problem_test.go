package call

import (
	"fmt"
	"testing"

	"printq/http/api"
	"printq/node"
)

func TestFailedTransferIsNotCalledInternal(t *testing.T) {
	err := fmt.Errorf("%w from member 1", node.ErrNotMoved)
	if p := ProblemOf(err, true); p.Error() != err.Error() || p.Status != 500 || p.Outcome != api.OutcomeUnknown {
		t.Errorf("got %+v", p)
	}
}

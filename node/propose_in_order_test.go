package node

import (
	"errors"
	"testing"

	"printq/queue/queuepb"
)

func TestProposeInOrderBeforeStart(t *testing.T) {
	_, errs := new(Node).ProposeInOrder(t.Context(), []*queuepb.Command{{}, {}}, make([][]byte, 2))
	if len(errs) != 1 || !errors.Is(errs[0], ErrNoQuorum) {
		t.Errorf("got %v, want only the first command to be tried", errs)
	}
}

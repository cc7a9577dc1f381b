package view

import (
	"slices"
	"testing"

	"printq/http/api"
	"printq/queue"
	"printq/queue/queuepb"
)

// A reprint from page 3 numbers its pages from there.
func TestEarlierDoubtsCountAsProgressDoes(t *testing.T) {
	d := doubtOf(&queue.Job{Units: 20, Copies: 1, LeftOut: 2, InDoubt: &queuepb.Doubt{
		Copy: 1, From: 9, To: 9, Last: 9, Earlier: []*queuepb.PieceRange{{First: 4, Last: 5}},
	}})
	if d.AtMost != 7 || d.Earlier == nil || !slices.Equal(*d.Earlier, []api.Range{{First: 2, Last: 3}}) {
		t.Errorf("%+v after %v", d, d.Earlier)
	}
}

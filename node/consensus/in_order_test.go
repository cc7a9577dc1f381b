package consensus

import (
	"bytes"
	"slices"
	"testing"

	"printq/queue"
	"printq/queue/queuepb"
)

func TestProposeInOrder(t *testing.T) {
	const document = 50 << 10
	for name, c := range map[string]struct {
		sizes          []int
		proposed, jobs int
	}{
		"labels":                   {[]int{10, 20 << 10, 10}, 3, 3},
		"documents":                {[]int{document, document, document}, 3, 3},
		"a label after a document": {[]int{document, 10}, 1, 1},
		"too many bytes":           {[]int{30 << 10, 30 << 10, 30 << 10}, 2, 2},
		"a refusal":                {[]int{document, queue.MaxInline + 1, document}, 2, 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3)
			w.leader().must(setPrinter("p", "tray:/p"), nil)
			var cmds []*queuepb.Command
			var payloads [][]byte
			for _, size := range c.sizes {
				doc := bytes.Repeat([]byte("x"), size)
				cmds, payloads = append(cmds, submit("p", "", doc)), append(payloads, doc)
			}
			frames := 0
			w.lost = func(p packet) bool { // the first frame with requests
				if p.kind != frameForward {
					return false
				}
				frames++
				return frames == 1
			}
			var order []int
			proposed := w.follower().core.ProposeInOrder(cmds, payloads, func(i int, _ Answer, err error) {
				if err == nil {
					order = append(order, i)
				}
			})
			w.until("the jobs are committed", func() bool { return len(order) >= c.jobs })
			if len(proposed) != c.proposed || !slices.IsSorted(order) {
				t.Errorf("proposed %d, want %d; committed %v", len(proposed), c.proposed, order)
			}
		})
	}
}

package stream

import (
	"testing"

	"printq/http/access"
	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

// BenchmarkWatch is what 50 open pages cost at each of the four moments in a second, while 200 printers print: a page has
// come out of each.
func BenchmarkWatch(b *testing.B) {
	n := nodetest.New()
	for i := range 200 {
		name := string([]rune{'p', rune('a' + i/26), rune('a' + i%26)})
		n.SetPrinter(name, &queuepb.PrinterSettings{Devices: []string{"tray:/" + name}})
		n.AddJobs(name, "ann", queue.Processing)
	}
	board := &board{node: n}
	caller := access.From(b.Context())
	for b.Loop() {
		board.last = nil
		now, err := board.look()
		if err != nil {
			b.Fatal(err)
		}
		before := &snapshot{taken: now.taken, printers: now.printers, cluster: now.cluster}
		for range 50 {
			now.since(before, caller)
		}
	}
}

package queue

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"printq/integration/testsize"
	"printq/queue/queuepb"
)

func heapBytes() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // pools last for two collections
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// TestJobSize keeps a job in the allocator's size class of 1,024 bytes, of which 8 are a header. The next class has 1,152.
func TestJobSize(t *testing.T) {
	if size := unsafe.Sizeof(job{}); size > 1016 {
		t.Errorf("a job has %d bytes, want at most 1016: declare small fields next to each other in records.proto to avoid padding", size)
	}
}

func TestMemoryEstimate(t *testing.T) {
	testsize.SkipQuick(t, "it makes thousands of jobs")
	const jobs = 2000
	var options []*queuepb.Option
	for i := range maxOptions {
		options = append(options, &queuepb.Option{Name: fmt.Sprintf("x-%02d", i), Value: "v"})
	}
	crowd(t, 1, 1).Drain() // protobuf builds its tables on first use, which must not count for the first case
	for name, c := range map[string]struct {
		text, key int // lengths
		options   []*queuepb.Option
		canceled  int
	}{
		"labels":     {text: 10},
		"keys":       {text: 10, key: 36},
		"long texts": {text: MaxText, key: MaxKey},
		"options":    {options: options},
		"some ended": {canceled: jobs * 2 / 5},
		"all ended":  {key: 36, canceled: jobs},
	} {
		w := newWorld(t)
		w.entry(setPrinter("p0", &queuepb.PrinterSettings{Devices: []string{"tray:/0"}}))
		before := heapBytes()
		for i := range jobs + c.canceled {
			cmd := kib(i, 1)
			s := cmd.GetSubmit()
			cmd.Session, s.Name, s.Options = 0, strings.Repeat("x", c.text), c.options
			if c.key > 0 {
				s.Key = fmt.Sprintf("%0*d", c.key, i)
			}
			if i >= jobs {
				cmd = &queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: uint64(i - jobs + 1)}}}
			}
			w.apply([]Packed{{Encode(cmd), make([]byte, cmd.Payload)}})
			w.Drain()
		}
		used, estimate := (heapBytes()-before)/jobs, w.Memory()/jobs
		t.Logf("%s: a job takes %d bytes, and the estimate is %d", name, used, estimate)
		if w.Live() != jobs-c.canceled || estimate < used*4/5 || estimate > used*3/2 {
			t.Errorf("%s: the estimate for %d live jobs is wrong", name, w.Live())
		}
	}
}

package memlimit

import (
	"errors"
	"runtime"
	"testing"
	"testing/fstest"
)

func TestShared(t *testing.T) {
	const machine = "MemTotal:        8 kB\nMemFree: 1 kB\n"
	for name, c := range map[string]struct {
		files map[string]string
		want  int64
	}{
		"not Linux":   {nil, None},
		"the machine": {map[string]string{"proc/meminfo": machine, "proc/self/cgroup": "0::/a\n", "sys/fs/cgroup/a/memory.max": "max\n"}, 8192},
		"a slice above the service": {map[string]string{
			"proc/meminfo": machine, "proc/self/cgroup": "0::/system.slice/printq.service\n",
			"sys/fs/cgroup/system.slice/printq.service/memory.max": "5000\n", "sys/fs/cgroup/system.slice/memory.max": "4000\n",
		}, 4000},
		"MemoryHigh":  {map[string]string{"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "3000\n", "sys/fs/cgroup/memory.high": "2500\n"}, 2500},
		"a container": {map[string]string{"proc/meminfo": machine, "proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "3000\n"}, 3000},
		"a container with version 1": {map[string]string{
			"proc/meminfo": machine, "proc/self/cgroup": "5:cpu,cpuacct:/docker/1\n4:memory:/docker/1\n", "sys/fs/cgroup/memory/memory.limit_in_bytes": "2000\n",
		}, 2000},
	} {
		root := fstest.MapFS{}
		for file, text := range c.files {
			root[file] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := shared(root); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}

func TestProcess(t *testing.T) {
	for limits, want := range map[string]int64{
		"Max data size  unlimited  unlimited  bytes\nMax address space  unlimited  unlimited  bytes\n": None,
		"Max data size  9024  unlimited  bytes\nMax address space  unlimited  unlimited  bytes\n":      8100,
		"Max data size  9024  9024  bytes\nMax address space  8048  unlimited  bytes\n":                3100,
	} {
		root := fstest.MapFS{"proc/self/limits": {Data: []byte(limits)}, "proc/self/status": {Data: []byte("VmSize:\t 2 kB\nVmData:\t 1 kB\n")}}
		if got := process(root, 100); got != want {
			t.Errorf("%q: %d, want %d", limits, got, want)
		}
	}
}

func TestJobs(t *testing.T) {
	for l, want := range map[Limits]int64{
		{None, None, None}:         0,
		{500 << 20, None, None}:    93 << 20,
		{8 << 30, 396 << 20, None}: 100 << 20,
		{None, None, 396 << 20}:    100 << 20,
		{8 << 30, None, 64 << 20}:  8 << 20,
	} {
		if got := l.Jobs(); got != want {
			t.Errorf("%+v: %d, want %d", l, got, want)
		}
	}
}

func TestBuffer(t *testing.T) {
	const least, most = 1 << 20, 16 << 20
	small, ample, jobs := Limits{None, None, 64 << 20}, Limits{1 << 30, None, None}, make([]byte, 32<<20)
	runtime.GC()
	if s, a := small.Buffer(least, most), ample.Buffer(least, most); s != least || a != most {
		t.Errorf("%d bytes with a full heap, and %d with ample memory", s, a)
	}
	runtime.KeepAlive(jobs)
	runtime.GC()
	if got := small.Buffer(least, most); got != most {
		t.Errorf("%d bytes with an empty heap", got)
	}
}

func TestCheck(t *testing.T) {
	l, jobs := Limits{None, 64 << 20, None}, make([]byte, 50<<20)
	runtime.GC()
	if err := l.Check(); !errors.Is(err, ErrExceeded) {
		t.Errorf("with a full heap: %v", err)
	}
	if err := (Limits{None, None, 1 << 20}).Check(); err != nil {
		t.Errorf("above GOMEMLIMIT: %v", err)
	}
	runtime.KeepAlive(jobs)
	if err := l.Check(); err != nil {
		t.Errorf("after the jobs became garbage: %v", err)
	}
}

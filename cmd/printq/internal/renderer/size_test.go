package renderer

import (
	"math"
	"testing"
	"testing/fstest"
)

func TestChildren(t *testing.T) {
	const gib = 1 << 30
	for _, c := range []struct {
		cores  int
		memory int64
		want   int
	}{
		{1, 8 * gib, 2},
		{2, 8 * gib, 2},
		{8, 32 * gib, 8},
		{128, math.MaxInt64, 16},
		{8, 4 * gib, 3},
		{8, gib / 2, 1},
	} {
		if got := children(c.cores, c.memory); got != c.want {
			t.Errorf("%d cores and %d MiB: %d children, want %d", c.cores, c.memory>>20, got, c.want)
		}
	}
}

func TestMemory(t *testing.T) {
	const machine = "MemTotal:        8 kB\nMemFree: 1 kB\n"
	for name, c := range map[string]struct {
		files map[string]string
		want  int64
	}{
		"not Linux":   {nil, math.MaxInt64},
		"the machine": {map[string]string{"proc/meminfo": machine, "proc/self/cgroup": "0::/a\n", "sys/fs/cgroup/a/memory.max": "max\n"}, 8192},
		"a slice above the service": {map[string]string{
			"proc/meminfo": machine, "proc/self/cgroup": "0::/system.slice/printq.service\n",
			"sys/fs/cgroup/system.slice/printq.service/memory.max": "5000\n", "sys/fs/cgroup/system.slice/memory.max": "4000\n",
		}, 4000},
		"a container": {map[string]string{"proc/meminfo": machine, "proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "3000\n"}, 3000},
		"a container with version 1": {map[string]string{
			"proc/meminfo": machine, "proc/self/cgroup": "5:cpu,cpuacct:/docker/1\n4:memory:/docker/1\n", "sys/fs/cgroup/memory/memory.limit_in_bytes": "2000\n",
		}, 2000},
	} {
		root := fstest.MapFS{}
		for file, text := range c.files {
			root[file] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := memory(root); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}

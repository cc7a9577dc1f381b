package renderer

import (
	"fmt"
	"io/fs"
	"math"
	"path"
	"strings"
)

const (
	childMemory = 600 << 20 // the most that a child takes, in bytes
	maxChildren = 16
)

// children returns how many pages a member renders at a time: one for each core, and two on a single core, so that one slow page does not
// stop all others. At their largest these children take no more than half of the memory, which is in bytes.
func children(cores int, memory int64) int {
	return int(max(1, min(int64(max(2, cores)), memory/2/childMemory, maxChildren)))
}

// memory returns how much memory this process and its children may take, in bytes: that of the machine, or the lowest limit of their cgroup
// and those above it. Only Linux tells; elsewhere there is no limit. root is the root of the file system.
func memory(root fs.FS) int64 {
	least := int64(math.MaxInt64)
	lower := func(file, format string, unit int64) {
		text, _ := fs.ReadFile(root, file)
		var n int64
		if _, err := fmt.Sscanf(string(text), format, &n); err == nil { // "max" means no limit
			least = min(least, n*unit)
		}
	}
	lower("proc/meminfo", "MemTotal: %d", 1<<10)
	groups, _ := fs.ReadFile(root, "proc/self/cgroup")
	for line := range strings.Lines(string(groups)) { // ID:CONTROLLERS:PATH, see cgroups(7)
		_, line, _ = strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(line, ":")
		file, limits := map[string]string{"": "memory.max", "memory": "memory.limit_in_bytes"}[controllers] // versions 2 and 1
		for group = path.Join("/", group); limits; group = path.Dir(group) {
			lower(path.Join("sys/fs/cgroup", controllers, group, file), "%d", 1)
			limits = group != "/"
		}
	}
	return least
}

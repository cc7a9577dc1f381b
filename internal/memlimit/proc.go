package memlimit

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
)

// shared returns the machine's memory, or the lowest limit of this process's cgroup and those above it. root is the root of the file system.
func shared(root fs.FS) int64 {
	least := int64(None)
	if kib, ok := number(root, "proc/meminfo", "MemTotal:"); ok {
		least = kib << 10
	}
	// The files of cgroup versions 2 and 1. Above memory.high, the kernel slows a process down until it is of no use.
	files := map[string][]string{"": {"memory.max", "memory.high"}, "memory": {"memory.limit_in_bytes"}}
	groups, _ := fs.ReadFile(root, "proc/self/cgroup")
	for line := range strings.Lines(string(groups)) { // ID:CONTROLLERS:PATH, see cgroups(7)
		_, line, _ = strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(line, ":")
		for group = path.Join("/", group); ; group = path.Dir(group) {
			for _, file := range files[controllers] {
				if n, ok := number(root, path.Join("sys/fs/cgroup", controllers, group, file), ""); ok {
					least = min(least, n)
				}
			}
			if group == "/" {
				break
			}
		}
	}
	return least
}

// process returns what the resource limits leave for the Go runtime, which has mapped so many bytes by now.
func process(root fs.FS, mapped int64) int64 {
	least := int64(None)
	if limit, ok := number(root, "proc/self/limits", "Max data size"); ok {
		kib, _ := number(root, "proc/self/status", "VmData:")
		least = limit - kib<<10 + mapped
	}
	if limit, ok := number(root, "proc/self/limits", "Max address space"); ok {
		kib, _ := number(root, "proc/self/status", "VmSize:")
		least = min(least, (limit-kib<<10)/2+mapped) // the other half is for mapping state.db
	}
	return least
}

// number returns the number after a label in a file. There is none if the file says "max" or "unlimited".
func number(root fs.FS, file, label string) (n int64, ok bool) {
	text, _ := fs.ReadFile(root, file)
	_, after, _ := strings.Cut(string(text), label)
	_, err := fmt.Sscan(after, &n)
	return n, err == nil
}

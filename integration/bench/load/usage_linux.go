package load

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strconv"
	"syscall"
)

// usage is CPU time in seconds, user and system.
type usage struct{ servers, generator float64 }

func cpuTimes(pids []int) (u usage) {
	for _, pid := range pids {
		u.servers += CPU(pid)
	}
	var ru syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &ru) == nil {
		u.generator = float64(ru.Utime.Nano()+ru.Stime.Nano()) / 1e9
	}
	return u
}

// CPU returns the CPU time of a process in seconds, to 10 ms (proc(5): utime and stime). It is 0 for a process that has
// ended.
func CPU(pid int) float64 { return float64(stat(pid, utime, stime)) / 100 }

// TreeCPU returns the CPU time of processes and all their descendants, including those that have ended.
func TreeCPU(pids []int) (seconds float64) {
	children := map[int][]int{}
	entries, _ := os.ReadDir("/proc")
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			parent := stat(pid, ppid)
			children[parent] = append(children[parent], pid)
		}
	}
	for tree := slices.Clone(pids); len(tree) > 0; tree = append(tree[1:], children[tree[0]]...) {
		seconds += float64(stat(tree[0], utime, stime, cutime, cstime)) / 100
	}
	return seconds
}

// Fields of /proc/PID/stat, as proc(5) numbers them.
const ppid, utime, stime, cutime, cstime = 4, 14, 15, 16, 17

// stat returns the sum of fields of a process, or 0 if it has ended.
func stat(pid int, numbers ...int) (sum int) {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0
	}
	// The second field is the name in parentheses, which may contain spaces.
	fields := bytes.Fields(b[bytes.LastIndexByte(b, ')')+1:])
	for _, number := range numbers {
		n, _ := strconv.Atoi(string(fields[number-3]))
		sum += n
	}
	return sum
}

// PeakMemory returns the most memory that a process has had resident, in bytes (proc(5): VmHWM).
func PeakMemory(pid int) int64 {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0
	}
	_, rest, _ := bytes.Cut(b, []byte("VmHWM:"))
	var kB int64
	_, _ = fmt.Sscan(string(rest[:min(len(rest), 40)]), &kB)
	return kB << 10
}

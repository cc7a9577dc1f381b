//go:build !linux

package load

type usage struct{ servers, generator float64 }

func cpuTimes([]int) usage { return usage{} }

// CPU returns 0: CPU time is measured on Linux only.
func CPU(int) float64 { return 0 }

// TreeCPU returns 0, like [CPU].
func TreeCPU([]int) float64 { return 0 }

// PeakMemory returns 0: memory is measured on Linux only.
func PeakMemory(int) int64 { return 0 }

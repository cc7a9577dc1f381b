package disk

import "fmt"

// This file measures the free space of file systems.

// FormatSize writes a number of bytes for people. It rounds up, so that freeing a stated amount is enough.
func FormatSize(bytes int64) string {
	if mib := (bytes + 1<<20 - 1) >> 20; mib < 1<<10 {
		return fmt.Sprintf("%d MiB", mib)
	}
	return fmt.Sprintf("%.1f GiB", float64((bytes*10+1<<30-1)>>30)/10)
}

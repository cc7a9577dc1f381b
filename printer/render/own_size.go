package render

const (
	childMemory = 600 << 20 // the most that a child takes, in bytes
	maxChildren = 16
)

// children returns how many pages a member renders at a time: one for each core, and two on a single core, so that one slow page does not
// stop all others. At their largest these children take no more than half of the memory, which is in bytes.
func children(cores int, memory int64) int {
	return int(max(1, min(int64(max(2, cores)), memory/2/childMemory, maxChildren)))
}

package texts

// Distance is the number of bytes to insert and delete to turn a into b. A replacement counts twice, so that data-dir is
// nearer to data than to a name of its own length.
func Distance(a, b string) int {
	common := make([]int, len(b)+1) // lengths of the longest common subsequences with the prefixes of b
	for i := range len(a) {
		diagonal := 0
		for j := range len(b) {
			if a[i] == b[j] {
				diagonal++
			}
			diagonal, common[j+1] = common[j+1], max(diagonal, common[j], common[j+1])
		}
	}
	return len(a) + len(b) - 2*common[len(b)]
}

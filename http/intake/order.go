package intake

import "printq/node"

// PaperOrder sorts jobs that are printing, since one device may have several. It is 0 for any other job.
func PaperOrder(j *node.JobStatus) uint64 {
	if j.Device == 0 || len(j.Attempts) == 0 {
		return 0
	}
	return j.Attempts[len(j.Attempts)-1].Number
}

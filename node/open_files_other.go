//go:build !unix

package node

// OpenFiles implements consensus.Shell. The system has no such limit.
func (shell) OpenFiles() (limit uint64, exhausted bool) { return 0, false }

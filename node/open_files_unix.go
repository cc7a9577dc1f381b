//go:build unix

package node

import "golang.org/x/sys/unix"

// spareFiles is how many more files a member must be able to open. Starting a renderer takes several at once.
const spareFiles = 16

// OpenFiles returns this process's limit of open files, and whether it has nearly reached it. It opens nothing. Descriptors are
// assigned from the lowest up, so a search from the top usually ends at once.
func (shell) OpenFiles() (limit uint64, exhausted bool) {
	var r unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_NOFILE, &r) != nil {
		return 0, false
	}
	limit = min(uint64(r.Cur), 1<<30)
	free := 0
	for fd := limit; fd > 0 && free < spareFiles; fd-- {
		if _, err := unix.FcntlInt(uintptr(fd-1), unix.F_GETFD, 0); err != nil {
			free++
		}
	}
	return limit, free < spareFiles
}

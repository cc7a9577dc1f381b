package ldaptest

import (
	"os/exec"
	"runtime"
)

// Launch starts a server's process, and returns a channel that is closed when it has exited. On Linux it does not outlive
// a test that crashes.
func Launch(cmd *exec.Cmd) (ended <-chan struct{}, err error) {
	started, done := make(chan error), make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // Linux kills the process when the thread that started it ends
		killWithParent(cmd)
		err := cmd.Start()
		if started <- err; err == nil {
			_ = cmd.Wait()
		}
	}()
	return done, <-started
}

package harness

import (
	"io"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
)

// A Launcher starts processes from a thread that lives until the test's cleanup. Linux kills them if that thread ends
// before.
type Launcher chan func()

// NewLauncher returns a launcher that lasts as long as the test. The test needs the full run, or [InQuickRun].
func NewLauncher(t *testing.T) Launcher {
	t.Helper()
	needProcesses(t)
	n := make(Launcher)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		runtime.LockOSThread() // never unlocked, so that the thread ends with the goroutine
		for start := range n {
			start()
		}
	}()
	t.Cleanup(func() { close(n); <-ended })
	return n
}

// Do runs fn in the launcher's thread.
func (n Launcher) Do(fn func() error) error {
	done := make(chan error, 1)
	n <- func() { done <- fn() }
	return <-done
}

// A Process is one run of the program.
type Process struct {
	Cmd *exec.Cmd
	// Its standard input. If the test binary is killed the pipe closes, and a process with --exit-with-stdin exits.
	stdin io.Closer
	Ended chan struct{} // closed once Err is set
	Err   error         // the result of Wait
}

// Start starts a program, and writes its output to a file.
func (n Launcher) Start(program, output string, args ...string) (*Process, error) {
	return n.StartCommand(exec.Command(program, args...), output)
}

// StartCommand is like Start, for a prepared command.
func (n Launcher) StartCommand(cmd *exec.Cmd, output string) (*Process, error) {
	file, err := os.OpenFile(output, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	cmd.Stdout, cmd.Stderr = file, file
	KillWithParent(cmd)
	return n.Begin(cmd)
}

// Begin starts a command.
func (n Launcher) Begin(cmd *exec.Cmd) (p *Process, err error) {
	p = &Process{Cmd: cmd, Ended: make(chan struct{})}
	if p.stdin, err = p.Cmd.StdinPipe(); err != nil {
		return nil, err
	}
	started := make(chan error)
	n <- func() { started <- p.Cmd.Start() }
	if err := <-started; err != nil {
		return nil, err
	}
	go func() {
		p.Err = p.Cmd.Wait()
		close(p.Ended)
	}()
	return p, nil
}

// signal sends a signal. It has no effect on a process that has ended.
func (p *Process) signal(s os.Signal) { _ = p.Cmd.Process.Signal(s) }

// Kill kills the process and waits for its end.
func (p *Process) Kill() {
	p.signal(os.Kill)
	<-p.Ended
	p.stdin.Close()
}

// Running reports whether the process has not exited yet.
func (p *Process) Running() bool {
	select {
	case <-p.Ended:
		return false
	default:
		return true
	}
}

// Terminate asks the process to exit in good order.
func (p *Process) Terminate() { p.signal(syscall.SIGTERM) }

package winservice

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/svc"
)

// stopTimeout is how long the service may take to stop. The systemd unit has the same limit.
const stopTimeout = 30 * time.Second

// Run runs serve as the service, and cancels its context when the service is stopped or Windows shuts down.
// The process must exit when Run returns. Windows then restarts it, unless it was told to stop or the error matches permanent.
func (s *Service) Run(serve func(ctx context.Context, log io.Writer) error, permanent error) error {
	ended := make(chan error, 1)
	go func() {
		ended <- svc.Run(s.Name, handler(func(requests <-chan svc.ChangeRequest, states chan<- svc.Status) error {
			s.writeStatus(starting) // before the service counts as running, so that nobody trusts the previous status
			requested, err := s.supervise(serve, requests, states)
			if err == nil {
				s.writeStatus("stopped")
			} else {
				s.writeStatus("stopped: " + err.Error())
			}
			if !requested && !errors.Is(err, permanent) {
				// Windows restarts a service that exits without reporting that it has stopped. The option to restart after
				// a reported error would take effect only at the next boot (see SERVICE_FAILURE_ACTIONS_FLAG).
				ended <- err
				select {}
			}
			return err
		}))
	}()
	return <-ended
}

// supervise answers the service manager and keeps the computer awake while serve runs. It reports whether a stop was requested.
func (s *Service) supervise(serve func(context.Context, io.Writer) error, requests <-chan svc.ChangeRequest, states chan<- svc.Status) (requested bool, _ error) {
	// This context ignores signals, because Go turns a user's logoff into SIGTERM.
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	log := logFile(s.LogPath())
	log.catchCrashes()
	if request, err := keepAwake("printq is waiting for print jobs"); err != nil {
		fmt.Fprintln(log, "printq: this computer may go to sleep:", err)
	} else {
		defer windows.CloseHandle(request)
	}
	states <- svc.Status{State: svc.Running, Accepts: svc.AcceptStop | svc.AcceptPreShutdown}
	done := make(chan error, 1)
	go func() { done <- serve(ctx, log) }()
	for ctx.Err() == nil {
		select {
		case err := <-done:
			return false, err
		case r := <-requests:
			if r.Cmd == svc.Stop || r.Cmd == svc.PreShutdown {
				cancel()
			}
		}
	}
	for step, deadline := uint32(1), time.After(stopTimeout); ; step++ {
		states <- svc.Status{State: svc.StopPending, CheckPoint: step, WaitHint: 5000}
		select {
		case err := <-done:
			return true, err
		case <-deadline:
			return true, fmt.Errorf("the service was still busy %v after it was told to stop", stopTimeout)
		case <-requests:
		case <-time.After(time.Second):
		}
	}
}

// A handler is a [svc.Handler] whose errors have the exit code 1.
type handler func(<-chan svc.ChangeRequest, chan<- svc.Status) error

func (h handler) Execute(_ []string, requests <-chan svc.ChangeRequest, states chan<- svc.Status) (serviceSpecific bool, code uint32) {
	if h(requests, states) != nil {
		return true, 1
	}
	return false, 0
}

package winservice

import (
	"errors"
	"fmt"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/svc"
	"golang.org/x/sys/windows/svc/mgr"
)

// A Service is a Windows service that runs as its own virtual account. Only an administrator can control it.
type Service struct {
	Name, DisplayName string
	Program           string   // the installed copy of this program
	Args              []string // must make the program call Run, and also an older program that a rollback restores
	Dir               string   // holds the log and the status
}

// CheckRights returns an error that matches [io/fs.ErrPermission] unless this process may install services.
func CheckRights() error {
	m, err := mgr.Connect()
	if err != nil {
		return fmt.Errorf("open the service manager: %w", err)
	}
	return m.Disconnect()
}

// Enable creates the service if it is missing, and makes Windows start it at each boot and after each failure.
// An existing service keeps its account, which an administrator may have changed to LocalSystem.
func (s *Service) Enable() error {
	m, err := mgr.Connect()
	if err != nil {
		return err
	}
	defer m.Disconnect()
	h, err := m.OpenService(s.Name)
	if errors.Is(err, windows.ERROR_SERVICE_DOES_NOT_EXIST) {
		h, err = m.CreateService(s.Name, s.Program, mgr.Config{DisplayName: s.DisplayName, ServiceStartName: `NT SERVICE\` + s.Name}, s.Args...)
	}
	if err != nil {
		return err
	}
	defer h.Close()
	command := windows.StringToUTF16Ptr(windows.ComposeCommandLine(append([]string{s.Program}, s.Args...)))
	if err := windows.ChangeServiceConfig(h.Handle, windows.SERVICE_NO_CHANGE, mgr.StartAutomatic, mgr.ErrorNormal, command, nil, nil, nil, nil, nil, nil); err != nil {
		return err
	}
	// Windows repeats the last action, until the service has not failed for resetSeconds.
	const resetSeconds = 600
	actions := []mgr.RecoveryAction{{Type: mgr.ServiceRestart, Delay: 2 * time.Second}, {Type: mgr.ServiceRestart, Delay: 15 * time.Second}}
	preshutdown := uint32(stopTimeout.Milliseconds()) // SERVICE_PRESHUTDOWN_INFO
	return errors.Join(h.SetRecoveryActions(actions, resetSeconds),
		windows.ChangeServiceConfig2(h.Handle, windows.SERVICE_CONFIG_PRESHUTDOWN_INFO, (*byte)(unsafe.Pointer(&preshutdown))))
}

// Restart stops the service if it is running, starts it, and waits for its first status.
// It takes no context, because an interrupt must not leave the service stopped.
func (s *Service) Restart() error {
	return s.open(func(h *mgr.Service) error {
		err := poll(h, "stop", func(state svc.State) (bool, error) {
			if state == svc.Running {
				_, _ = h.Control(svc.Stop) // fails if the service has just stopped
			}
			return state == svc.Stopped, nil
		})
		if err != nil {
			return err
		}
		// A restart that Windows has scheduled after a failure may come first.
		if err := h.Start(); err != nil && !errors.Is(err, windows.ERROR_SERVICE_ALREADY_RUNNING) {
			return fmt.Errorf("start the service: %w", err)
		}
		return poll(h, "start", func(state svc.State) (bool, error) {
			if state == svc.Stopped {
				return false, errors.New("the service stopped right after it started")
			}
			return state == svc.Running && s.readStatus() != starting, nil
		})
	})
}

// Running reports whether the service is running.
func (s *Service) Running() bool {
	var status svc.Status
	err := s.open(func(h *mgr.Service) (err error) { status, err = h.Query(); return err })
	return err == nil && status.State == svc.Running
}

func (s *Service) open(use func(*mgr.Service) error) error {
	m, err := mgr.Connect()
	if err != nil {
		return err
	}
	defer m.Disconnect()
	h, err := m.OpenService(s.Name)
	if err != nil {
		return err
	}
	defer h.Close()
	return use(h)
}

// poll calls done with the service's state, until done returns true or an error.
func poll(h *mgr.Service, verb string, done func(svc.State) (bool, error)) error {
	const timeout = 2 * stopTimeout
	for began := time.Now(); time.Since(began) < timeout; time.Sleep(100 * time.Millisecond) {
		status, err := h.Query()
		if err != nil {
			return fmt.Errorf("%s the service: %w", verb, err)
		}
		if ok, err := done(status.State); ok || err != nil {
			return err
		}
	}
	return fmt.Errorf("the service did not %s within %v", verb, timeout)
}

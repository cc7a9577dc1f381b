package system

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
)

// This file tells the service manager how a server is (sd_notify(3)), and starts the packaged services.

// A ServiceState is how a server is.
type ServiceState struct {
	// Starting keeps systemctl start waiting, however long it takes. It is ignored once it has been false.
	Starting bool
	// Status is a line for systemctl status.
	Status string
}

const (
	startInterval = 100 * time.Millisecond
	interval      = time.Second
	// startExtension is the time that each report of a starting server adds to TimeoutStartSec.
	startExtension = 30 * time.Second
)

// Notify reports a server's state until ctx ends, and then that the server is stopping. Without a service manager it returns
// at once. Each answer of check feeds the watchdog, so check must block or fail while the server hangs.
func Notify(ctx context.Context, logger *slog.Logger, check func(context.Context) (ServiceState, error)) {
	if os.Getenv("NOTIFY_SOCKET") == "" {
		return
	}
	watchdog, err := daemon.SdWatchdogEnabled(false)
	if err != nil {
		logger.Warn("cannot read the watchdog's timeout", "error", err)
	}
	warned := false
	report(ctx, watchdog, check, func(lines ...string) bool {
		_, err := daemon.SdNotify(false, strings.Join(lines, "\n"))
		if err != nil && !warned {
			logger.Warn("cannot notify systemd", "error", err)
			warned = true
		}
		return err == nil
	})
}

// report is Notify for a watchdog timeout, which may be 0. The function send reports whether the message was sent.
func report(ctx context.Context, watchdog time.Duration, check func(context.Context) (ServiceState, error), send func(lines ...string) bool) {
	defer send(daemon.SdNotifyStopping, "STATUS=stopping")
	pause, ready := startInterval, false
	for {
		state, err := check(ctx)
		status := "STATUS=" + strings.Join(strings.Fields(state.Status), " ") // a line end would begin another assignment
		switch {
		case err != nil:
		case ready:
			send(status, daemon.SdNotifyWatchdog)
		case state.Starting:
			send(status, fmt.Sprint("EXTEND_TIMEOUT_USEC=", startExtension.Microseconds()))
		default:
			ready, pause = send(status, daemon.SdNotifyReady), interval
			if watchdog > 0 {
				pause = min(interval, watchdog/4)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

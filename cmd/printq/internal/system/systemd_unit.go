package system

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"
)

// A Unit is the name of a system service.
type Unit string

// Managed reports whether systemd runs this host, by the test of sd_booted(3).
func (Unit) Managed() bool {
	info, err := os.Stat("/run/systemd/system")
	return err == nil && info.IsDir()
}

// Check returns an error unless the unit is installed.
func (u Unit) Check(ctx context.Context) error { return u.control(ctx, "cat") }

// Start starts the service now and at each boot. It returns when the service is ready or has failed.
func (u Unit) Start(ctx context.Context) error {
	if err := u.control(ctx, "enable"); err != nil { // also reloads the unit's files
		return err
	}
	return u.control(ctx, "restart") // it may be trying to start with its old configuration
}

func (u Unit) control(ctx context.Context, verb string) error {
	if out, err := exec.CommandContext(ctx, "systemctl", verb, string(u)).CombinedOutput(); err != nil {
		first, _, _ := strings.Cut(string(out), "\n")
		return fmt.Errorf("systemctl %s %s: %w: %s", verb, u, err, first)
	}
	return nil
}

// Status returns what the service has last reported as its [ServiceState].Status, or nothing if that cannot be read.
func (u Unit) Status(ctx context.Context) string { return u.property(ctx, "StatusText") }

// HidesDevices reports whether the service's sandbox hides the machine's devices in /dev.
func (u Unit) HidesDevices(ctx context.Context) bool {
	return u.property(ctx, "PrivateDevices") == "yes"
}

func (u Unit) property(ctx context.Context, name string) string {
	out, _ := exec.CommandContext(ctx, "systemctl", "show", "--property", name, "--value", string(u)).Output()
	return strings.TrimSpace(string(out))
}

// Journal returns the last messages of the service since a time, or nothing if they cannot be read.
func (u Unit) Journal(ctx context.Context, since time.Time) string {
	out, _ := exec.CommandContext(ctx, "journalctl", "--unit", string(u), "--since", fmt.Sprint("@", since.Unix()),
		"--lines", "12", "--output", "cat", "--quiet", "--no-pager").Output()
	return string(out)
}

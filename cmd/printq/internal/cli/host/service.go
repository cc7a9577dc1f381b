package host

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"strings"
	"sync"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/config"
	"printq/cmd/printq/internal/system"
)

// serviceUser returns the user of a packaged service. It checks that the package is installed, and that this process may set the
// service up. The errors name the command, and say what to do instead without a package.
func serviceUser(ctx context.Context, installed *cli.Installation, command, instead string) (user system.Account, err error) {
	install := "install the deb or rpm package first; without a package, " + instead
	if installed == nil {
		return user, errors.New(install)
	}
	if user, err = system.LookupAccount(installed.User); err != nil {
		return user, fmt.Errorf("%w: %s", err, install)
	}
	if !user.Usable() {
		return user, fmt.Errorf("%s needs root: run it with sudo", command)
	}
	if service := installed.Service; service.Managed() {
		if err := service.Check(ctx); err != nil {
			return user, fmt.Errorf("the service is not installed (%w): %s", err, install)
		}
	}
	return user, nil
}

// serviceConfig reads the configuration file of a packaged service. A missing one is empty.
func serviceConfig(installed *cli.Installation) (*config.File, error) {
	file, err := config.Read(installed.Config)
	if errors.Is(err, fs.ErrNotExist) {
		return &config.File{Path: installed.Config}, nil
	}
	return file, asUsage(err)
}

// showJournal prints the last messages of a service that does not work.
func showJournal(w io.Writer, journal string) {
	for line := range strings.Lines(journal) {
		fmt.Fprintln(w, "  "+cli.Printable(strings.TrimSpace(line)))
	}
}

// notify tells systemd that an agent is ready, and keeps reporting its status until ctx ends or stop is called.
func notify(ctx context.Context, logger *slog.Logger, status func() (string, error)) (stop func()) {
	return background(ctx, func(ctx context.Context) {
		system.Notify(ctx, logger, func(context.Context) (system.ServiceState, error) {
			line, err := status()
			return system.ServiceState{Status: line}, err
		})
	})
}

// background calls run in a goroutine. The function stop cancels its context, and waits for it.
func background(ctx context.Context, run func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { run(ctx) })
	return func() { cancel(); running.Wait() }
}

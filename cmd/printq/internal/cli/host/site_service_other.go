//go:build !windows

package host

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/system"
	"printq/printer/site"
)

const (
	programName  = "printq"
	joinUpgrades = false // the package manager upgrades the service
)

// A siteService is the agent's service from the deb or rpm package.
type siteService struct {
	files *cli.Installation
	owner system.Account
}

// addServiceFlag adds no flag, because systemd runs ordinary programs.
func (*siteFlags) addServiceFlag(*cobra.Command) {}

// protectData does nothing, because the modes of the agent's files protect them.
func protectData(string) error { return nil }

// service checks that the package is installed, and that this process may set its service up.
func (j *siteJoin) service(ctx context.Context) (_ *siteService, err error) {
	s := new(siteService)
	if j.Installed != nil {
		s.files = j.Installed.Site
	}
	if s.owner, err = serviceUser(ctx, s.files, "printq site join", "add --data DIR"); err != nil {
		return nil, err
	}
	if !s.files.Service.Managed() && !j.noStart {
		return nil, errors.New("this computer has no systemd to run the agent: add --no-start, and let your service manager run it")
	}
	return s, nil
}

// save calls enroll, and replaces the settings if that succeeds.
func (s *siteService) save(_ context.Context, settings []byte, o site.Options, enroll func() error) error {
	if strings.Contains(o.Proxy, "@") {
		if err := hideFromOthers(s.files.Config); err != nil {
			return err
		}
	}
	return s.owner.ShareFile(s.files.Config, settings, func() error {
		if err := s.owner.MakeDir(o.Dir); err != nil {
			return err
		}
		return s.owner.Do(enroll)
	})
}

// hideFromOthers takes the rights of other users from a file, if it exists.
func hideFromOthers(path string) error {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	return os.Chmod(path, info.Mode().Perm()&^0o007)
}

func (s *siteService) howToStart() string {
	command := "systemctl enable printq-site && systemctl restart printq-site"
	if !s.files.Service.Managed() {
		command = fmt.Sprintf("runuser -u %s -G lp -G dialout -g %[1]s -- printq site run --config %s", s.files.User, s.files.Config)
	}
	return "To start its agent, run as root:\n\n  " + command
}

// start enables and restarts the service, and waits until it is connected.
func (j *siteJoin) start(ctx context.Context, s *siteService) error {
	unit, began := s.files.Service, time.Now()
	err := unit.Start(ctx)
	if err == nil {
		err = j.await(ctx, unit.Status)
	}
	if err != nil {
		showJournal(j.Stderr, unit.Journal(ctx, began))
		return fmt.Errorf("the agent does not work yet: %w. It keeps trying, and needs no new code: see systemctl status printq-site", err)
	}
	return nil
}

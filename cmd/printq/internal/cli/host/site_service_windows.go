package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sys/windows"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/winservice"
	"printq/internal/disk"
	"printq/printer/site"
)

const (
	// programName begins a command that a person will type. PowerShell does not search the current folder.
	programName = `.\printq.exe`
	// joinUpgrades means that printq site join without a code upgrades the service.
	joinUpgrades = true
)

// A siteService is the agent's Windows service.
type siteService struct {
	winservice.Service
	files *cli.Installation

	// These are set by save, for undoing a failed upgrade.
	wasConnected bool
	oldSettings  []byte
}

func locateSiteService() (*siteService, error) {
	programs, errPrograms := windows.KnownFolderPath(windows.FOLDERID_ProgramFiles, 0)
	data, errData := windows.KnownFolderPath(windows.FOLDERID_ProgramData, 0)
	if err := cmp.Or(errPrograms, errData); err != nil {
		return nil, fmt.Errorf("locate Program Files and ProgramData: %w", err)
	}
	files := &cli.Installation{Config: filepath.Join(data, "printq", "site.toml"), Data: filepath.Join(data, "printq", "site")}
	return &siteService{files: files, Service: winservice.Service{
		Name: "printq-site", DisplayName: "printq site agent", Dir: files.Data,
		Program: filepath.Join(programs, "printq", "printq.exe"), Args: []string{"site", "run", "--service", "--config", files.Config},
	}}, nil
}

// addServiceFlag gives printq site run the hidden flag with which Windows starts it.
func (f *siteFlags) addServiceFlag(c *cobra.Command) {
	asService, run := c.Flags().Bool("service", false, "run as a Windows service"), c.RunE
	c.Flags().Lookup("service").Hidden = true
	c.RunE = func(c *cobra.Command, args []string) error {
		if !*asService {
			return run(c, args)
		}
		s, err := locateSiteService()
		if err != nil {
			return err
		}
		f.report = s.Report
		return s.Run(func(ctx context.Context, log io.Writer) error {
			c.SetContext(ctx)
			c.SetErr(log)
			return run(c, args)
		}, site.ErrNotJoined)
	}
}

// service checks that this process may set the service up, and protects its folders before anything in them is read.
func (j *siteJoin) service(context.Context) (*siteService, error) {
	if err := winservice.CheckRights(); j.Installed == nil || errors.Is(err, fs.ErrPermission) {
		return nil, errors.New(`printq site join needs an administrator: open a terminal with "Run as administrator", and run the same command there`)
	} else if err != nil {
		return nil, err
	}
	s, err := locateSiteService()
	if err != nil {
		return nil, err
	}
	if err := s.Protect(filepath.Dir(s.files.Config), winservice.ServiceReads); err != nil {
		return nil, err
	}
	return s, s.Protect(s.Dir, winservice.ServiceWrites)
}

// protectData closes the directory of --data to other users.
func protectData(dir string) error {
	s, err := locateSiteService()
	if err != nil {
		return err
	}
	return s.protectChosen(dir, winservice.UserWrites)
}

// protectChosen protects a data directory that a person has named.
func (s *siteService) protectChosen(dir string, access winservice.Access) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	if entries, _ := os.ReadDir(dir); len(entries) > 0 && !site.HasUsed(dir) {
		return cli.Usage("%s contains other files, and would be closed to other users: name a new or empty folder", dir)
	}
	if parent := filepath.Dir(dir); parent != filepath.Dir(parent) { // its owner could replace the directory
		if err := cmp.Or(os.MkdirAll(parent, 0o700), s.CheckOwner(parent)); err != nil {
			return err
		}
	}
	return s.Protect(dir, access)
}

// save calls enroll, and replaces the settings if that succeeds.
func (s *siteService) save(ctx context.Context, settings []byte, o site.Options, enroll func() error) error {
	if o.Dir != s.Dir {
		if err := s.protectChosen(o.Dir, winservice.ServiceWrites); err != nil {
			return err
		}
	}
	s.wasConnected = strings.HasPrefix(s.Status(ctx), connected)
	s.oldSettings, _ = os.ReadFile(s.files.Config)
	return disk.WritePrivate(s.files.Config, ".site-", settings, func(from, to string) error {
		if err := enroll(); err != nil {
			return err
		}
		return disk.Replace(from, to)
	})
}

func (*siteService) howToStart() string {
	return "To install and start its agent, run as an administrator:\n\n  " + programName + " site join"
}

// start installs this program as the service, restarts the service, and waits until it is connected.
func (j *siteJoin) start(ctx context.Context, s *siteService) error {
	var undo func() error
	err := s.Enable() // first, so that a failure leaves the previous program in place
	if err == nil {
		undo, err = s.CopyProgram()
	}
	if err != nil {
		if j.hasCode() && s.Running() { // its key has just been replaced
			err = errors.Join(err, s.Restart())
		}
		return fmt.Errorf("install the service: %w (fix the cause, and run the same command again)", err)
	}
	began := time.Now()
	if err = s.Restart(); err == nil {
		if err = j.await(ctx, s.Status); err == nil {
			return nil
		}
	}
	showJournal(j.Stderr, s.Journal(ctx, began))
	restoreSettings := !j.hasCode() && s.oldSettings != nil // a new key may work only with the new settings
	if worse := s.wasConnected || undo != nil && !s.Running(); !worse || undo == nil && !restoreSettings {
		return fmt.Errorf("the agent does not work yet: %w. It needs no new code: see %s", err, s.StatusPath())
	}
	if failed := s.rollBack(undo, restoreSettings); failed != nil {
		return fmt.Errorf("the new agent does not work: %w. Restoring the previous agent has also failed: %w", err, failed)
	}
	return fmt.Errorf("the new agent does not work, so the previous agent is running again: %w", err)
}

// rollBack restarts the service with the previous program, unless undo is nil, and optionally with the previous settings.
func (s *siteService) rollBack(undo func() error, settings bool) (err error) {
	if undo != nil {
		err = undo()
	}
	if settings {
		err = errors.Join(err, disk.WritePrivate(s.files.Config, ".site-", s.oldSettings, disk.Replace))
	}
	return errors.Join(err, s.Restart())
}

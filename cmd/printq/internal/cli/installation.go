package cli

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"time"

	"printq/cmd/printq/internal/config"
	"printq/cmd/printq/internal/system"
	"printq/internal/connect"
)

// PackagedConfig is the configuration file that the packaged unit names. printq serve reads it only if it is named, so that
// an installed package does not change what a trial does.
const PackagedConfig = "/etc/printq/printq.toml"

// An Installation is where the package keeps this host's member, or its agent for a site.
type Installation struct {
	Config  string // the configuration file
	Data    string // the data directory, unless the file names another
	User    string
	Enabled string // the link that exists while the service is enabled
	DropIn  string // the file that extends the service's sandbox for a shared address
	Service Service
	Site    *Installation // the agent's
}

// A Service runs a server; see [system.Unit].
type Service interface {
	Managed() bool
	Check(ctx context.Context) error
	Start(ctx context.Context) error
	Status(ctx context.Context) string
	HidesDevices(ctx context.Context) bool
	Journal(ctx context.Context, since time.Time) string
}

func Packaged() *Installation {
	return &Installation{
		Config: PackagedConfig, Data: "/var/lib/printq", User: "printq", Service: system.Unit("printq.service"),
		Enabled: "/etc/systemd/system/multi-user.target.wants/printq.service",
		DropIn:  "/etc/systemd/system/printq.service.d/shared-address.conf",
		Site:    &Installation{Config: "/etc/printq/site.toml", Data: "/var/lib/printq-site", User: "printq", Service: system.Unit("printq-site.service")},
	}
}

// RunningMember returns the data directory if its member runs and this user can open the administrator's socket, or else "".
func (i *Installation) RunningMember() string {
	if i == nil {
		return ""
	}
	dir := i.DataDir()
	c, err := net.DialTimeout("unix", filepath.Join(dir, connect.Socket), time.Second)
	if err != nil {
		return ""
	}
	_ = c.Close()
	return dir
}

// DataDir returns the service's data directory, as far as this user can read the configuration file.
func (i *Installation) DataDir() string { return cmp.Or(i.Setting("data"), i.Data) }

// Setting returns the text of a key in the configuration file, or "" if this user cannot read it.
func (i *Installation) Setting(key string) (text string) {
	if file, err := config.Read(i.Config); err == nil {
		text, _ = file.Value(key).(string)
	}
	return text
}

// HasMember reports whether this host was set up as a member, which may be down. Users who cannot look into the data directory
// can still see that the service is enabled, or that the directory has a folder for the log.
func (i *Installation) HasMember() bool {
	if i == nil {
		return false
	}
	dir := i.DataDir()
	_, noManifest := os.Lstat(filepath.Join(dir, "MANIFEST"))
	_, notEnabled := os.Lstat(i.Enabled)
	return noManifest == nil || notEnabled == nil || errors.Is(noManifest, fs.ErrPermission) && system.HasFolders(dir)
}

// Account returns the package's user. If the package is not installed, ok is false.
func (i *Installation) Account() (_ system.Account, ok bool) {
	if i == nil {
		return system.Account{}, false
	}
	a, noUser := system.LookupAccount(i.User)
	_, noFile := os.Stat(i.Config)
	return a, noUser == nil && noFile == nil
}

package cli

import (
	"cmp"
	"context"
	"net"
	"path/filepath"
	"time"

	"printq/cmd/printq/internal/config"
	"printq/cmd/printq/internal/systemd"
	"printq/internal/connect"
)

// PackagedConfig is the configuration file that the packaged unit names. printq serve reads it only if it is named, so that
// an installed package does not change what a trial does.
const PackagedConfig = "/etc/printq/printq.toml"

// An Installation is where the package keeps this host's member.
type Installation struct {
	Config  string // the configuration file
	Data    string // the data directory, unless the file names another
	User    string
	Service Service
}

// A Service runs the member; see [systemd.Unit].
type Service interface {
	Managed() bool
	Check(ctx context.Context) error
	Start(ctx context.Context) error
	Journal(ctx context.Context, since time.Time) string
}

func Packaged() *Installation {
	return &Installation{Config: PackagedConfig, Data: "/var/lib/printq", User: "printq", Service: systemd.Unit("printq.service")}
}

// RunningMember returns the data directory if its member runs and this user can open the administrator's socket, or else "".
func (i *Installation) RunningMember() string {
	if i == nil {
		return ""
	}
	var dir string
	if file, err := config.Read(i.Config); err == nil {
		dir, _ = file.Value("data").(string)
	}
	dir = cmp.Or(dir, i.Data)
	c, err := net.DialTimeout("unix", filepath.Join(dir, connect.Socket), time.Second)
	if err != nil {
		return ""
	}
	_ = c.Close()
	return dir
}

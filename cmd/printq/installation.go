package main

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

// packagedConfig is the configuration file that the packaged unit names. printq serve reads it only if it is named, so that
// an installed package does not change what a trial does.
const packagedConfig = "/etc/printq/printq.toml"

// An installation is where the package keeps this host's member.
type installation struct {
	config  string // the configuration file
	data    string // the data directory, unless the file names another
	user    string
	service service
}

// A service runs the member; see [systemd.Unit].
type service interface {
	Managed() bool
	Check(ctx context.Context) error
	Start(ctx context.Context) error
	Journal(ctx context.Context, since time.Time) string
}

func packaged() *installation {
	return &installation{config: packagedConfig, data: "/var/lib/printq", user: "printq", service: systemd.Unit("printq.service")}
}

// runningMember returns the data directory if its member runs and this user can open the administrator's socket, or else "".
func (i *installation) runningMember() string {
	if i == nil {
		return ""
	}
	var dir string
	if file, err := config.Read(i.config); err == nil {
		dir, _ = file.Value("data").(string)
	}
	dir = cmp.Or(dir, i.data)
	c, err := net.DialTimeout("unix", filepath.Join(dir, connect.Socket), time.Second)
	if err != nil {
		return ""
	}
	_ = c.Close()
	return dir
}

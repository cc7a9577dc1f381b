package host

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/config"
)

func TestSettingsOfCommands(t *testing.T) {
	a := &cli.App{Getenv: func(string) string { return "" }}
	for _, c := range []*cobra.Command{ServeCmd(a), HeadCmd(a), SiteRunCmd(a)} {
		for _, f := range config.Settings(c.Flags()) {
			if strings.Contains(f.Usage, "repeatable") != (config.TypeOf(f) == config.Array) {
				t.Errorf("--%s is of type %s, and its help says: %s", f.Name, config.TypeOf(f), f.Usage)
			}
			switch name := config.Variable(f); name {
			case config.SecretEnv, "PRINTQ_SERVER", "PRINTQ_TOKEN", "PRINTQ_PRINTER":
				t.Errorf("%s has another meaning than --%s", name, f.Name)
			}
		}
	}
}

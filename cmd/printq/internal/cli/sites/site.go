// Package sites has the commands that administer sites at the cluster. Those that run at a site are in package host.
package sites

import (
	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
)

// Cmd returns printq site.
func Cmd(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use: "site", Short: "Connect printers at other sites, such as shops behind a router",
		Long: `Connect printers at other sites. An agent on a small computer at the site connects to the cluster, so the site's router has
to let nothing in. Nothing prints at a site while its line is down: jobs wait, or expire.`,
		Example: `  printq site add shop-17
  sudo printq site join CODE
  printq printer add till 192.168.1.50 --site shop-17`,
	}
	return c
}

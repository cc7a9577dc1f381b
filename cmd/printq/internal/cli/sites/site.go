// Package sites has the commands that administer sites at the cluster. Those that run at a site are in package host.
package sites

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/queue"
)

// Cmd returns printq site.
func Cmd(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use: "site", Short: "Connect printers at remote sites, such as shops behind a router",
		Long: `Connect printers at remote sites. An agent runs on a small computer at each site and connects out to
the cluster, so the site needs no inbound firewall rules.

A site cannot print while its connection is down. Its jobs wait until the connection returns or they
expire.`,
		Example: `  printq site add shop-17
  sudo printq site join CODE     # at the site, on Linux
  .\printq.exe site join CODE    # or on Windows, as an administrator
  printq printer add till 192.168.1.50 --site shop-17`,
	}
	c.AddCommand(newAddCmd(a), newListCmd(a), newShowCmd(a), newRenewCmd(a), newRemoveCmd(a))
	return c
}

const sitesPath = "/v1/sites"

func sitePath(name string) string { return sitesPath + "/" + url.PathEscape(name) }

// List reads all sites.
func List(ctx context.Context, c *client.Client) ([]api.Site, error) {
	var list api.Sites
	err := c.Call(ctx, &client.Request{Method: http.MethodGet, Path: sitesPath}, nil, &list)
	return list.Sites, err
}

// Get reads a site.
func Get(ctx context.Context, c *client.Client, name string) (*api.Site, error) {
	if err := queue.CheckSiteName(name); err != nil { // a path would not keep an empty name or a dot
		return nil, cli.Usage("%v", err)
	}
	s := new(api.Site)
	return s, c.Call(ctx, &client.Request{Method: http.MethodGet, Path: sitePath(name)}, nil, s)
}

// localTime is empty for the zero time.
func localTime(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Local().Format("2006-01-02 15:04")
}

package sites

import (
	"context"
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

// maxWaiting is how many printers the warning of a removal names.
const maxWaiting = 20

func newRemoveCmd(a *cli.App) *cobra.Command {
	var cause api.Cause
	c := &cobra.Command{
		Use: "remove NAME", Short: "Remove a site, and disconnect its agent",
		Long: `Remove a site. Its agent is disconnected immediately, and its join code stops working.

Printers with a device at the site are kept, and the command lists them. Their jobs wait until you
give those printers another device, or until a site with the same name joins.`,
		Example: "  printq site remove shop-17", Args: cobra.ExactArgs(1),
		RunE: a.WithName(func(ctx context.Context, cl *client.Client, name string) error {
			s, err := Get(ctx, cl, name)
			if err != nil {
				return err
			}
			if err := cl.Call(ctx, &client.Request{Method: http.MethodDelete, Path: sitePath(name)}, cause, nil); err != nil {
				return err
			}
			if len(s.Printers) > 0 {
				a.Warn("site "+name, []api.Warning{{Message: fmt.Sprintf(
					"it is removed, so the devices of %s there now wait: change them with printq printer edit, or remove them with printq printer rm",
					cli.FirstNames(s.Printers, maxWaiting))}})
			}
			return nil
		}),
	}
	a.CauseFlags(c, &cause)
	return c
}

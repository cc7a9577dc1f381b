package printers

import (
	"context"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/fleet"
	"printq/http/api"
	"printq/http/client"
)

func newPrintersExportCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "export", Short: "Write the settings of all printers as CSV",
		Long: `Write the settings of all printers as CSV, which printq printers apply reads. An empty cell means the default.
A cell that a spreadsheet would take for a formula, a number or a date begins with an apostrophe, which apply removes.`,
		Example: "  printq printers export > printers.csv", Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			if a.Flags.Output == "json" || a.Flags.Output == "ndjson" {
				return cli.Usage("an export is CSV: for JSON, use printq printers -o %s", a.Flags.Output)
			}
			var list api.Printers
			if err := c.Get(ctx, "/v1/printers", nil, &list); err != nil {
				return err
			}
			return fleet.Export(a.JSONOut(), list.Printers)
		}),
	}
}

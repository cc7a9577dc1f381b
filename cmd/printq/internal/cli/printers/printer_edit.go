package printers

import (
	"context"
	"net/http"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/fleet"
	"printq/http/api"
	"printq/http/client"
)

func newPrinterEditCmd(a *cli.App) *cobra.Command {
	var cause api.Cause
	var etag string
	c := &cobra.Command{
		Use: "edit NAME", Short: "Change some settings of a printer, and keep the others",
		Long: `Change some settings of a printer, and keep the others. An empty value resets a setting to its default.

--default and --offer change only the options that they name, and NAME= removes one. --device and --network replace the whole
list. All four can be repeated.`,
		Example: `  printq printer edit office --ttl 2h --location "2nd floor"
  printq printer edit office --default sides=two-sided-long-edge --default media=
  printq printer edit office --keep 7d --if-match 5c1e0f7a9b3d2e4f6a8c0b1d`,
		Args: cobra.ExactArgs(1),
	}
	c.RunE = onPrinter(a, func(ctx context.Context, cl *client.Client, name string) error {
		patch, err := patchOf(c)
		if err != nil {
			return err
		}
		r := &client.Request{Method: http.MethodPatch, Path: client.PrinterPath(name), Repeatable: true}
		if c.Flags().Changed("if-match") {
			// Not repeatable: if the first request was carried out, a second one would be refused as a conflict.
			r.Header, r.Repeatable = http.Header{"If-Match": {`"` + strings.Trim(etag, `"`) + `"`}}, false
		}
		return changePrinter(ctx, a, cl, r, withCause(patch, cause))
	})
	for _, column := range fleet.Columns {
		if column.Flag != "" {
			c.Flags().StringArray(column.Flag, nil, "set "+column.Help)
		}
	}
	c.Flags().StringVar(&etag, "if-match", "", "change nothing unless the printer still has this `ETAG`, which printq printer show displays")
	a.CauseFlags(c, &cause)
	return c
}

// patchOf returns the patch that the flags of printq printer edit ask for.
func patchOf(c *cobra.Command) (api.PrinterPatch, error) {
	patch := api.PrinterPatch{}
	for _, column := range fleet.Columns {
		if !c.Flags().Changed(column.Flag) {
			continue
		}
		values := c.Flags().Lookup(column.Flag).Value.(pflag.SliceValue).GetSlice()
		if len(values) > 1 && (column.Kind == fleet.Text || column.Kind == fleet.Keyword) {
			return nil, cli.Usage("--%s is given %d times: give it once", column.Flag, len(values))
		}
		if err := column.Put(patch, strings.Join(values, "\n")); err != nil {
			return nil, cli.Usage("--%s: %v", column.Flag, err)
		}
	}
	if len(patch) == 0 {
		return nil, cli.Usage("nothing to change: see printq printer edit --help")
	}
	fleet.Exclude(patch)
	return patch, nil
}

func withCause(patch api.PrinterPatch, cause api.Cause) api.PrinterPatch {
	patch["for"], patch["why"] = cause.For, cause.Why
	return patch
}

package printers

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/fleet"
	"printq/http/api"
	"printq/http/client"
	"printq/printer/printersetting"
)

// deviceURIs is a paragraph of help texts.
const deviceURIs = `Device URIs:

  socket://HOST:9100      raw TCP (JetDirect)
  ipp://HOST/ipp/print    IPP; you can also write http://HOST:631/ipp/print
  ipps://HOST/ipp/print   IPP over TLS
  lpd://HOST/QUEUE        LPD
  file:PATH               a local port, as printq site ports lists it
  head://HOST:8634        a print agent (see printq head)
  tray:/DIR               a virtual printer that writes to a directory`

func newPrinterSetCmd(a *cli.App) *cobra.Command {
	var body api.PrinterSettings
	c := &cobra.Command{
		Use: "set NAME --device URI...", Short: "Create an alias or a printer without a device, or replace a printer's settings",
		Long: `Create a printer, or replace all of its settings. To change only some settings, use printq printer
edit.

Settings that you omit are reset to their defaults, and the command lists them. The description,
location and networks are kept. An --in-doubt policy of wait or hold is also kept, and so is secure
release. To turn secure release off, use --hold-for-release 0.

You can repeat --device, --default and --offer. You can omit --device if you use --alias-of or
--hold-for-release.

With --in-doubt wait or hold, an operator must confirm whether a page in doubt printed. With wait,
other jobs wait for the operator, so that the pages of different jobs do not mix. With hold, other
jobs keep printing.

With --durability zones, each job is stored on a majority of the members, and on at least one member
in each zone (see printq serve --zone). If that takes more than 5 seconds, a majority is enough.

` + deviceURIs,
		Example: `  printq printer set letterhead --alias-of office --default media-source=tray-2
  printq printer set follow-me --hold-for-release 8h`,
		Args: cobra.ExactArgs(1),
	}
	c.RunE = a.WithName(func(ctx context.Context, cl *client.Client, name string) error {
		patch, err := flagPatch(c, false)
		if err != nil {
			return err
		}
		if err := putAtSite(c, patch); err != nil {
			return err
		}
		for _, s := range printersetting.Stored {
			s.Put(&body, patch[s.Name])
		}
		if len(body.Devices) == 0 && body.AliasOf == "" && body.HoldForRelease == "" {
			return cli.Usage("--device is missing: say where the printer is, such as --device socket://10.0.0.7")
		}
		if _, named := patch["hold_for_release"]; named && body.HoldForRelease == "" {
			body.HoldForRelease = "0" // an empty value would keep the setting
		}
		return setPrinter(ctx, a, cl, name, body, patch)
	})
	for _, s := range printersetting.Stored {
		c.Flags().StringArray(s.Flag, nil, "set "+s.Usage())
	}
	c.Flags().String("site", "", "`NAME` of the remote site where each --device is")
	a.CauseFlags(c, &body.Cause)
	return c
}

// setPrinter replaces the settings of a printer, and warns of those that were lost because no flag has named them.
func setPrinter(ctx context.Context, a *cli.App, c *client.Client, name string, body api.PrinterSettings, named api.PrinterPatch) error {
	var old, now api.Printer
	unread := c.Get(ctx, client.PrinterPath(name), nil, &old)
	if errors.Is(unread, client.ErrNoServer) {
		return unread
	}
	if err := c.Call(ctx, &client.Request{Method: http.MethodPut, Path: client.PrinterPath(name), Repeatable: true}, body, &now); err != nil {
		return withValidName(err, name)
	}
	a.Warn("printer "+now.Name, now.Warnings)
	warnLeftSite(a, &old, now.Devices)
	reset := slices.DeleteFunc((&fleet.Step{Old: &old, New: &now}).Diff(), func(d fleet.Difference) bool {
		return !slices.ContainsFunc(printersetting.Stored, func(s *printersetting.Setting) bool {
			_, given := named[s.Name]
			return s.Column == d.Column && !given
		})
	})
	switch {
	case old.Name == now.Name && len(reset) > 0:
		fmt.Fprintf(a.Stderr, "printq: warning: printer %s: these settings were left out, so they were reset; printq printer edit changes only what it names\n", now.Name)
		writeDiff(a.Stderr, reset, false)
	case unread != nil && !isProblem(unread, api.ProblemNoPrinter):
		fmt.Fprintf(a.Stderr, "printq: warning: printer %s: its former settings could not be read; those that were left out were reset\n", now.Name)
	}
	warnAliases(ctx, a, c, changeOf(&fleet.Step{Old: &old, New: &now}))
	return printPrinters(a, now)
}

// withValidName adds a proposal to the refusal of a printer's name.
func withValidName(err error, name string) error {
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Code == "printer-name" && fleet.ValidName(name) != "" {
		return fmt.Errorf("%w: use a name such as %s", err, fleet.ValidName(name))
	}
	return err
}

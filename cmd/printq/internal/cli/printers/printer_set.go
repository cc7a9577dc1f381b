package printers

import (
	"context"
	"net/http"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/printersetting"
)

func newPrinterSetCmd(a *cli.App) *cobra.Command {
	var body api.PrinterSettings
	c := &cobra.Command{
		Use: "set NAME --device URI...", Short: "Create a printer or replace its settings",
		Long: `Create a printer or replace its settings. A setting that is left out goes back to its default.
--device, --default and --offer can be repeated. With --alias-of or --hold-for-release, a printer needs no --device.

With --in-doubt wait or hold, a person is asked about a page in doubt. With wait, other jobs wait for the answer, so that no
two jobs mix; with hold they go on. A printer that has one of the two keeps it when the flag is left out.
With --durability zones, a job is stored by a majority and by one member in each --zone.

Devices: tray:/DIR (a directory that stands for a printer), socket://HOST:9100, ipp://HOST/ipp/print, ipps://HOST/ipp/print,
http://HOST:631/ipp/print, lpd://HOST/QUEUE, file:/dev/usb/lp0 and head://HOST:8634 (see printq head).`,
		Example: `  printq printer set office --device ipp://10.0.0.9/ipp/print
  printq printer set labels --device socket://10.0.0.7 --device socket://10.0.0.8 --in-doubt reprint
  printq printer set floor2 --device socket://10.0.0.9 --offer sides=one-sided,two-sided-long-edge
  printq printer set letterhead --alias-of office --default media-source=tray-2
  printq printer set follow-me --hold-for-release 8h
  printq printer set accounts --device socket://10.0.0.6 --default media=Letter --default charset=cp850 --keep 7d`,
		Args: cobra.ExactArgs(1),
	}
	c.RunE = a.WithName(func(ctx context.Context, cl *client.Client, name string) error {
		patch, err := flagPatch(c, false)
		if err != nil {
			return err
		}
		for _, s := range printersetting.Stored {
			s.Put(&body, patch[s.Name])
		}
		if len(body.Devices) == 0 && body.AliasOf == "" && body.HoldForRelease == "" {
			return cli.Usage("--device is missing: say where the printer is, such as --device socket://10.0.0.7")
		}
		r := &client.Request{Method: http.MethodPut, Path: client.PrinterPath(name), Repeatable: true}
		return changePrinter(ctx, a, cl, r, body)
	})
	for _, s := range printersetting.Stored {
		c.Flags().StringArray(s.Flag, nil, "set "+s.Usage())
	}
	a.CauseFlags(c, &body.Cause)
	return c
}

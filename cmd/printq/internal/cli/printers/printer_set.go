package printers

import (
	"context"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func newPrinterSetCmd(a *cli.App) *cobra.Command {
	var body api.PrinterSettings
	var offers, defaults []string
	c := &cobra.Command{
		Use: "set NAME --device URI...", Short: "Create a printer or replace its settings",
		Long: `Create a printer or replace its settings. A setting that is left out goes back to its default.

With --in-doubt wait or hold, a person is asked about a page in doubt. With wait, other jobs wait for the answer, so that no
two jobs mix; with hold they go on. A printer that has one of the two keeps it when the flag is left out.

Devices: tray:/DIR (a directory that stands for a printer), socket://HOST:9100, ipp://HOST/ipp/print, ipps://HOST/ipp/print,
http://HOST:631/ipp/print, lpd://HOST/QUEUE, file:/dev/usb/lp0 and head://HOST:8634 (see printq head).`,
		Example: `  printq printer set office --device ipp://10.0.0.9/ipp/print
  printq printer set labels --device socket://10.0.0.7 --device socket://10.0.0.8 --in-doubt reprint
  printq printer set floor2 --device socket://10.0.0.9 --offer sides=one-sided,two-sided-long-edge
  printq printer set letterhead --alias-of office --default media-source=tray-2
  printq printer set follow-me --hold-for-release 8h
  printq printer set accounts --device socket://10.0.0.6 --default media=Letter --default charset=cp850 --keep 7d`,
		Args: cobra.ExactArgs(1),
		RunE: onPrinter(a, func(ctx context.Context, c *client.Client, name string) (err error) {
			if body.Offers, err = parseOffers(offers); err != nil {
				return err
			}
			if body.Defaults, err = cli.ParseOptions(defaults); err != nil {
				return err
			}
			if len(body.Devices) == 0 && body.AliasOf == "" && body.HoldForRelease == "" {
				return cli.Usage("--device is missing: say where the printer is, such as --device socket://10.0.0.7")
			}
			r := &client.Request{Method: http.MethodPut, Path: client.PrinterPath(name), Repeatable: true}
			return changePrinter(ctx, a, c, r, body)
		}),
	}
	p := c.Flags()
	p.StringArrayVar(&body.Devices, "device", nil, "print on the device at `URI`; repeat it for a pool of devices")
	p.StringVar(&body.AliasOf, "alias-of", "", "instead of --device: share the devices of `PRINTER`, with other defaults and rights")
	p.StringVar(&body.Pool, "pool", "", "choose among several devices by `RULE`: balanced, ordered or standby (default balanced)")
	p.StringVar(&body.InDoubt, "in-doubt", "", "what to do if nobody knows whether a page came out: `ACTION` is wait, hold, reprint or skip (default wait for a new printer)")
	p.StringVar(&body.TTL, "ttl", "", "abort jobs that have not started after `TIME`, such as 2h (default never)")
	p.StringVar(&body.HoldForRelease, "hold-for-release", "", "hold jobs until their owners release them at a printer, and cancel them after `TIME`, such as 8h; --device is then optional")
	p.StringVar(&body.Keep, "keep", "", "keep documents for reprints for `TIME` after the job, such as 7d; none keeps nothing, 0 means the default (default 1h)")
	p.StringVar(&body.Retention, "retention", "", "keep finished jobs in lists for `TIME`; their documents go with them (default 24h, or --keep if longer)")
	p.StringVar(&body.Durability, "durability", "", "accept a job when `MEMBERS` have it: majority, zones (also one in each --zone) or all (default majority)")
	p.StringArrayVar(&offers, "offer", nil, "option that the device has but does not report: `NAME=VALUE,...`, its default first; repeatable")
	p.StringArrayVar(&defaults, "default", nil, "print option for jobs that do not set it: `NAME=VALUE`, as in printq submit --help; repeatable")
	a.CauseFlags(c, &body.Cause)
	return c
}

// parseOffers parses the values of --offer.
func parseOffers(list []string) (map[string]string, error) {
	offers := make(map[string]string, len(list))
	for _, o := range list {
		name, values, ok := strings.Cut(o, "=")
		if _, twice := offers[name]; !ok || twice {
			return nil, cli.Usage("--offer must be NAME=VALUE,..., with each name once, got %q", o)
		}
		offers[name] = values
	}
	return offers, nil
}

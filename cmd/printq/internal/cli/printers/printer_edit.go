package printers

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/fleet"
	"printq/http/api"
	"printq/http/client"
	"printq/printer/printersetting"
	"printq/queue"
)

// editFlags are the flags of printer edit that are not settings.
type editFlags struct {
	cause     api.Cause
	etag      string
	addresses []string
	leaveSite bool
}

func newPrinterEditCmd(a *cli.App) *cobra.Command {
	var f editFlags
	c := &cobra.Command{
		Use: "edit NAME", Short: "Change a printer's settings",
		Long: `Change a printer's settings. Settings that you omit keep their values. An empty value resets a
setting to its default.

Use --address when a printer's address changes. The printer keeps its language, label size, site and
all other options. Give HOST[:PORT][/PATH], or the path of a USB or serial port. If you omit the
port or path, it does not change. In a pool, give OLD=NEW for each device that has moved.

--paper, --dpi and --kind change the label size, the resolution and the kind of printer, and keep
the other options of the device URI. In a pool, they change every device, except for those that
report these settings themselves, such as IPP printers. Another kind resets the options of the old
language, such as status queries. printq printer add --help describes the kinds.

--default and --offer change only the options that you name. Use NAME= to remove an option. --device
and --network replace the whole list. You can repeat all four flags.

printq printer set --help explains --in-doubt wait and hold, and --durability zones.`,
		Example: `  printq printer edit office --ttl 2h --location "2nd floor"
  printq printer edit office --address 10.0.0.12
  printq printer edit labels --paper 4x6in --dpi 300
  printq printer edit office --default sides=two-sided-long-edge --default media=
  printq printer edit labels --device socket://10.0.0.7 --device socket://10.0.0.8 --in-doubt reprint`,
		Args: cobra.ExactArgs(1),
	}
	c.RunE = a.WithName(func(ctx context.Context, cl *client.Client, name string) error {
		return editPrinter(ctx, a, cl, c, name, f)
	})
	for _, s := range printersetting.Table {
		if s.Kind != printersetting.State {
			c.Flags().StringArray(s.Flag, nil, "set "+s.Usage())
		}
	}
	c.Flags().StringArrayVar(&f.addresses, "address", nil, "change only the device's `ADDRESS`, and keep its options; in a pool, write OLD=NEW")
	c.Flags().String("kind", "", "`KIND` of printer: "+fleet.KindNames())
	c.Flags().String("paper", "", "label or roll `SIZE`, such as 100x50mm, 4x6in or 58mm")
	c.Flags().String("dpi", "", "the printer's resolution in `DPI`, such as 203 or 300")
	c.Flags().StringVar(&f.etag, "if-match", "", "apply the change only if the printer still has this `ETAG`, from printq printer show -o json")
	c.Flags().String("site", "", "`NAME` of the remote site where each --device is")
	c.Flags().BoolVar(&f.leaveSite, "leave-site", false, "let --device move a printer from its site to the members' own network")
	a.CauseFlags(c, &f.cause)
	return c
}

// editPatch returns the settings that the flags name, except for those that change a part of a device.
func editPatch(c *cobra.Command) (api.PrinterPatch, error) {
	given := c.Flags().Changed
	for _, other := range []string{"device", "alias-of", "site", "leave-site"} {
		if given("address") && given(other) {
			return nil, cli.Usage("--address keeps the device's options and its site, so it cannot be combined with --%s", other)
		}
	}
	patch, err := flagPatch(c, true)
	if err != nil {
		return nil, err
	}
	if err := putAtSite(c, patch); err != nil {
		return nil, err
	}
	if len(patch) == 0 && !given("address") && !slices.ContainsFunc(fleet.DeviceSettings, given) {
		return nil, cli.Usage("nothing to change: see printq printer edit --help")
	}
	return patch, nil
}

func editPrinter(ctx context.Context, a *cli.App, cl *client.Client, c *cobra.Command, name string, f editFlags) error {
	patch, err := editPatch(c)
	if err != nil {
		return err
	}
	var old api.Printer
	conditional := c.Flags().Changed("if-match")
	devices, _ := patch["devices"].([]string)
	hasSettings := slices.ContainsFunc(fleet.DeviceSettings, c.Flags().Changed)
	switch {
	case len(f.addresses) > 0, hasSettings && len(devices) == 0:
		if err := cl.Get(ctx, client.PrinterPath(name), nil, &old); err != nil {
			return err
		}
		changed, err := changedDevices(ctx, cl, c, &old, f.addresses)
		if err != nil {
			return err
		}
		patch["devices"] = changed
		if !conditional { // the patch repeats the options that were read, and must not undo a concurrent change
			conditional, f.etag = true, old.ETag
		}
	case len(devices) > 0:
		if err := cl.Get(ctx, client.PrinterPath(name), nil, &old); errors.Is(err, client.ErrNoServer) { // the change reports any other
			return err
		}
		if !f.leaveSite && fleet.LeavesSite(old.Devices, devices) {
			return cli.Usage("printer %s is at the site %s: add --site %[2]s, or --leave-site if the device is on the members' own network", old.Name, queue.SiteOf(old.Device))
		}
		if devices, err = withDeviceFlags(c, devices); err != nil {
			return err
		}
		patch["devices"] = devices
	}
	fleet.Exclude(patch)
	r := &client.Request{Method: http.MethodPatch, Path: client.PrinterPath(name), Repeatable: true}
	if conditional {
		// Not repeatable: if the first request was carried out, a second one would be refused as a conflict.
		r.Header, r.Repeatable = http.Header{"If-Match": {`"` + strings.Trim(f.etag, `"`) + `"`}}, false
	}
	settings := slices.Collect(maps.Keys(patch))
	return changePrinter(ctx, a, cl, r, withCause(patch, f.cause), settings...)
}

// changedDevices returns a printer's devices after --address, --kind, --paper and --dpi.
func changedDevices(ctx context.Context, cl *client.Client, c *cobra.Command, p *api.Printer, addresses []string) ([]string, error) {
	moved, err := withAddresses(p, addresses)
	if err != nil {
		return nil, err
	}
	changed, err := withDeviceFlags(c, moved)
	if err != nil || len(addresses) == 0 {
		return changed, err
	}
	return changed, checkSecurePrinting(ctx, cl, p, changed)
}

// withDeviceFlags applies --kind, --paper and --dpi to devices.
func withDeviceFlags(c *cobra.Command, devices []string) (_ []string, err error) {
	for _, name := range fleet.DeviceSettings {
		if flag := c.Flag(name); flag.Changed {
			if devices, err = fleet.WithSetting(devices, name, flag.Value.String()); err != nil {
				return nil, cli.Usage("--%s: %v", name, err)
			}
		}
	}
	return devices, nil
}

func withCause(patch api.PrinterPatch, cause api.Cause) api.PrinterPatch {
	patch["for"], patch["why"] = cause.For, cause.Why
	return patch
}

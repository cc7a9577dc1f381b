package printers

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/cli/sites"
	"printq/cmd/printq/internal/fleet"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/winpath"
	"printq/printer/uri"
	"printq/queue"
)

// siteFlag returns the value of --site. It refuses an empty one, as from a variable that is not set: the members would take a shop's
// address for one of their own network.
func siteFlag(cmd *cobra.Command) (string, error) {
	if !cmd.Flags().Changed("site") {
		return "", nil
	}
	site := cmd.Flags().Lookup("site").Value.String()
	if err := queue.CheckSiteName(site); err != nil {
		return "", cli.Usage("--site: %v", err)
	}
	return site, nil
}

// putAtSite applies --site to the devices in a patch.
func putAtSite(cmd *cobra.Command, patch api.PrinterPatch) error {
	site, err := siteFlag(cmd)
	if site == "" || err != nil {
		return err
	}
	uris, _ := patch["devices"].([]string)
	if len(uris) == 0 {
		return cli.Usage("--site says where the devices are: name them with --device")
	}
	for i := range uris {
		if uris[i], err = fleet.AtSite(uris[i], site); err != nil {
			return cli.Usage("%v", err)
		}
	}
	return nil
}

var comName = regexp.MustCompile(`(?i)^com\d+$`)

// isHostNamedLikePort reports whether an address such as com3 is a host name, because the site's agent does not run on Windows.
func isHostNamedLikePort(ctx context.Context, c *client.Client, address, site string) bool {
	if !comName.MatchString(address) {
		return false
	}
	s, err := sites.Get(ctx, c, site)
	return err == nil && s.State == "connected" && s.System != "windows"
}

// isWindowsSite reports whether a site is connected from Windows. The name may be empty.
func isWindowsSite(ctx context.Context, c *client.Client, site string) bool {
	if site == "" {
		return false
	}
	s, err := sites.Get(ctx, c, site)
	return err == nil && s.System == "windows"
}

// isPortWithoutLanguage reports whether a URI names a Windows port, and says nothing about its printer.
func isPortWithoutLanguage(device string) bool {
	return winpath.IsPort(winpath.OfURI(device)) && !uri.Has(device, "speaks") && !uri.Has(device, "status") && !uri.Has(device, "pjl")
}

var windowsPortName = regexp.MustCompile(`^(LPT|USB)\d+:?$`)

// windowsPortAdvice is for an address that has failed as a host name. It is empty unless the address looks like a Windows port.
func windowsPortAdvice(address string) string {
	match := windowsPortName.FindStringSubmatch(strings.ToUpper(address))
	if match == nil {
		return ""
	}
	advice := address + " was treated as a host name. "
	switch match[1] {
	case "LPT":
		advice += "Parallel ports are not supported on Windows. "
	case "USB":
		advice += "printq does not use the port names of the Windows spooler. "
	}
	return advice + "For a COM or USB port, run printq site ports on the printer's computer, and add a URI from that list with --site NAME"
}

func isAtSite(p *api.Printer, site string) bool {
	return slices.ContainsFunc(p.Devices, func(uri string) bool { return queue.SiteOf(uri) == site })
}

func warnLeftSite(a *cli.App, old *api.Printer, devices []string) {
	if fleet.LeavesSite(old.Devices, devices) {
		a.Warn("printer "+old.Name, []api.Warning{{Message: fmt.Sprintf(
			"it was at the site %s, and is now on the members' own network: if that was not meant, run the command again with --site %[1]s", queue.SiteOf(old.Device))}})
	}
}

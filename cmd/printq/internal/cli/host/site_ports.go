package host

import (
	"cmp"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/internal/device/winport"
)

var portColumns = []cli.Column[winport.Port]{
	{Name: "URI", Value: func(p *winport.Port) any { return p.URI }},
	{Name: "DESCRIPTION", Value: func(p *winport.Port) any { return p.Description }},
}

// SitePortsCmd returns printq site ports.
func SitePortsCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "ports", Short: "List this computer's USB printers and serial ports",
		Long: `List this computer's USB printers and serial ports, with their URIs for printq printer add. Run the
command on the site's computer. It opens no port, and needs no connection to the cluster.

USB on Windows is experimental.`,
		Example: `  printq site ports
  printq printer add till file:/COM3 --site shop-17 --kind receipt`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) (err error) {
			var ports []winport.Port
			advice := "On Linux, the kernel module usblp must be loaded."
			if runtime.GOOS == "windows" {
				ports, err = winport.List()
				advice = "Some manufacturers' drivers hide the printer: in Device Manager, it must use USB Printing Support or a virtual COM port."
			} else {
				ports = linuxPorts(os.DirFS("/"))
			}
			if err != nil {
				err = fmt.Errorf("list the ports: %w", err)
			} else if !slices.ContainsFunc(ports, func(p winport.Port) bool { return strings.Contains(p.URI, "/usb/") }) {
				fmt.Fprintf(a.Stderr, "No USB printer was found. If there is one, check that it is plugged in and turned on.\n%s\n", advice)
			}
			return cmp.Or(cli.PrintList(a, ports, portColumns), err)
		},
	}
}

func linuxPorts(root fs.FS) (ports []winport.Port) {
	for _, kind := range []struct{ pattern, description string }{
		{"dev/usb/lp*", "USB printer"}, {"dev/serial/by-id/*", "USB serial port"}, {"dev/ttyS*", "serial port"}, {"dev/lp[0-9]", "parallel port"},
	} {
		names, _ := fs.Glob(root, kind.pattern) // the patterns are valid
		for _, name := range names {
			if chip, _ := fs.ReadFile(root, "sys/class/tty/"+path.Base(name)+"/type"); string(chip) != "0\n" { // 0: no hardware
				ports = append(ports, winport.Port{URI: "file:/" + (&url.URL{Path: name}).EscapedPath(), Description: kind.description})
			}
		}
	}
	return ports
}

package host

import (
	"cmp"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/printer/stream/winport"
	"printq/printer/uri"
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

On Linux, a USB printer is listed by its serial number, or else by its USB port. Unlike /dev/usb/lp0,
those names stay the same after a restart. They need the udev rule from the printq package.

The service ipp-usb, which Debian installs with CUPS, takes over printers that support IPP over USB,
such as the Brother QL-810W. Such a printer is not listed. Remove ipp-usb, or put the printer on its
blacklist, and then plug the printer in again.

USB on Windows is experimental.`,
		Example: `  printq site ports
  printq printer add till file:/COM3 --site shop-17 --kind receipt`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) (err error) {
			var ports []winport.Port
			if runtime.GOOS == "windows" {
				ports, err = winport.List()
			} else {
				ports = linuxPorts("/")
			}
			if err != nil {
				err = fmt.Errorf("list the ports: %w", err)
			} else {
				fmt.Fprint(a.Stderr, missingUSBAdvice(ports, runtime.GOOS))
			}
			return cmp.Or(cli.PrintList(a, ports, portColumns), err)
		},
	}
}

// missingUSBAdvice says what can hide a USB printer on an operating system. It returns "" if the ports include a USB printer.
func missingUSBAdvice(ports []winport.Port, system string) string {
	const missing = "No USB printer was found. If there is one, check that it is plugged in and turned on.\n"
	switch {
	case slices.ContainsFunc(ports, func(p winport.Port) bool { return strings.Contains(p.URI, "/usb/") }):
		return ""
	case system == "windows":
		return missing + "Some manufacturers' drivers hide the printer: in Device Manager, it must use USB Printing Support or a virtual COM port.\n"
	}
	return missing + "On Linux, the kernel module usblp must be loaded.\n" +
		"The service ipp-usb hides some printers: remove ipp-usb or put the printer on its blacklist, and plug the printer in again.\n"
}

// linuxPorts returns the ports below a root directory, which ends with a slash.
func linuxPorts(root string) (ports []winport.Port) {
	for _, kind := range []struct{ pattern, description string }{
		{"dev/usb/lp*", "USB printer"}, {"dev/serial/by-id/*", "USB serial port"}, {"dev/ttyS*", "serial port"}, {"dev/lp[0-9]", "parallel port"},
	} {
		names, _ := filepath.Glob(root + kind.pattern) // the patterns are valid
		for _, name := range names {
			if chip, _ := os.ReadFile(root + "sys/class/tty/" + filepath.Base(name) + "/type"); string(chip) != "0\n" { // 0: no hardware
				name = strings.TrimPrefix(uri.LastingUSB(name), root)
				ports = append(ports, winport.Port{URI: "file:/" + (&url.URL{Path: name}).EscapedPath(), Description: kind.description})
			}
		}
	}
	return ports
}

// addCommands returns the commands that add the USB printers among the ports, or "" if there are none.
func addCommands(ports []winport.Port, site string) (text string) {
	for _, p := range ports {
		if strings.HasPrefix(p.URI, "file:/dev/usb/") {
			text = cmp.Or(text, "\nFor the USB printers on this computer:\n\n")
			text += fmt.Sprintf("  printq printer add NAME %s --site %s --kind KIND\n", cli.ShellWord(p.URI), site)
		}
	}
	return text
}

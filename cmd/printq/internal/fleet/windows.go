package fleet

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"printq/internal/texts"
	"printq/printer/language"
	"printq/printer/quirk"
	"printq/printer/uri"
	"printq/printer/uri/field"
)

// This file reads what Get-Printer | Export-Csv writes on a Windows print server. It is CSV with the column PortName.

// WindowsExport is a PowerShell command that writes such a file with the URI of each TCP/IP port in place of its name.
const WindowsExport = `$u = @{}; Get-PrinterPort | Where-Object PrinterHostAddress | ForEach-Object { $u[$_.Name] = ` +
	`if ("$($_.Protocol)" -in 'LPR', '2') { "lpd://$($_.PrinterHostAddress)/$([uri]::EscapeDataString("$($_.LprQueueName)"))" } ` +
	`else { "socket://$($_.PrinterHostAddress):$($_.PortNumber)" } }; ` +
	`Get-Printer | Select-Object Name, ShareName, DriverName, Location, Comment, ` +
	`@{n = 'PortName'; e = { ($_.PortName -split ',' | ForEach-Object { if ($u[$_]) { $u[$_] } else { $_ } }) -join ',' }} | ` +
	`Export-Csv printers.csv -NoTypeInformation -Encoding UTF8`

// windowsColumns corrects the columns of a file from Windows, and reports whether it is one.
func windowsColumns(header, columns []string) bool {
	if !slices.Contains(columns, portColumn) || slices.Contains(columns, deviceColumn) {
		return false
	}
	hasComment := slices.ContainsFunc(header, func(h string) bool { return headerKey(h) == "comment" })
	for i, h := range header {
		switch key := headerKey(h); {
		case key == driverColumn, key == shareColumn:
			columns[i] = key
		case key == "description" && hasComment: // every CIM object has one, and that of a printer is empty
			columns[i] = ""
		}
	}
	return true
}

// virtualPort matches the ports of printers that make files or faxes.
var virtualPort = texts.LazyRegexp(`(?i)^(PORTPROMPT:|nul:?|SHRFAX:|FILE:|XPSPort:|Microsoft\.Office\.OneNote.*)$`)

// maxDescription is how many bytes the server takes as info or location.
const maxDescription = 127

// finishWindows turns the rows from the one at index first on into printers.
func (l *List) finishWindows(first int) {
	const lost = "Windows PowerShell writes ? for each letter outside of ASCII: export the file again with -Encoding UTF8"
	rows := l.Rows[first:]
	l.Rows = l.Rows[:first]
	for _, r := range rows {
		switch {
		case r.refused:
		case virtualPort().MatchString(r.Cells[portColumn]):
			l.warn(r.Place, "it is left out, because it prints to a file, a fax or a program")
			continue
		case strings.Contains(r.Name, "?"):
			l.refuse(r, lost)
		default:
			l.fixName(r, r.Cells[shareColumn])
		}
		for _, column := range []string{infoColumn, "location"} {
			if text := r.Cells[column]; len(text) > maxDescription {
				r.Cells[column] = strings.TrimSpace(texts.Clip(text, maxDescription))
				l.warn(r.Place, "its %s is cut to %d bytes", column, maxDescription)
			}
			if !r.refused && strings.Contains(r.Cells[column], "?") {
				l.warn(r.Place, "if letters are missing in its texts: "+lost)
			}
		}
		l.Rows = append(l.Rows, r)
	}
}

// addressPort matches the names that Windows and installers give to TCP/IP ports: IP_10.0.0.7, 10.0.0.7 and 10.0.0.7_1.
var addressPort = texts.LazyRegexp(`(?i)^(?:IP_)?([\d.]+)(?:_\w+)?$`)

// placesOfPorts returns the URIs or addresses of the ports of a printer. A pool has several.
func placesOfPorts(cell string) (places []string, err error) {
	for port := range strings.SplitSeq(cell, ",") {
		port = strings.TrimSpace(port)
		ip, notIP := netip.ParseAddr(addressPort().ReplaceAllString(port, "$1"))
		switch {
		case strings.Contains(port, "://"):
			places = append(places, port)
		case notIP == nil && ip.Is4():
			places = append(places, ip.String())
		case localPort().MatchString(port):
			return nil, fmt.Errorf("its port %.64q is attached to a computer: make that computer a site with printq site add, and add the printer with printq printer add --site", port)
		case strings.HasPrefix(port, "WSD"):
			return nil, fmt.Errorf("its port %.64q is a WSD port, which has no fixed address: write the printer's address into PortName", port)
		default:
			return nil, fmt.Errorf("the name of its port, %.64q, does not tell the address: export the file with the PowerShell command in "+
				"printq printers apply --help, or write the address into PortName", port)
		}
	}
	return places, nil
}

// localPort matches USB, parallel and serial ports, and the shares of other computers.
var localPort = texts.LazyRegexp(`(?i)^((USB|DOT4_|LPT|COM)\d+:?$|\\\\)`)

// withDriver adds what the name of a label or receipt printer's driver tells to a device that was not detected.
func (l *List) withDriver(r *Row, device string) string {
	driver := r.Cells[driverColumn]
	switch speaks, scheme := quirk.RollLanguage(driver), uri.Scheme(device); {
	case driver == "", device != uri.Base(device), scheme != "socket" && scheme != "lpd":
	case qlDriver().MatchString(driver) && scheme == "socket":
		return uri.With(device, "status", "ql")
	case qlDriver().MatchString(driver):
		l.warn(r.Place, qlNeedsStatus)
	case kindOf(driver) != nil:
		return l.withModel(r, l.withKind(r, device, driver), speaks)
	case speaks != "":
		return l.withModel(r, uri.WithAll(device, rollOptions(driver, speaks, scheme == "socket")...), speaks)
	case language.KindNamed(r.Cells[kindColumn]) == nil:
		l.warn(r.Place, "its driver is not imported: %s", nameTheLanguage())
	}
	return device
}

// withModel adds the options that follow from the name of a row's driver, if it has one, to a label or receipt printer.
func (l *List) withModel(r *Row, device, speaks string) string {
	if r.Cells[driverColumn] == "" || !language.Named(speaks).Roll() || speaks == "ql" {
		return device
	}
	reportsDPI := uri.Get(device, "status") == "zpl" || field.LeavesLanguageOpen(device)
	if device = l.withQuirks(r, device, r.Cells[driverColumn], speaks); !uri.Has(device, "dpi") && r.Cells[dpiColumn] == "" && !reportsDPI {
		l.warn(r.Place, "its driver names no resolution: unless the printer has %d dpi, set it with printq printer edit NAME --dpi", language.Named(speaks).DPI)
	}
	return device
}

package fleet

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// importQueue returns the row of a queue with these lines and this PPD file, and all that is said about it.
func importQueue(t *testing.T, lines, ppd string) (*Row, string) {
	t.Helper()
	dir, l := t.TempDir(), new(List)
	if err := os.Mkdir(filepath.Join(dir, "ppd"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "ppd", "q.ppd"), []byte(ppd), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := l.Read(filepath.Join(dir, "printers.conf"), strings.NewReader("<Printer q>\n"+lines+"\n</Printer>\n")); err != nil {
		t.Fatal(err)
	}
	said := ""
	for _, r := range append(l.Problems, l.Warnings...) {
		said += r.Text + "\n"
	}
	return l.Rows[0], said
}

// offer returns options of a PPD file, from their names and defaults.
func offer(pairs ...string) (ppd string) {
	for i := 0; i < len(pairs); i += 2 {
		choice, _, _ := strings.Cut(pairs[i+1], "/")
		ppd += fmt.Sprintf("*OpenUI *%s/Label: PickOne\n*Default%[1]s: %s\n*%[1]s %[3]s: \"\"\n*CloseUI: *%[1]s\n", pairs[i], choice, pairs[i+1])
	}
	return ppd
}

func TestDriverLanguages(t *testing.T) {
	for model, want := range map[string]string{
		"Zebra EPL2 Label Printer": "epl", "ZDesigner GK420d (EPL)": "epl&dpi=203", "Zebra ZPLII": "zpl", "Epson CW-C6000 ZPL": "zpl", "TSC TSPL2": "tspl",
		"EPSON TM-T88V": "escpos&dpi=180", "Zebra ZT410-300dpi ZPL": "zpl&dpi=300",
		"EPSON EPL-6200 PS3": "", "Epson EPL 5900 Foomatic/eplaser": "", "EPL-N2050+ Foomatic/ljet4": "", "Zebra EPL1 Label Printer": "",
	} {
		row, said := importQueue(t, "DeviceURI socket://h\nMakeModel "+model, offer("PageSize", "A4"))
		_, got, _ := strings.Cut(row.Cells[deviceColumn], "?speaks=")
		if got != want || strings.Contains(said, "add speaks=") != (want == "") {
			t.Errorf("%s speaks %q: %s", model, got, said)
		}
	}
}

func TestStarDriver(t *testing.T) {
	for model, want := range map[string]string{
		"Star TSP100 Cutter":       "socket://h?speaks=star&status=star&dpi=203",
		"Star MCP21":               "socket://h?speaks=starprnt&status=star&dpi=203&media=58mm",
		"Star TSP700II (TSP743II)": "socket://h?speaks=star,starprnt&status=star&dpi=203",
		"Star TSP143":              "lpd://h/lp?speaks=star&dpi=203",
		"Star TSP650II ESC/POS":    "socket://h?speaks=escpos&dpi=180",
		"Star SP742":               "socket://h",
	} {
		address, _, _ := strings.Cut(want, "?")
		row, said := importQueue(t, "DeviceURI "+address+"\nMakeModel "+model, offer("PageSize", "X72MMY200MM"))
		windows := new(List).withDriver(&Row{Cells: map[string]string{driverColumn: model}}, address)
		if row.Cells[deviceColumn] != want || windows != want {
			t.Errorf("%s is %s from CUPS and %s from Windows: %s", model, row.Cells[deviceColumn], windows, said)
		}
	}
}

func TestQLDriver(t *testing.T) {
	for _, address := range []string{"lpd://h/BINARY_P1", "socket://h?snmp=false"} {
		if _, said := importQueue(t, "DeviceURI "+address+"\nMakeModel Brother QL-720NW", offer("PageSize", "62x29mm")); !strings.Contains(said, "?status=ql") {
			t.Errorf("%s: %s", address, said)
		}
	}
	for model, want := range map[string]string{"Brother QL-820NWB Foomatic/ptouch-ql": "socket://h?status=ql", "Zebra QL 420": "socket://h", "Brother PT-P700": "socket://h"} {
		row, said := importQueue(t, "DeviceURI socket://h\nMakeModel "+model, offer("PageSize", "62x29mm", "Resolution", "300dpi"))
		windows := new(List).withDriver(&Row{Cells: map[string]string{driverColumn: model}}, "socket://h")
		if row.Cells[deviceColumn] != want || windows != want {
			t.Errorf("%s is %s from CUPS and %s from Windows: %s", model, row.Cells[deviceColumn], windows, said)
		}
	}
}

func TestDriverDefaults(t *testing.T) {
	const (
		zebra = "DeviceURI socket://h\nMakeModel Zebra ZPL Label Printer"
		laser = "DeviceURI ipp://h/p\nMakeModel Laser"
	)
	for _, c := range []struct{ lines, ppd, want, warning string }{
		{
			zebra, offer("Resolution", "300dpi", "MediaType", "Saved", "Darkness", "-1/Printer Default", "zePrintRate", "4"),
			"socket://h?speaks=zpl&dpi=300 print-speed=10160", "",
		},
		{zebra, strings.ReplaceAll("*DefaultResolution:\t600x600dpi\n", "\n", "\r"), "socket://h?speaks=zpl&dpi=600", ""},
		{zebra + "\nOption printer-resolution 300dpi", offer("Resolution", "203dpi"), "socket://h?speaks=zpl&dpi=300", ""},
		{zebra, offer("Resolution", "203x406dpi"), "socket://h?speaks=zpl", "203x406dpi is not imported"},
		{zebra, offer("Darkness", "-1/Printer Default"), "socket://h?speaks=zpl", "names no resolution"},
		{zebra, "", "socket://h?speaks=zpl", "resolution are not imported"},
		{
			zebra + "\nOption Darkness 25", offer("Resolution", "203dpi", "Darkness", "-1/Printer Default", "MediaType", "Thermal"),
			"socket://h?speaks=zpl&dpi=203", ": Darkness=25, MediaType=Thermal.",
		},
		{
			laser, offer("ColorModel", "Gray", "cupsPrintQuality", "Draft", "Duplex", "DuplexTumble", "Staple", "None", "PageRegion", "A5") +
				"*OpenGroup: InstallableOptions/Accessories\n" + offer("Finisher", "Installed") + "*CloseGroup: InstallableOptions\n*DefaultFont: Courier\n",
			"ipp://h/p print-color-mode=monochrome print-quality=3 sides=two-sided-short-edge", "",
		},
		{
			laser, offer("Resolution", "1200dpi", "PageSize", "Odd", "Account", "Custom.4711", "LockedPrintPassword", "4711"),
			"ipp://h/p", ": Account, LockedPrintPassword, PageSize=Odd, Resolution=1200dpi.",
		},
	} {
		row, said := importQueue(t, c.lines, c.ppd)
		got := strings.TrimSpace(row.Cells[deviceColumn] + " " + row.Cells[defaultsColumn])
		if got != c.want || !strings.Contains(said, c.warning) || c.warning == "" && said != "" {
			t.Errorf("%q with %q:\n%s, and %q", c.lines, c.ppd, got, said)
		}
	}
}

func TestWhatIsLeftOutIsNamed(t *testing.T) {
	const socket = "DeviceURI socket://h\n"
	for lines, want := range map[string]string{
		"DeviceURI ipps://u@h/p":                  "pin=",
		"DeviceURI ipp://u@h/p?encryption=always": "pin=",
		"DeviceURI lpd://h/q":                     "reserve=any",
		"DeviceURI lpd://h/q?reserve=none":        "",
		"DeviceURI lpd://root@h/q?reserve=any":    "the user",
		"DeviceURI socket://h?encryption=always":  "encryption",
		socket + "Shared No":                      "does not share",
		socket + "OpPolicy authenticated":         "authentication",
		socket + "ErrorPolicy abort-job":          "abort-job",
		socket + "PortMonitor tbcp":               "portmonitor",

		socket + "Shared Yes\nOpPolicy default\nAuthInfoRequired none\nErrorPolicy retry-job": "",
	} {
		if _, said := importQueue(t, lines, ""); !strings.Contains(said, want) || want == "" && said != "" {
			t.Errorf("%q: %q", lines, said)
		}
	}
}

func TestRowsThatDisagreeAboutADevice(t *testing.T) {
	l := read(t, "name,device\na,socket://h?speaks=zpl&dpi=203\nb,socket://h?speaks=zpl&dpi=300\nc,ipp://h/p\nd,ipps://h/p")
	l.shareDevices(nil)
	if len(l.Problems) != 1 || !strings.Contains(l.Problems[0].Text, "dpi=203 there, but dpi=300 here") {
		t.Error(l.Problems)
	}
	if !strings.Contains(fmt.Sprint(l.Warnings), "without TLS") {
		t.Error(l.Warnings)
	}
}

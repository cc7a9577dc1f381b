package snmp

import (
	"errors"

	"github.com/gosnmp/gosnmp"

	"printq/printer/device"
	"printq/queue"
)

// Columns of the Host Resources MIB. The index of each table is hrDeviceIndex.
const (
	hrDeviceStatus              = ".1.3.6.1.2.1.25.3.2.1.5"
	hrPrinterStatus             = ".1.3.6.1.2.1.25.3.5.1.1"
	hrPrinterDetectedErrorState = ".1.3.6.1.2.1.25.3.5.1.2"
)

// deviceDown is the hrDeviceStatus of a printer that cannot print. With any other, its errors are warnings: one tray may be
// empty while another is not.
const deviceDown = 5

// errorBits are the bits of hrPrinterDetectedErrorState as printer-state-reasons, the most telling first. Bit 0 is the
// highest of the first octet.
var errorBits = []struct {
	bit    int
	reason string
	stops  bool // if the printer is down
}{
	{5, "media-jam", true},
	{4, "door-open", true},
	{1, "media-empty", true},
	{3, "toner-empty", true},
	{10, "marker-supply-missing", true},
	{8, "input-tray-missing", true},
	{9, "output-tray-missing", true},
	{12, "output-area-full", true},
	{13, "media-empty", true}, // of one tray
	{6, "offline", true},
	{2, "toner-low", false},
	{0, "media-low", false},
	{11, "output-area-almost-full", false},
}

// read returns the condition of the agent's printer. A print server with several does not say which one is meant.
func read(c *gosnmp.GoSNMP) (*queue.Condition, error) {
	printers, err := walk(c, []string{hrPrinterStatus, hrPrinterDetectedErrorState}, "", 2)
	if err != nil {
		return nil, err
	}
	if len(printers) != 1 {
		return nil, errors.New("the agent has no printer, or several")
	}
	status, err := get[int](c, hrDeviceStatus+printers[0].index)
	if err != nil {
		return nil, err
	}
	condition := &queue.Condition{Source: device.BySNMP, Reasons: reasons(printers[0].octets(1), status == deviceDown)}
	condition.Supplies, err = readSupplies(c, printers[0].index)
	return condition, err
}

func reasons(bits []byte, down bool) (list []string) {
	stopped := false
	for _, e := range errorBits {
		switch {
		case e.bit/8 >= len(bits) || bits[e.bit/8]&(0x80>>(e.bit%8)) == 0:
		case down && e.stops:
			list, stopped = append(list, e.reason), true
		default:
			list = append(list, e.reason+"-warning")
		}
	}
	if down && !stopped {
		list = append(list, "other")
	}
	return list
}

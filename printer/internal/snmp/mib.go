package snmp

import (
	"errors"
	"strings"

	"github.com/gosnmp/gosnmp"

	"printq/printer/device"
	"printq/queue"
)

// Columns of the Host Resources MIB and the Printer MIB. The index of each table begins with hrDeviceIndex.
const (
	hrDeviceStatus              = ".1.3.6.1.2.1.25.3.2.1.5"
	hrPrinterStatus             = ".1.3.6.1.2.1.25.3.5.1.1"
	hrPrinterDetectedErrorState = ".1.3.6.1.2.1.25.3.5.1.2"

	suppliesType        = ".1.3.6.1.2.1.43.11.1.1.5"
	suppliesDescription = ".1.3.6.1.2.1.43.11.1.1.6"
	suppliesMaxCapacity = ".1.3.6.1.2.1.43.11.1.1.8"
	suppliesLevel       = ".1.3.6.1.2.1.43.11.1.1.9"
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

// supplyTypes are the common values of PrtMarkerSuppliesTypeTC as keywords of marker-types.
var supplyTypes = map[int64]string{
	3: "toner", 4: "waste-toner", 5: "ink", 6: "ink-cartridge", 7: "ink-ribbon", 8: "waste-ink", 9: "opc", 10: "developer",
	15: "fuser", 18: "cleaner-unit", 20: "transfer-unit", 21: "toner-cartridge", 32: "staples",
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
	down, err := isDown(c, printers[0].index)
	if err != nil {
		return nil, err
	}
	condition := &queue.Condition{Source: device.BySNMP, Reasons: reasons(printers[0].octets(1), down)}
	supplies, err := walk(c, []string{suppliesType, suppliesDescription, suppliesMaxCapacity, suppliesLevel}, printers[0].index, queue.MaxSupplies)
	for _, r := range supplies {
		condition.Supplies = append(condition.Supplies, &queue.Supply{
			Type: supplyTypes[r.number(0, 0)], Name: strings.TrimRight(string(r.octets(1)), "\x00"),
			Level: device.Percent(r.number(3, -1), r.number(2, -1)),
		})
	}
	return condition, err
}

func isDown(c *gosnmp.GoSNMP, index string) (bool, error) {
	answer, err := c.Get([]string{hrDeviceStatus + index})
	return err == nil && len(answer.Variables) == 1 && answer.Variables[0].Value == any(deviceDown), err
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

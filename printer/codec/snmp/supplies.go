package snmp

import (
	"slices"

	"github.com/gosnmp/gosnmp"

	"printq/printer/device"
	"printq/queue"
)

// Columns of prtMarkerSuppliesTable, whose index begins with hrDeviceIndex.
const (
	suppliesType        = ".1.3.6.1.2.1.43.11.1.1.5"
	suppliesDescription = ".1.3.6.1.2.1.43.11.1.1.6"
	suppliesSupplyUnit  = ".1.3.6.1.2.1.43.11.1.1.7"
	suppliesMaxCapacity = ".1.3.6.1.2.1.43.11.1.1.8"
	suppliesLevel       = ".1.3.6.1.2.1.43.11.1.1.9"
)

// supplyTypes are the values of PrtMarkerSuppliesTypeTC as keywords of marker-types.
var supplyTypes = map[int64]string{
	3: "toner", 4: "waste-toner", 5: "ink", 6: "ink-cartridge", 7: "ink-ribbon", 8: "waste-ink", 9: "opc", 10: "developer",
	11: "fuser-oil", 12: "solid-wax", 13: "ribbon-wax", 14: "waste-wax", 15: "fuser", 16: "corona-wire", 17: "fuser-oil-wick",
	18: "cleaner-unit", 19: "fuser-cleaning-pad", 20: "transfer-unit", 21: "toner-cartridge", 22: "fuser-oiler", 23: "water",
	24: "waste-water", 25: "glue-water-additive", 26: "waste-paper", 27: "binding-supply", 28: "banding-supply",
	29: "stitching-wire", 30: "shrink-wrap", 31: "paper-wrap", 32: "staples", 33: "inserts", 34: "covers",
}

// Values of PrtMarkerSuppliesSupplyUnitTC. All above unitUnknown name a unit.
const unitUnknown, unitPercent = 2, 19

// ricohUsedUp is the level of a supply that is used up, at Ricoh's printers. RFC 3805 has no level below -3.
const ricohUsedUp = -100

// readSupplies returns the supplies of the printer with an index.
func readSupplies(c *gosnmp.GoSNMP, printer string) (supplies []*queue.Supply, err error) {
	rows, err := walk(c, []string{suppliesType, suppliesDescription, suppliesSupplyUnit, suppliesMaxCapacity, suppliesLevel}, printer, queue.MaxSupplies)
	if err != nil {
		return nil, err
	}
	charset := 0
	if slices.ContainsFunc(rows, func(r row) bool { return !isUTF8(r.octets(1)) }) {
		if charset, err = readCharset(c, printer); err != nil {
			return nil, err
		}
	}
	for _, r := range rows {
		supplies = append(supplies, &queue.Supply{
			Type: supplyTypes[r.number(0, 0)], Name: decode(r.octets(1), charset),
			Level: percent(r.number(4, -1), r.number(3, -1), r.number(2, unitUnknown)),
		})
	}
	return supplies, nil
}

// percent returns how much is left of a supply, or of the space in a receptacle. As in CUPS (backend/snmp-supplies.c), the unit
// percent counts more than the capacity. As in LibreNMS (Modules/PrinterSupplies.php), a level without a capacity is a
// percentage, but here only if no unit contradicts that, and not 0: Brother's printers report that for a toner that works.
func percent(level, capacity, unit int64) int32 {
	switch {
	case level == ricohUsedUp:
		return 0
	case level > 100:
	case unit == unitPercent, capacity <= 0 && unit <= unitUnknown && level > 0:
		capacity = 100
	}
	return device.Percent(level, capacity)
}

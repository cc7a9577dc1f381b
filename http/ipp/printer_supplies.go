package ipp

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
	"printq/queue"
)

// printerSupplies returns what polling knows of the devices' supplies: as printer-supply (PWG 5100.13), and as the marker
// attributes that CUPS shows.
func printerSupplies(devices []*queue.Device) []goipp.Attribute {
	var supplies, descriptions, types, colors []string
	var levels []int
	for i, d := range devices {
		for _, s := range d.Condition.GetSupplies() {
			name := s.Name
			if len(devices) > 1 {
				name = fmt.Sprintf("%s (device %d)", name, i+1)
			}
			supplies, descriptions = append(supplies, supplyEntry(len(supplies)+1, s)), append(descriptions, texts.Clip(name, 255))
			types, colors = append(types, cmp.Or(toKeyword(s.Type), "other")), append(colors, cmp.Or(s.Color, "none"))
			levels = append(levels, int(s.Level))
		}
	}
	if supplies == nil { // both are required
		return []goipp.Attribute{
			octetStrings("printer-supply", supplyEntry(1, &queue.Supply{Level: -1})), textValues("printer-supply-description", "Not known"),
		}
	}
	return []goipp.Attribute{
		octetStrings("printer-supply", supplies...), textValues("printer-supply-description", descriptions...),
		names("marker-names", descriptions...), keywords("marker-types", types...), names("marker-colors", colors...),
		integers("marker-levels", levels...),
		integers("marker-low-levels", slices.Repeat([]int{queue.LowSupply}, len(levels))...),
		integers("marker-high-levels", slices.Repeat([]int{100}, len(levels))...),
	}
}

func supplyEntry(index int, s *queue.Supply) string {
	class, level := "supplyThatIsConsumed", s.Level
	if strings.HasPrefix(s.Type, "waste") {
		class = "receptacleThatIsFilled"
	}
	if level < 0 {
		level = -2 // unknown (prtMarkerSuppliesLevel, RFC 3805)
	}
	return fmt.Sprintf("index=%d;class=%s;type=%s;unit=percent;maxcapacity=100;level=%d;colorantname=unknown;", index, class, mibName(s.Type), level)
}

// mibName returns a keyword as the Printer MIB writes it: wasteToner for waste-toner.
func mibName(keyword string) string {
	words := strings.FieldsFunc(keyword, func(r rune) bool { return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') })
	for i := 1; i < len(words); i++ {
		words[i] = strings.ToUpper(words[i][:1]) + words[i][1:]
	}
	return cmp.Or(strings.Join(words, ""), "other")
}

// polledWarnings returns the warnings that polling has found at the devices. A device's own reason is only its gravest.
func polledWarnings(devices []*queue.Device) (warnings []string) {
	for _, d := range devices {
		for _, reason := range d.Condition.GetReasons() {
			if reason = toKeyword(reason); reason != "" && !queue.Blocking(reason) {
				warnings = append(warnings, reason)
			}
		}
	}
	return warnings
}

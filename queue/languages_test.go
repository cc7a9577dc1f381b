package queue

import (
	"slices"
	"strings"
	"testing"

	"printq/printer/codec/dialect"
	"printq/printer/language"
	"printq/printer/uri"
)

func TestLanguagesAgreeWithTheTable(t *testing.T) {
	ungated := strings.Fields("pcl pclxl ps pdf zpl epl tspl escpos")
	for _, l := range language.Table {
		if isLabelFormat(l.Format, Edition(Version)) != (l.Paper == language.Labels) || isReceiptFormat(l.Format, Version) != (l.Paper == language.Receipts) {
			t.Errorf("%s prints %s, but is not counted so", l.Title, l.Paper)
		}
		if d := dialect.Named(l.Dialect); onlyReportsBusy(l.Format) != (l.Paper == language.Labels && d != nil && d.Confirming == nil) {
			t.Errorf("onlyReportsBusy disagrees with the dialect of %s: a running batch could be printed again after a failover", l.Title)
		}
		d := new(device)
		if d.Formats = append([]string{formatZPL, l.Format}, l.AlsoReads...); d.printsLabels(Edition(Version)) != l.Roll() {
			t.Errorf("a device with ZPL and %s prints labels: %t", l.Title, d.printsLabels(Edition(Version)))
		}
		if slices.Contains(ungated, l.Keyword) {
			continue
		}
		if isReceiptFormat(l.Format, paperVersion) {
			t.Errorf("%s changes the results of older log entries", l.Title)
		}
		if isLabelFormat(l.Format, Edition(paperVersion)) {
			t.Errorf("older members do not count %s as labels", l.Title)
		}
	}
}

func TestAddressesAgreeWithPackageURI(t *testing.T) {
	for scheme, p := range protocols {
		if p.port != uri.DefaultPort(scheme) || (p.name == "ipp") != uri.IsIPP(scheme) {
			t.Errorf("%s is %v, but package uri has port %s", scheme, p, uri.DefaultPort(scheme))
		}
	}
	for _, query := range []string{"", "site=a&site=b", "s%69te=a+b", "site=a&site", "x=%&site=a", "x=1;site=a", "x=#&site=a", "member=1&member=2"} {
		device := "socket://h?" + query
		if SiteOf(device) != uri.Get(device, "site") || memberOf(query) != uri.Get(device, "member") {
			t.Errorf("%s is read in two ways", device)
		}
	}
}

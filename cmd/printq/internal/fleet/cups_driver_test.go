package fleet

import (
	"fmt"
	"strings"
	"testing"
)

// driver returns a PPD file with a filter and a model number.
func driver(filter string, model int) string {
	return fmt.Sprintf("*cupsModelNumber: %d\n*cupsFilter:\t\"application/vnd.cups-raster 50 %s\"\n*DefaultResolution: 203dpi\n", model, filter)
}

func TestLabelsThatDifferFromCUPS(t *testing.T) {
	darkness := offer("Darkness", "-1/Printer Default")
	for _, c := range []struct {
		model, ppd     string
		turned, darker bool
	}{
		{"Zebra ZPL Label Printer", driver("rastertolabel", 18) + darkness, true, true},
		{"Zebra ZPL Label Printer", "", true, true},
		{"Zebra EPL2 Label Printer", driver("rastertolabel", 17) + darkness, false, true},
		{"Other ZPL", driver("rastertoother", 18), false, false},
	} {
		_, said := importQueue(t, "DeviceURI socket://h\nMakeModel "+c.model, c.ppd)
		if strings.Contains(said, "orientation-requested=reverse-portrait") != c.turned || strings.Contains(said, "-o Darkness") != c.darker {
			t.Errorf("%+v: %s", c, said)
		}
	}
}

func TestTrayIsWhatTheDriverSends(t *testing.T) {
	for _, c := range []struct {
		uri, filter, choice string
		position            int
		want, warning       string
	}{
		{"socket://h", "rastertohp", "Tray1", 8, "tray-4", "Tray1 becomes media-source=tray-4"},
		{"socket://h", "rastertohp", "Tray2", 1, "tray-2", ""},
		{"socket://h", "rastertohp", "Tray3", 4, "tray-1", "Tray3 becomes media-source=tray-1"},
		{"lpd://h/q", "rastertohp", "Tray4", 5, "tray-3", "Tray4 becomes media-source=tray-3"},
		{"socket://h", "rastertohp", "Tray", 1, "main", "Tray becomes media-source=main"},
		{"socket://h", "rastertohp", "Manual", 2, "manual", ""},
		{"socket://h", "rastertohp", "Envelope", 3, "", "InputSlot=Envelope"},
		{"ipp://h/p", "rastertohp", "Tray3", 4, "", "InputSlot=Tray3"},
		{"socket://h", "other", "Tray3", 4, "tray-3", "Tray3 is imported by its name"},
		{"ipp://h/p", "-", "Tray3", 22, "tray-3", ""},
	} {
		ppd := driver(c.filter, 0) + fmt.Sprintf("*OpenUI *InputSlot: PickOne\n*DefaultInputSlot: %s\n*InputSlot %[1]s/A: \"<</MediaPosition %d>>setpagedevice\"\n", c.choice, c.position)
		row, said := importQueue(t, "MakeModel Laser\nDeviceURI "+c.uri, ppd)
		got := strings.TrimPrefix(row.Cells[defaultsColumn], "media-source=")
		if got != c.want || !strings.Contains(said, c.warning) || c.warning == "" && strings.Contains(said, c.choice) {
			t.Errorf("%+v: %q, and %s", c, got, said)
		}
	}
}

func TestLanguageOfAPPD(t *testing.T) {
	const lpd, postScript = "lpd://h/q?reserve=none", "*DefaultPageSize: A4\n*LanguageLevel: "
	for _, c := range []struct{ uri, ppd, want, warning string }{
		{lpd, driver("rastertohp", 0), "speaks=pcl", ""},
		{lpd, driver("/usr/lib/cups/filter/gstopxl", 0) + "*ColorDevice: True\n" + offer("ColorModel", "RGB"), "speaks=pclxl&color=on&pjl=oneway", ""},
		{lpd, postScript + `"3"`, "speaks=ps", ""},
		{lpd, postScript + `"2"`, "speaks=ps", ""},
		{lpd, postScript + `"1"`, "", "level 2"},
		{lpd, postScript + "\"3\"\n*cupsFilter2: \"application/pdf application/x 0 -\"", "", "add speaks="},
		{lpd, driver("rastertohp", 1), "", "add speaks="}, // a DeskJet
		{lpd, "", "", "add speaks="},
		{"socket://h", driver("rastertohp", 0), "pjl=auto", ""},
		{lpd, driver("rastertoepson", 1), "", "cannot render"},
		{"socket://h", driver("rastertolabel", 0), "", "cannot render"},
		{"socket://h", driver("rastertolabel", 19), "", "cannot render"},
	} {
		row, said := importQueue(t, "MakeModel Some\nDeviceURI "+c.uri, c.ppd)
		_, got, _ := strings.Cut(row.Cells[deviceColumn], "?")
		if got != c.want || !strings.Contains(said, c.warning) || c.warning == "" && said != "" || c.warning == "cannot render" && strings.Contains(said, "speaks=") {
			t.Errorf("%+v: %q, and %s", c, got, said)
		}
	}
}

// An office printer may have a queue for each of its languages.
func TestOfficeLanguagesAddUp(t *testing.T) {
	l := read(t, "name,device\na,lpd://h/q?speaks=ps&snmp=off\nb,lpd://h/q?speaks=pcl\nc,lpd://h/q?speaks=pcl\nd,lpd://h/q?speaks=zpl")
	l.shareDevices(nil)
	if got := l.Rows[0].Cells[deviceColumn]; got != "lpd://h/q?speaks=ps,pcl&snmp=off" || len(l.Problems) != 1 || l.Problems[0].Name != "d" {
		t.Error(got, l.Problems)
	}
}

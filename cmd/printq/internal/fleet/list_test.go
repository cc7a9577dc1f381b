package fleet

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"printq/http/api"
)

func read(t *testing.T, text string) *List {
	t.Helper()
	l := new(List)
	if err := l.Read("f", strings.NewReader(text)); err != nil {
		t.Fatal(err)
	}
	return l
}

func TestCommaBetweenStarLanguages(t *testing.T) {
	for device, refused := range map[string]bool{`socket://h?speaks=star,starprnt`: true, `"socket://h?speaks=star,starprnt"`: false} {
		if row := read(t, "name,device,location\na,"+device+",\n").Rows[0]; row.refused != refused {
			t.Errorf("%s: got %+v", device, row)
		}
	}
}

func TestSpreadsheets(t *testing.T) {
	const plain = "name,device,location\na,tray:/a,\"Küche, 2; €\"\n"
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String("name\tinfo2\tdevice\tlocation\r\na\t\ttray:/a\tKüche, 2; €\r\n")
	for kind, text := range map[string]string{
		"plain":            plain,
		"byte order mark":  "\ufeff" + plain,
		"UTF-16 with tabs": utf16,
		"semicolons":       "name;device;location\r\na;tray:/a;\"Küche, 2; €\"\r\n",
		"sep line":         "sep=:\nname:device:location\na:\"tray:/a\":Küche, 2; €\n",
		"titles":           "Our \"printers,,\nname, as of today\n,,\n" + plain + ",,\n\n# the end\nname,device,location\n",
		"spellings":        "Location ,Notes, Printer Name,DEVICE-URI,\n\"Küche, 2; €\",\"two\n\nlines\", a ,tray:/a\u00a0,\n",
		"a line break":     "name,device,location\na,tray:/a,\"Küche,\n2;\t€\"",
		"a bare quote":     "name|size|device|location\na|4\" labels|tray:/a|Küche, 2; €",
	} {
		l := read(t, text)
		if len(l.Rows) != 1 || len(l.Problems) > 0 || l.Rows[0].Name != "a" ||
			!maps.Equal(l.Rows[0].Cells, map[string]string{"device": "tray:/a", "location": "Küche, 2; €"}) {
			t.Errorf("%s: rows %+v, problems %v", kind, l.Rows, l.Problems)
		}
	}
}

func TestUnusableFiles(t *testing.T) {
	for text, cause := range map[string]string{
		"": "no header", "a,tray:/a\n": "no header", "PK\x03\x04": "save the sheet as CSV", "name,uri,device\n": "both mean device",
	} {
		if err := new(List).Read("f", strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestOpenQuoteHidesNoRow(t *testing.T) {
	l := read(t, "name,device,notes\na,tray:/a,\"open\nb,tray:/b,\n")
	if len(l.Problems) != 1 || l.Problems[0].Line != 2 || len(l.Rows) != 1 || l.Rows[0].Line != 3 {
		t.Errorf("rows %+v, problems %v", l.Rows, l.Problems)
	}
}

// FuzzRead checks that no file makes Read panic, and that any text in an export is read back as it was.
func FuzzRead(f *testing.F) {
	for _, seed := range []string{"name;device\na;\"b", "<Printer a>\nDeviceURI ipp://u:p@h/?x\n</Printer>", "''=a ", " \"a\", b", "'", "a\u00a0", "x;=1+1;", "x;'=1"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if l := new(List); l.Read("f", strings.NewReader(text)) == nil {
			l.resolveClasses()
			l.FixNames()
			_ = l.resolveAddresses(nil, nil) // only a detector can fail
			l.shareDevices(nil)
		}
		if strings.ToValidUTF8(text, "") != text || strings.ContainsFunc(text, func(r rune) bool { return r < ' ' }) {
			return // the server takes no such text
		}
		var out strings.Builder
		if err := Export(&out, []api.Printer{{Name: "p", Info: text}}); err != nil {
			t.Fatal(err)
		}
		if l := read(t, out.String()); len(l.Rows) != 1 || l.Rows[0].Cells["info"] != text {
			t.Errorf("%q came back from %q as %+v", text, out.String(), l.Rows)
		}
	})
}

func TestCUPSDevices(t *testing.T) {
	for uri, want := range map[string]string{
		"socket://h:9100/?waiteof=false+snmp=false": "socket://h:9100?snmp=off",
		"lpd://root@h/q?reserve=none":               "lpd://h/q",
		"lpd://h/Front%20Desk?reserve":              "lpd://h/Front%20Desk?reserve=rfc1179",
		"lpd://h/Front Desk?reserve=any":            "lpd://h/Front%20Desk?reserve=any",
		"lpd://h":                                   "lpd://h/",
		"ipp://h:443/p":                             "ipps://h:443/p",
		"ipp://ann:s3cret@h/ipp/print?version=1.1":  "ipp://ann@h/ipp/print",
		"ipp://ann:s3/cr?et@@h/ipp/print":           "ipp://ann@h/ipp/print",
		"ipp://h:631/printers/a@b":                  "ipp://h:631/printers/a%40b",
		"ipp://[::1]:631/p?encryption=required":     "ipps://[::1]:631/p",
		"http://h/p?encryption=always":              "https://h:80/p",
		"usb://Zebra/ZD420?serial=1":                "printq site add",
		"dnssd://A%20B._ipp._tcp.local/?uuid=1":     "ippfind",
		"ipps://A%20B._ipps._tcp.local/":            "ippfind",
		"smb://ann:s3cret@server/q":                 "Windows shares",
		"beh:/1/3/5/ipp://ann:s3cret@h/":            `the backend "beh"`,
		"":                                          "no DeviceURI",
	} {
		l := read(t, "<Printer q>\nDeviceURI "+uri+"\n</Printer>\n")
		got, said := l.Rows[0].Cells[deviceColumn], fmt.Sprint(l.Problems, l.Warnings)
		if len(l.Problems) == 0 && got != want || len(l.Problems) > 0 && !strings.Contains(l.Problems[0].Text, want) || strings.Contains(said, "s3") {
			t.Errorf("%s: %q, %s", uri, got, said)
		}
	}
}

func TestSharedDeviceGetsAllOptions(t *testing.T) {
	l := read(t, "name,device\na,socket://h?snmp=off\nb,socket://H:9100?speaks=zpl&snmp=off\nc,socket://h?speaks=epl\nd,socket://h?member=2")
	l.shareDevices(nil)
	if l.Rows[0].Cells[deviceColumn] != "socket://h?snmp=off&speaks=zpl" || l.Rows[1].Cells[aliasColumn] != "a" || len(l.Problems) != 1 || l.Problems[0].Name != "c" {
		t.Errorf("%v, %v, problems %v", l.Rows[0], l.Rows[1], l.Problems)
	}
}

func TestFileInACodePageIsRefused(t *testing.T) {
	for _, text := range []string{"name;location\r\na;P\xf8\xedjem zbo\x9e\xed\r\n", "name\n\x00a\x00\n\x00"} {
		if err := new(List).Read("f", strings.NewReader(text)); err == nil || err.Error() != `f:2: this line is not UTF-8: save the file as "CSV UTF-8"` {
			t.Errorf("%q: %v", text, err)
		}
	}
}

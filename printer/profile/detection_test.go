package profile

import (
	"strings"
	"testing"

	"printq/queue"
)

const (
	zebra    = "socket://h?status=zpl&dpi=203&media=4x6in&count=on&rewrite=on"
	epson    = "socket://h?status=escpos&dpi=180&count=on"
	zebra300 = "socket://h?status=zpl&dpi=300&length=50mm&count=on&rewrite=on"
)

func TestOptionsOfAPersonComeFirst(t *testing.T) {
	const laser = "socket://h?speaks=pclxl,pcl&media=Letter&pjl=on"
	for _, c := range []struct{ given, found, want string }{
		{"socket://h", zebra, zebra},
		{"socket://h:9100?site=shop", "socket://h?status=ql", "socket://h:9100?site=shop&status=ql"},
		{"socket://h?count=off&rewrite=off", zebra, "socket://h?count=off&rewrite=off&status=zpl&dpi=203&media=4x6in"},
		{"socket://h?status=zpl&unit=job&length=2in", zebra, "socket://h?status=zpl&unit=job&length=2in&dpi=203&rewrite=on"},
		{"socket://h?speaks=epl", zebra, "socket://h?speaks=epl&dpi=203&media=4x6in"},
		{"socket://h?speaks=pcl", zebra, "socket://h?speaks=pcl"},
		{"socket://h?pjl=on", zebra, "socket://h?pjl=on"},
		{"socket://h?speaks=ps", laser, "socket://h?speaks=ps&media=Letter&pjl=on"},
		{"socket://h?pjl=off", laser, "socket://h?pjl=off&speaks=pclxl,pcl&media=Letter"},
		{"socket://h?speaks=escpos", epson, "socket://h?speaks=escpos"},
		{"socket://h?status=escpos&confirm=off", epson, "socket://h?status=escpos&confirm=off"},
		{"socket://h", "", "socket://h?pjl=off"},
		{"socket://h?speaks=pcl", "", "socket://h?speaks=pcl"},
		{"ipp://h/p?window=2", "ipps://h/p?pin=aa", "ipps://h/p?window=2&pin=aa"},
		{"ipps://h/p?pin=bb", "ipps://h/p?pin=aa", "ipps://h/p?pin=bb"},
	} {
		if got := Settle(c.given, nil, Finding{URI: c.found}).Effective; got != c.want {
			t.Errorf("%s at %s: got %s, want %s", c.given, c.found, got, c.want)
		}
	}
}

func TestLaterFindings(t *testing.T) {
	secure := func(key string) string {
		return "socket://h:9143?tls=on&pin=" + strings.Repeat(key, 64) + "&status=zpl"
	}
	for name, c := range map[string]struct {
		given    string
		findings []Finding
		want     string
	}{
		"nothing new":         {"socket://h", []Finding{{URI: zebra}, {}}, zebra},
		"same labels":         {"socket://h", []Finding{{URI: zebra}, {URI: zebra300}}, "socket://h?status=zpl&dpi=300&count=on&rewrite=on&media=4x6in"},
		"repeated dpi":        {zebra, []Finding{{URI: zebra}, {URI: zebra300}, {}}, "socket://h?status=zpl&dpi=300&media=4x6in&count=on&rewrite=on"},
		"a person's dpi":      {"socket://h?dpi=600", []Finding{{URI: zebra}, {URI: zebra300}}, "socket://h?dpi=600&status=zpl&count=on&rewrite=on&media=4x6in"},
		"at a port":           {"file:/lp0?status=zpl", []Finding{{Learned: "model:203dpi"}, {Learned: "model:300dpi"}}, "file:/lp0?status=zpl&dpi=300"},
		"no other key":        {"socket://h", []Finding{{URI: secure("a")}, {URI: secure("b")}}, secure("a")},
		"no way out of TLS":   {"socket://h", []Finding{{URI: secure("a")}, {URI: "socket://h?status=zpl"}}, secure("a")},
		"adopted key":         {secure("a"), []Finding{{URI: secure("a")}, {URI: secure("b"), NewKey: true}, {}}, secure("b")},
		"a receipt's dpi":     {"socket://h?status=escpos&dpi=180", []Finding{{URI: epson}, {URI: epson}}, epson},
		"dpi of release 0.16": {"socket://h?status=zpl&dpi=203", []Finding{{URI: zebra300, Inherited: true}, {}}, zebra300},
		"another kind":        {zebra, []Finding{{URI: zebra}, {URI: epson}, {}}, epson},
		"a person's language": {"socket://h?speaks=epl", []Finding{{URI: zebra}, {URI: zebra}}, "socket://h?speaks=epl&dpi=203&media=4x6in"},
		"adopted stranger":    {"socket://h", []Finding{{URI: secure("a")}, {NewKey: true, Anew: true}}, "socket://h?pjl=off"},
	} {
		var d *queue.Detection
		for _, f := range c.findings {
			d = Settle(c.given, d, f)
		}
		if d.Effective != c.want {
			t.Errorf("%s: got %s, want %s", name, d.Effective, c.want)
		}
	}
}

package uri

import (
	"fmt"
	"strings"
	"testing"
)

func TestParseAddress(t *testing.T) {
	for address, want := range map[string]string{
		"10.0.0.9": "10.0.0.9 0", " 10.0.0.9:9101\r\n": "10.0.0.9 9101", "lobby": "lobby 0", "NPI3F_2.Example.org.:631": "NPI3F_2.Example.org. 631",
		"fd00::9": "fd00::9 0", "[fd00::9]": "fd00::9 0", "[fd00::9]:515": "fd00::9 515", "[fe80::9%eth0]": "fe80::9%eth0 0",
		"3.ward.example": "3.ward.example 0", "10.0.0.9.example": "10.0.0.9.example 0", "1.2.3.lan": "1.2.3.lan 0", "lj.2": "lj.2 0", "büro": "büro 0",
	} {
		if host, port, err := ParseAddress(address); err != nil || fmt.Sprint(host, " ", port) != want {
			t.Errorf("Parse(%q) = %s %d, %v, want %s", address, host, port, err, want)
		}
	}
}

func TestMistyped(t *testing.T) {
	for host, cause := range map[string]string{
		"10.0.1.999": "0 to 255, got 999", "10.0.1.99999999999999999999": "0 to 255", "10.0.1": "this has 3", "127.1": "this has 2", "9100": "this has 1",
		"10.0.0.9.9100": "this has 5", "010.000.001.021": "010 has a leading zero, which some systems read as octal: write 10",
		"10.0,1.21": "comma", "10,0,1,21": "comma", "1O.0.1.21": "letter O in place of the digit 0", "10.o.o.21": "letter o", "10.0.l.21": "letter l in place of the digit 1",
		"10.0.1.21a": "21a is not a number", "10.0.1.x": "x is not a number", "0x0a.0.0.1": "not a number", "10..1.21": "dot too many", "10.0.1.21.": "dot too many",
		"10.0.1.21;": "';'", "10。0。1。21": `\u3002`, "１０.0.1.21": `\uff11`, "10.0.1.21\u200b": `\u200b`, "10.0.1.*": "'*'",
		strings.Repeat("a", 64): "at most 63", strings.Repeat("a.", 200) + "a": "at most 253",
	} {
		_, _, bare := ParseAddress(host)
		_, _, withPort := ParseAddress(host + ":9100")
		for _, err := range []error{bare, withPort, CheckHost("socket://" + host + "?speaks=zpl"), CheckHost("IPPS://me@" + host + ":631/ipp/print")} {
			if err == nil || !strings.Contains(err.Error(), cause) {
				t.Errorf("%q: got %v, want %q", host, err, cause)
			}
		}
	}
	for address, cause := range map[string]string{
		"": "missing", ":9100": "missing", "10.0.0.9:": "port must be", "10.0.0.9:0": "port must be", "10.0.0.9:65536": "port must be", "10.0.0. 9": "space",
		"10:0:0:9": "colons", "fd00:::9": "colons", "10.0.0.0/24": "slash", "socket://10.0.0.9": "scheme", "lobby?pjl=on": "'?'", "[fe80::9%a&b]": "'&'",
	} {
		if _, _, err := ParseAddress(address); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("%q: got %v, want %q", address, err, cause)
		}
	}
}

func TestCheckURI(t *testing.T) {
	for uri, want := range map[string]string{
		"10.0.0.9": "printq printer add NAME 10.0.0.9 ", "lobby": "printq printer add", "lobby.example:9100": "printq printer add", "[fd00::9]": "printq printer add", "10.0.1.999": "0 to 255",
		"socket://10.0.0.9": "", "head://[fd00::9]:8634": "", "tray:/10.0.1.999": "", "file://10.0.1/x": "", "tray:dir1": "", "": "", "lpd://lobby/1.2.3": "",
	} {
		if err := CheckHost(uri); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", uri, err, want)
		}
	}
}

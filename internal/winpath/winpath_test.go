package winpath

import "testing"

func TestSpellings(t *testing.T) {
	for want, names := range map[string][]string{
		"/COM3":            {"COM3", "com3:", "/COM3", "//com3", `\\.\COM3`, "//./Com3", `\COM3`},
		"/COM256":          {"com256"},
		"/C:/my dir/a.zpl": {`C:\my dir\a.zpl`, "///C:/my dir/x/../a.zpl"},
		"":                 {"", "COM", "COM0", "COM03", "com3:9100", "com3.example", "/dev/COM3", "COM3/x", "LPT1", "C:a", `C:\`, `\\till\printer`, `\\.\C:`},
	} {
		for _, name := range names {
			if got := [...]string{Clean(name), OfURI("FILE:" + name + "?a=b"), OfURI(ToURI(name))}; got != [...]string{want, want, want} {
				t.Errorf("%s: got %q, want %q", name, got, want)
			}
		}
	}
	if got := ToURI(`C:\100%\a b?speaks=zpl`); got != "file:/C:/100%25/a%20b?speaks=zpl" {
		t.Errorf("a path that needs escaping: %s", got)
	}
	if got := OfURI("socket://com3"); got != "" {
		t.Errorf("a host is taken for the port %s", got)
	}
}

package uri

import (
	"net/url"
	"reflect"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	for _, c := range []struct {
		device    string
		want      URI
		malformed bool
	}{
		{"SOCKET://Till:9100?pjl=off&p%6Al=on", URI{"socket", "//Till:9100", url.Values{"pjl": {"on"}}}, false},
		{"tray:/a%20b#c", URI{"tray", "/a%20b#c", url.Values{}}, false},
		{"file:/lp?speaks=ESC%2FPOS&&poll", URI{"file", "/lp", url.Values{"speaks": {"ESC/POS"}, "poll": {""}}}, false},
		{"lpd://h/q?a=%&b=1", URI{"lpd", "//h/q", url.Values{"b": {"1"}}}, true},
	} {
		if got, err := Parse(c.device); !reflect.DeepEqual(got, c.want) || (err != nil) != c.malformed {
			t.Errorf("Parse(%q) = %#v, %v", c.device, got, err)
		}
	}
}

func TestEdit(t *testing.T) {
	const typed = "Socket://h?pjl=off&speaks=PCL%205&p%6Al=on"
	for _, c := range [][2]string{
		{With(typed, "pjl", "auto"), "Socket://h?pjl=auto&speaks=PCL%205"},
		{With(typed, "site", "a&b"), typed + "&site=a%26b"},
		{WithAll("socket://h?", "speaks=pcl,ps", "pjl=off"), "socket://h?speaks=pcl,ps&pjl=off"},
		{Without(typed, "pjl"), "Socket://h?speaks=PCL%205"},
		{Without(typed, "pjl", "speaks"), "Socket://h"},
		{Without(typed, "site"), typed},
		{strings.Join(Names(typed), " "), "pjl speaks pjl"},
		{Redact(typed), "Socket://h?…"},
		{Redact("ipp://secret@h"), "ipp:…"},
		{Redact("ipp://h"), "ipp://h"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}

// FuzzEdit checks that an edit changes one option and nothing else.
func FuzzEdit(f *testing.F) {
	f.Add("//h?a=1&b=2&%61=3", "a", "x&y,%2C")
	f.Fuzz(func(t *testing.T, rest, name, value string) {
		device := "socket:" + rest
		want, err := Parse(device)
		if err != nil {
			return
		}
		want.Options.Set(name, value)
		if got, _ := Parse(With(device, name, value)); !reflect.DeepEqual(got, want) {
			t.Errorf("With gives %v, want %v", got, want)
		}
		want.Options.Del(name)
		if got, _ := Parse(Without(device, name)); !reflect.DeepEqual(got, want) {
			t.Errorf("Without gives %v, want %v", got, want)
		}
	})
}

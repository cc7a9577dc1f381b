package printersetting

import (
	"encoding/json"
	"testing"
)

func TestReadOptions(t *testing.T) {
	for _, c := range []struct{ column, text, want string }{
		{"defaults", "media = A4, Tray2; landscape", `{"landscape":"","media":"A4,Tray2"}`},
		{"defaults", "sides=\nmedia=A4", `{"media":"A4","sides":null}`},
		{"defaults", "A4", `want NAME=VALUE, got "A4"`},
		{"defaults", "landscape A4", `want NAME=VALUE, got "A4"`},
		{"defaults", "media= A4", `want NAME=VALUE, got "A4"`},
		{"defaults", "media=A4 media=A5", "media is given twice"},
		{"offers", "orientation=portrait,landscape", `{"orientation":"portrait,landscape"}`},
		{"offers", "landscape", `want NAME=VALUE, got "landscape"`},
	} {
		value, err := Find(c.column).Read(c.text)
		got, _ := json.Marshal(value)
		if err != nil {
			got = []byte(err.Error())
		}
		if string(got) != c.want {
			t.Errorf("%s %q: got %s, want %s", c.column, c.text, got, c.want)
		}
	}
}

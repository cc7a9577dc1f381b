package fleet

import (
	"encoding/json"
	"testing"

	"printq/http/api"
)

func TestPutOptions(t *testing.T) {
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
		patch := api.PrinterPatch{}
		err := (&Column{Name: c.column, Kind: Options}).Put(patch, c.text)
		got, _ := json.Marshal(patch[c.column])
		if err != nil {
			got = []byte(err.Error())
		}
		if string(got) != c.want {
			t.Errorf("%s %q: got %s, want %s", c.column, c.text, got, c.want)
		}
	}
}

package printers

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/http/client"
)

func TestNewAddressIsCheckedForSecurePrinting(t *testing.T) {
	const (
		till   = "socket://new.invalid?status=escpos&media=58mm"
		secure = `{"found":true,"summary":"Secure Printing is on"}`
	)
	for _, c := range []struct{ device, answer, want string }{
		{till, secure, "Secure Printing is on"},
		{"socket://new.invalid:9100?speaks=escpos&site=shop", secure, "Secure Printing is on"},
		{till, `{"found":true,"device":"socket://new.invalid:9143?tls=on&status=escpos","candidates":[{}]}`, ":9143?tls=on&status=escpos&media=58mm"},
		{till, `{"found":true,"ask":"language","candidates":[{}]}`, "<nil>"},
		{till, `{"found":true,"in_use":true}`, "<nil>"},
		{till, `{"found":false}`, "<nil>"},
		{till, `no answer`, "<nil>"},
		{"socket://new.invalid:9101?status=escpos", secure, "<nil>"},
		{"socket://new.invalid?status=zpl", secure, "<nil>"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var asked api.Detect
			if err := json.NewDecoder(r.Body).Decode(&asked); err != nil || asked.Address != "new.invalid:9100" || (asked.Site == "shop") != strings.Contains(c.device, "site=") {
				t.Errorf("%s: asked %+v, %v", c.device, asked, err)
			}
			w.Header().Set("Content-Type", "application/json")
			io.WriteString(w, c.answer)
		}))
		t.Cleanup(server.Close)
		cl, err := client.New(server.URL, 5*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		var p api.Printer
		p.Name, p.Devices = "till", []string{"socket://old.invalid"}
		if err := checkSecurePrinting(t.Context(), cl, &p, []string{c.device}); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s, %s: got %v, want %s", c.device, c.answer, err, c.want)
		}
	}
}

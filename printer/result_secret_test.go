package printer

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"printq/printer/device"
	"printq/printer/reach"
)

func TestWrongPasswordIsNoSilence(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) }))
	defer server.Close()
	d, err := Opener{Policy: reach.Unlimited()}.Open("ipp://" + server.Listener.Addr().String() + "/ipp/print")
	if err != nil {
		t.Fatal(err)
	}
	if _, err = d.Open(t.Context(), device.Opening{}); err == nil || reasonOf(err) != reasonOther {
		t.Errorf("%v has the reason %q", err, reasonOf(err))
	}
}

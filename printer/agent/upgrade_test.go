package agent

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"printq/printer/device"
	"printq/printer/reach"
)

// earlierAgent returns the device of an agent that has the given version, and answers as releases up to 0.16 do.
func earlierAgent(t *testing.T, version string) *Device {
	var columns device.Drawing
	columns.Columns = true
	drawing, err := json.Marshal(columns)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/status" {
			fmt.Fprintf(w, `{"version":%q}`, version)
			return
		}
		if r.URL.Path == "/v1/print" {
			if unit := r.Header.Get("Printq-Unit"); !strings.Contains(unit, `"keeps_torn":true,"limited":true`) {
				t.Errorf("the agent would follow the rules of an older cluster: %s", unit)
			}
			w.WriteHeader(http.StatusNoContent)
			return
		}
		fmt.Fprintf(w, `{"epoch":"e","confirms":true,"options":true,"column_drawing":%s}`, drawing)
	}))
	t.Cleanup(server.Close)
	return New(server.Listener.Addr().String(), "s", "", reach.Unlimited())
}

func TestOldAgentIsRefused(t *testing.T) {
	for _, version := range []string{"0.15.0", "0.9.1", "dev", ""} {
		_, err := earlierAgent(t, version).Open(t.Context(), opening(1))
		if !errors.As(err, new(*device.Trouble)) || !strings.Contains(err.Error(), "needs 0.16 or later: upgrade printq on that computer") {
			t.Errorf("version %q: %v", version, err)
		}
	}
}

func TestAgentOfLastRelease(t *testing.T) {
	for _, version := range []string{"0.16.0", "0.16.0-dev.20270105104157.g2869023"} {
		d := earlierAgent(t, version)
		s, err := d.Open(t.Context(), opening(1))
		if err != nil || !s.Confirms || !s.Drawing.Columns {
			t.Errorf("version %q: %+v, %v", version, s, err)
		}
		if err := d.Print(t.Context(), page(s, 1, 1, 1, "a")); err != nil {
			t.Errorf("version %q: %v", version, err)
		}
	}
}

func TestRecordOfLastReleaseKeepsItsEpoch(t *testing.T) {
	var r record
	err := r.decode(withChecksum([]byte(`{"epoch":"E-window","mark":{"attempt":7,"unclear":true,"further":1}`)))
	if err != nil || r.Epoch != "E" || r.Mark.Further != 1 {
		t.Errorf("got %+v, %v", r, err)
	}
}

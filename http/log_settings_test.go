package http

import (
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
)

func TestLogSettings(t *testing.T) {
	n := nodetest.New("p")
	s := newServer(t, n)
	for _, body := range []string{`{"keep":"0s"}`, `{"keep":"59m"}`, `{"keep":"9999d"}`, `{"keep":"long"}`, `{"lines":0}`, `{"lines":-1}`, `{"lines":9}`, `{"names":false}`} {
		if a := ask(s, "POST", "/v1/log/settings", body); a.Code != 400 {
			t.Errorf("%s: %d %s", body, a.Code, a.Body)
		}
	}
	for _, c := range []struct {
		body string
		want api.LogSettings
	}{
		{`{}`, api.LogSettings{Keep: "1680h0m0s", Lines: 10_000_000, JobNames: true}},
		{`{"job_names":false}`, api.LogSettings{Keep: "1680h0m0s", Lines: 10_000_000}},
		{`{"keep":"365d","lines":200000000}`, api.LogSettings{Keep: "8760h0m0s", Lines: 200_000_000}},
	} {
		answered := decodeAs[api.Cluster](t, ask(s, "POST", "/v1/log/settings", c.body)).Log
		if shown := decodeAs[api.Cluster](t, ask(s, "GET", "/v1/cluster", "")).Log; answered != c.want || shown != c.want {
			t.Errorf("after %s: %+v, then %+v; want %+v", c.body, answered, shown, c.want)
		}
	}
}

package failover

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// A document of a few bytes can state a quantity of millions. A member with little memory must still answer all requests about it.
func TestStatedQuantityCostsNothing(t *testing.T) {
	t.Parallel()
	if harness.WithRace() {
		t.Skip("the race detector multiplies the use of memory")
	}
	ctx := harness.Within(t, 3*time.Minute)
	c := harness.NewCluster(t)
	m := c.Members[0]
	c.Members, c.Client, m.Program = c.Members[:1], m.Client, cappedProgram(t, 700)
	c.Start(m)
	c.Ready(ctx, m)
	c.Printer(ctx, "p", "")

	// ask accepts a refusal, but not a member that fails to answer.
	ask := func(r harness.Request) (answer []byte) {
		t.Helper()
		r.Timeout = time.Minute
		_, answer, err := c.Try(ctx, m.Client.Addrs[0], &r)
		if p, ok := errors.AsType[*api.Problem](err); err != nil && (!ok || p.Status >= 500) {
			t.Fatalf("%s %s?%s: %v", r.Method, r.Path, r.Query.Encode(), err)
		}
		return answer
	}
	for _, row := range []struct {
		name, document string
		copies         int
		hasPicture     bool
	}{
		{"one format", "^XA^FO1,1^FDa^FS^PQ99999999^XZ", 1, true},
		{"one format in copies", "^XA^FO1,1^FDa^FS^PQ99999999^XZ", 9999, true},
		{"serial numbers", "^XA^FO1,1^SN1,1,Y^FS^PQ99999999^XZ", 1, true},
		{"two formats", strings.Repeat("^XA^FO1,1^FDa^FS^PQ99999999^XZ", 2), 1, true},
		{"EPL", "\nN\nA1,1,0,1,1,1,N,\"a\"\nP65535,65535\n", 9999, true},
		{"TSPL", "SIZE 2,1\r\nCLS\r\nTEXT 1,1,\"1\",0,1,1,\"a\"\r\nPRINT 999999999,999999999\r\n", 9999, true},
		{"PJL", "\x1b%-12345X@PJL SET QTY=999999999\r\n@PJL ENTER LANGUAGE=PCL\r\n\x1bE\x1b&l32767Xa\f\x1bE\x1b%-12345X", 9999, false},
		{"PostScript", "%!PS-Adobe-3.0\n%%Pages: 999999999\n%%EndComments\nshowpage\n%%EOF\n", 9999, false},
		{"Apple raster", "UNIRAST\x00\x7f\xff\xff\xff", 9999, false},
	} {
		post := harness.Request{Method: http.MethodPost, Body: harness.InMemory([]byte(row.document)), Query: url.Values{"copies": {fmt.Sprint(row.copies)}}}
		post.Path = "/v1/printers/p/preview"
		ask(post)
		post.Path = "/v1/printers/p/jobs"
		post.Query.Set("hold", "true")
		var job api.Job
		if err := json.Unmarshal(ask(post), &job); err != nil || job.ID == 0 {
			if row.hasPicture {
				t.Errorf("%s: the job was refused", row.name)
			}
			continue
		}
		page := fmt.Sprintf("/v1/jobs/%d/pages/1", job.ID)
		for _, query := range []url.Values{{"piece": {"1"}}, {"piece": {"99999999"}}, {"unit": {"true"}}} {
			ask(harness.Request{Method: http.MethodGet, Path: page + "/fields", Query: query})
			picture := ask(harness.Request{Method: http.MethodGet, Path: page, Query: query})
			if row.hasPicture && query.Get("piece") == "1" && !strings.HasPrefix(string(picture), "\x89PNG") {
				t.Errorf("%s: the first label has no picture", row.name)
			}
		}
	}
}

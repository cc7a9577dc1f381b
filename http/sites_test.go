package http

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/http/sitehub"
	"printq/printer/site/tunnel"
	"printq/queue"
	"printq/queue/queuepb"
)

func siteCode(t *testing.T, s *Server, path, body string) (api.SiteCode, tunnel.Code) {
	t.Helper()
	var answer api.SiteCode
	w := ask(s, "POST", path, body)
	if err := json.Unmarshal(w.Body.Bytes(), &answer); err != nil || w.Code != 201 {
		t.Fatalf("%s %s: %d %s", path, body, w.Code, w.Body)
	}
	code, err := tunnel.ParseCode(answer.Code)
	if err != nil {
		t.Fatal(err)
	}
	return answer, code
}

// joinSite adds a site, and uses its code.
func joinSite(t *testing.T, s *Server, n *nodetest.Node, name string) (key []byte) {
	_, code := siteCode(t, s, "/v1/sites", fmt.Sprintf(`{"name":%q}`, name))
	hash := code.Hash()
	n.Commit(&queuepb.Command{Body: &queuepb.Command_JoinSite{JoinSite: &queuepb.JoinSite{Sha256: hash[:], Key: hash[:]}}})
	return hash[:]
}

func TestSiteCodes(t *testing.T) {
	n := nodetest.New()
	s := newServer(t, n)
	authority, _ := n.Authority(t.Context())
	answer, code := siteCode(t, s, "/v1/sites", `{"name":"shop"}`)
	if code.Site != "shop" || code.Authority != authority.Hash() || !code.Follow || !slices.Equal(code.Addresses, []string{"127.0.0.1:3", "127.0.0.1:1"}) ||
		time.Until(answer.Expires).Round(time.Hour) != 24*time.Hour {
		t.Errorf("by default: %+v until %v", code, answer.Expires)
	}
	answer, renewed := siteCode(t, s, "/v1/sites/shop/renew", `{"addresses":["https://print.invalid"],"expires_in":"7d"}`)
	if renewed.Follow || !slices.Equal(renewed.Addresses, []string{"https://print.invalid"}) || time.Until(answer.Expires).Round(time.Hour) != 7*24*time.Hour {
		t.Errorf("as asked: %+v until %v", renewed, answer.Expires)
	}
	if hash := renewed.Hash(); !bytes.Equal(n.Access().Sites().ByName("shop").Invitation, hash[:]) {
		t.Error("the log does not have the newest code")
	}
	if _, again := siteCode(t, s, "/v1/sites/shop/renew", `{}`); again.Follow || !slices.Equal(again.Addresses, renewed.Addresses) {
		t.Errorf("the addresses are not kept: %+v", again)
	}
	if _, reset := siteCode(t, s, "/v1/sites/shop/renew", `{"addresses":[]}`); !reset.Follow || !slices.Equal(reset.Addresses, code.Addresses) {
		t.Errorf("with an empty list: %+v", reset)
	}
}

func TestSiteRefusals(t *testing.T) {
	n := nodetest.New()
	s := newServer(t, n)
	joinSite(t, s, n, "shop")
	for _, c := range []struct {
		request, body, key string
		status             int
		detail             string
	}{
		{"POST /v1/sites", `{"name":"Shop 17"}`, "", 400, "a-z 0-9"},
		{"POST /v1/sites", `{"name":"shop"}`, "", 409, "printq site renew shop"},
		{"POST /v1/sites", `{"name":"a","addresses":["print.invalid"]}`, "", 400, "HOST:PORT"},
		{"POST /v1/sites", `{"name":"a","addresses":["192.0.2.999:443"]}`, "", 400, "0 to 255"},
		{"POST /v1/sites", `{"name":"a","addresses":[` + strings.Repeat(`"h:1",`, 16) + `"h:1"]}`, "", 400, "at most 16"},
		{"POST /v1/sites", `{"name":"a","expires_in":"91d"}`, "", 400, "expires_in"},
		{"POST /v1/sites", `{"name":"a","expires_in":"0s"}`, "", 400, "expires_in"},
		{"POST /v1/sites/none/renew", "", "", 404, api.ProblemNoSite},
		{"GET /v1/sites/none", "", "", 404, api.ProblemNoSite},
		{"GET /v1/sites/%ff", "", "", 400, "a-z 0-9"},
		{"DELETE /v1/sites/none", "", "", 404, api.ProblemNoSite},
		{"POST /v1/sites/shop/renew", "", "k", 201, "pqsite"},
		{"POST /v1/sites/shop/renew", "", "k", 409, api.ProblemRepeated},
		{"DELETE /v1/sites/shop", "", "k", 204, ""},
		{"DELETE /v1/sites/shop", "", "k", 204, ""},
	} {
		method, path, _ := strings.Cut(c.request, " ")
		if w := ask(s, method, path, c.body, api.HeaderKey+": "+c.key); w.Code != c.status || !strings.Contains(w.Body.String(), c.detail) {
			t.Errorf("%s %.60s: %d %s", c.request, c.body, w.Code, w.Body)
		}
	}
}

func TestSiteStates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, silent := nodetest.New(), false
		s := newServer(t, n, func(o *Options) {
			o.SiteConnections = func(ctx context.Context) (map[string]sitehub.Connection, error) {
				if silent {
					<-ctx.Done()
					return nil, ctx.Err()
				}
				c := sitehub.Connection{Since: time.Now(), From: "192.0.2.1"}
				return map[string]sitehub.Connection{"b": c, "d": {Refusal: "(old)"}, "e": c, "f": c}, nil
			}
		})
		siteCode(t, s, "/v1/sites", `{"name":"a"}`)
		var key []byte
		for _, name := range []string{"b", "c", "d", "e", "f"} {
			key = joinSite(t, s, n, name)
		}
		n.Commit(&queuepb.Command{Body: &queuepb.Command_ObserveSites{ObserveSites: &queuepb.ObserveSites{Absent: []string{"d", "e"}}}})
		n.Commit(&queuepb.Command{Body: &queuepb.Command_StopSite{StopSite: &queuepb.StopSite{Name: "f", Key: key}}})
		n.SetPrinter("pool", &queuepb.PrinterSettings{Devices: []string{"file:/1?site=b", "file:/1?site=c", "file:/2?site=b"}})
		for _, want := range []string{
			"invited[] connected192.0.2.1[pool] connecting[pool] absent(old)[] connected192.0.2.1[] cloned[] 0s",
			"invited[] joined[pool] joined[pool] absent[] absent[] cloned[] 2s",
		} {
			var list api.Sites
			start, got := time.Now(), ""
			w := ask(s, "GET", "/v1/sites", "")
			checkResponse(t, openapiDocument(t), "GET", "/v1/sites", w)
			json.Unmarshal(w.Body.Bytes(), &list)
			for _, site := range list.Sites {
				got += fmt.Sprintf("%s%s%v ", site.State, site.From+site.Refusal, site.Printers)
			}
			if got += time.Since(start).String(); got != want {
				t.Errorf("got  %s\nwant %s", got, want)
			}
			silent = true
		}
		metrics := ask(s, "GET", "/metrics", "").Body.String()
		if !strings.Contains(metrics, `printq_sites{state="absent"} 2`) || !strings.Contains(metrics, `printq_site_down{site="f",state="cloned"} 1`) ||
			strings.Count(metrics, "printq_site_down{") != 4 {
			t.Errorf("the metrics are\n%s", metrics)
		}
	})
}

func TestJobsOfASite(t *testing.T) {
	n := nodetest.New()
	s := newServer(t, n)
	for _, name := range []string{"a", "b"} {
		joinSite(t, s, n, name)
		n.SetPrinter("till-"+name, &queuepb.PrinterSettings{Devices: []string{"file:/1?site=" + name, "file:/2?site=" + name}})
	}
	n.SetPrinter("alias", &queuepb.PrinterSettings{AliasOf: "till-a"})
	n.Commit(&queuepb.Command{Body: &queuepb.Command_ObserveSites{ObserveSites: &queuepb.ObserveSites{Absent: []string{"a"}}}})
	for _, printer := range []string{"till-a", "till-b", "alias"} {
		n.AddJobs(printer, "ada", queue.Pending)
	}
	var list api.Jobs
	json.Unmarshal(ask(s, "GET", "/v1/jobs?site=a", "").Body.Bytes(), &list)
	if len(list.Jobs) != 2 || list.Jobs[0].Printer != "alias" || list.Jobs[1].Printer != "till-a" {
		t.Errorf("the jobs are %+v", list.Jobs)
	}
	if w := ask(s, "GET", "/v1/jobs?site=c", ""); w.Code != 400 {
		t.Errorf("an unknown site: %d %s", w.Code, w.Body)
	}
	waiting := func(count string) {
		t.Helper()
		const field = `"waiting_jobs":`
		for path, name := range map[string]string{"/metrics": `printq_site_waiting_jobs{site="a"} `, "/v1/sites/a": field, "/v1/watch": field} {
			if body := ask(newServer(t, n), "GET", path, "").Body.String(); !strings.Contains(body, name+count) {
				t.Errorf("%s does not count %s jobs:\n%s", path, count, body)
			}
		}
	}
	waiting("2")
	n.SetPrinter("idle", &queuepb.PrinterSettings{Devices: []string{"file:/3?site=a"}})
	n.Commit(&queuepb.Command{Body: &queuepb.Command_RedirectPrinter{RedirectPrinter: &queuepb.RedirectPrinter{Name: "till-a", To: "till-b"}}})
	waiting("0")
}

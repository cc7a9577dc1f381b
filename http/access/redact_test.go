package access_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	nethttp "net/http"
	"net/url"
	"strings"
	"testing"

	"printq/http/access"
	"printq/http/api"
	"printq/http/lpd"
	"printq/http/raw"
	"printq/http/tcpserver/tcpservertest"
	"printq/printer/document"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestTokenInTextsOverHTTP(t *testing.T) {
	w := newWorld(t)
	token := w.tokens["bob"].String()
	texts := "?user=" + token + "&name=for+" + token + ".pdf&job-account-id=" + token
	if a := w.ask(callers["bob"], "POST", "/v1/printers/p/jobs"+texts, "x", document.PDF); a.Code != 201 {
		t.Fatal(a.Body)
	}
	cause := fmt.Sprintf(`{"for":%q,"why":%[1]q}`, token)
	if a := w.ask(callers["bob"], "POST", "/v1/jobs/3/cancel", cause, "application/json"); a.Code >= 300 {
		t.Fatal(a.Body)
	}
	if a := w.ask(callers["admin"], "GET", "/v1/jobs/1/document?why="+token, "", ""); a.Code != 200 {
		t.Fatal(a.Body)
	}
	j := w.job(t, 3)
	if j.User != "bob" || !strings.HasPrefix(j.Name, "for [token:") || !strings.HasSuffix(j.Name, "].pdf") || strings.Contains(j.String(), token) {
		t.Errorf("the job is %v", j)
	}
	audit := w.ask(callers["auditor"], "GET", "/v1/log?from=1", "", "").Body.String()
	if strings.Contains(audit, token) || !strings.Contains(audit, "[token:") {
		t.Errorf("the audit log is %s", audit)
	}
}

func TestTokenAsKey(t *testing.T) {
	w := newWorld(t)
	first, second := access.NewToken().String(), access.NewToken().String()
	large := strings.Repeat("x", queue.MaxInline+1) // its printer is checked before it is stored
	handler, key := w.handler, ""
	w.handler = nethttp.HandlerFunc(func(out nethttp.ResponseWriter, r *nethttp.Request) {
		if r.URL.Path == "/v1/printers/q/jobs" {
			r.Header.Set(api.HeaderKey, key)
		}
		handler.ServeHTTP(out, r)
	})
	submit := func(with string, want uint64) {
		t.Helper()
		key = with
		a := w.ask(callers["bob"], "POST", "/v1/printers/q/jobs", large, document.PDF)
		var j api.Job
		if err := json.Unmarshal(a.Body.Bytes(), &j); err != nil || j.ID != want {
			t.Fatalf("got %d %s, want job %d", a.Code, a.Body, want)
		}
		if stored := w.job(t, want).String(); strings.Contains(stored, key) {
			t.Errorf("the job is %s", stored)
		}
	}
	submit(first, 3)
	submit(second, 4)
	submit(first, 3)
	for _, parameter := range []string{"key", "with_key"} {
		a := w.ask(callers["bob"], "GET", "/v1/jobs?"+url.Values{parameter: {first}}.Encode(), "", "")
		var list api.Jobs
		if err := json.Unmarshal(a.Body.Bytes(), &list); err != nil || len(list.Jobs) != 1 || list.Jobs[0].ID != 3 {
			t.Errorf("%s finds %s", parameter, a.Body)
		}
	}
	// A retry also finds its job if a new job would be refused.
	for _, step := range [][2]string{{"POST", "/v1/jobs/3/cancel"}, {"POST", "/v1/jobs/4/cancel"}, {"DELETE", "/v1/printers/q"}} {
		if a := w.ask(callers["administrator"], step[0], step[1], "", ""); a.Code >= 300 {
			t.Fatal(a.Body)
		}
	}
	submit(first, 3)
}

func TestTokenInTextsOverTCP(t *testing.T) {
	n, logger := tcpservertest.New("p"), slog.New(slog.DiscardHandler)
	gate, err := access.New(access.Options{Node: n, Trial: true, Logger: logger})
	if err != nil {
		t.Fatal(err)
	}
	n.Commit(&queuepb.Command{Body: &queuepb.Command_AllowNetwork{AllowNetwork: &queuepb.AllowNetwork{Printer: "p", Network: "127.0.0.1/32"}}})
	spooler, err := lpd.New(lpd.Options{Node: n, Access: gate, Logger: logger})
	if err != nil {
		t.Fatal(err)
	}
	port, err := raw.New(raw.Options{Node: n, Access: gate, Printer: "p", Logger: logger})
	if err != nil {
		t.Fatal(err)
	}
	lpdAddr, _ := tcpservertest.Serve(t, spooler.Serve)
	rawAddr, _ := tcpservertest.Serve(t, port.Serve)

	token := access.NewToken().String()
	control := fmt.Sprintf("Hdesk\nP%s\nJ%[1]s\nldfA001desk\n", token)
	talk(t, "127.0.0.1", lpdAddr, fmt.Sprintf("\x02p\n\x02%d cfA001desk\n%s\x00\x031 dfA001desk\nx\x00", len(control), control))
	talk(t, "127.0.0.1", rawAddr, "\x1b%-12345X@PJL JOB NAME=\""+token+"\"\r\n@PJL ENTER LANGUAGE=PCL\r\n\x1bEx")
	for id := uint64(1); id <= 2; id++ {
		j, err := n.Job(id)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasPrefix(j.Name, "[token:") || strings.Contains(j.Job.String(), token) {
			t.Errorf("job %d is %v", id, j.Job)
		}
	}
	if answer := talk(t, "127.0.0.1", lpdAddr, "\x05p "+token+" 1\n"); !strings.Contains(answer, "job 1 removed") {
		t.Errorf("the sender cannot remove its job: %q", answer)
	}
}

func BenchmarkAllowSubmit(b *testing.B) {
	w := newWorld(b)
	ctx := access.With(b.Context(), w.gate.At(&net.TCPAddr{IP: net.IPv4(10, 1, 2, 3)}, queue.ViaRaw))
	m := &queuepb.Submit{Printer: "p", Name: "order 1042", User: "ann", Key: "order-1042", Format: document.PDF, Intake: new(queuepb.Intake)}
	cmd := &queuepb.Command{Body: &queuepb.Command_Submit{Submit: m}}
	b.ReportAllocs()
	for b.Loop() {
		if err := w.gate.Allow(ctx, cmd); err != nil {
			b.Fatal(err)
		}
	}
}

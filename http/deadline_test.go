package http

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/http/rest/call"
	"printq/node"
	"printq/queue/queuepb"
)

func deadlineIn(d time.Duration) string {
	return api.HeaderDeadline + ": " + time.Now().Add(d).Format("2006-01-02T15:04:05.000Z07:00")
}

// A sleeper hangs for a minute between taking a command and proposing it.
type sleeper struct{ *nodetest.Node }

func (s sleeper) Propose(ctx context.Context, cmd *queuepb.Command, payload []byte) (node.Answer, error) {
	time.Sleep(time.Minute)
	return s.Node.Propose(ctx, cmd, payload)
}

func TestDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodetest.New("p")
		s, hung := newServer(t, n), newServer(t, sleeper{n})
		for _, target := range []string{"/v1/printers/p/jobs?hold=true", "/v1/jobs/1/release", "/v1/printers/p/reject"} {
			key, lines := api.HeaderKey+": "+target, n.Stats().Lines
			p := decodeAs[api.Problem](t, ask(hung, "POST", target, "{}", key, deadlineIn(10*time.Second)))
			if p.Type != api.ProblemLate || p.Status != 409 || p.Outcome != api.OutcomeNone || n.Stats().Lines != lines {
				t.Errorf("%s at a member that hangs: %+v, and %d new lines", target, p, n.Stats().Lines-lines)
			}
			deadline := deadlineIn(10 * time.Second)
			first, again := ask(s, "POST", target, "{}", key, deadline), ask(hung, "POST", target, "{}", key, deadline)
			if first.Code >= 300 || again.Code != first.Code || again.Header().Get(api.HeaderRepeated) == "" {
				t.Errorf("%s: %d in time, and then %d %s", target, first.Code, again.Code, again.Body)
			}
		}
	})
}

func TestDeadlineOutsideTheLog(t *testing.T) {
	n := nodetest.New("p")
	s := newServer(t, n, strict(t, n))
	for _, target := range []string{call.SessionPath, "/v1/sign-in"} {
		w := ask(s, "POST", target, "", bearer(ann(n)), deadlineIn(-time.Second))
		if decodeAs[api.Problem](t, w).Type != api.ProblemLate || len(w.Result().Cookies()) > 0 {
			t.Errorf("%s: %d %s, with the cookies %v", target, w.Code, w.Body, w.Result().Cookies())
		}
	}
	if w := ask(newServer(t, n), "POST", "/v1/leader/transfer", "", deadlineIn(-time.Second)); w.Code != 409 {
		t.Errorf("a late transfer: %d %s", w.Code, w.Body)
	}
	_, session := signInAs(t, s, ann(n))
	ask(s, "DELETE", call.SessionPath, "", bearer(session.Pass), deadlineIn(-time.Second)) // better late than never
	wantUser(t, s, "", bearer(session.Pass))
}

func TestDeadlineHeaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(t, nodetest.New("p"))
		for _, text := range []string{"10s", "1767323045000", "2026-01-02 03:04:05", "0001-01-01T00:00:00Z", "9999-01-01T00:00:00Z"} {
			if w := ask(s, "POST", "/v1/printers/p/pause", "", api.HeaderDeadline+": "+text); w.Code != 400 || !strings.Contains(w.Body.String(), api.HeaderDeadline) {
				t.Errorf("%s: %d %s", text, w.Code, w.Body)
			}
		}
		const origin = "Origin: http://127.0.0.1:1"
		preflight := ask(s, "OPTIONS", call.SessionPath, "", origin, "Access-Control-Request-Method: POST", "Access-Control-Request-Headers: "+api.HeaderDeadline).Header()
		h := ask(s, "GET", "/readyz", "", origin).Header()
		if h.Get(api.HeaderTime) != "2000-01-01T00:00:00.000Z" || !strings.Contains(h.Get("Access-Control-Expose-Headers"), api.HeaderTime) ||
			!strings.Contains(preflight.Get("Access-Control-Allow-Headers"), api.HeaderDeadline) {
			t.Errorf("a preflight has the headers %v, and a response %v", preflight, h)
		}
	})
}

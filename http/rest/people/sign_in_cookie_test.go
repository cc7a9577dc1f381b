package people

import (
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/access/oidc"
	"printq/http/nodetest"
	"printq/http/rest/call"
)

func TestProviderTakesTooLong(t *testing.T) {
	n := nodetest.New()
	h := New(&call.Member{Access: nodetest.Open(n)}, n, nil, false)
	synctest.Test(t, func(t *testing.T) {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", callbackPath+"?state=s", nil)
		if err := h.keepAttempt(&call.Response{ResponseWriter: w}, r, pendingSignIn{Attempt: oidc.Attempt{State: "s"}, Page: "#/jobs"}); err != nil {
			t.Fatal(err)
		}
		r.AddCookie(w.Result().Cookies()[0])
		for _, step := range []struct {
			wait  time.Duration
			valid bool
		}{{attemptTime - time.Second, true}, {time.Second, false}} {
			time.Sleep(step.wait)
			if p, err := h.takeAttempt(&call.Response{ResponseWriter: w}, r); (err == nil) != step.valid || p.Page != "#/jobs" {
				t.Errorf("after %v more: the page is %q, and the error %v", step.wait, p.Page, err)
			}
		}
	})
}

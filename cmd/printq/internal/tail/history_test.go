package tail

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"printq/http/api"
	"printq/http/client"
)

func TestChainAcrossGap(t *testing.T) {
	for fields, ok := range map[string]bool{
		`"seq":100000002,"type":"restored","after":2`:      true,
		`"seq":100000002,"type":"restored","after":1`:      false,
		`"seq":100000002,"type":"restored","after":3`:      false,
		`"seq":100000002,"type":"restored"`:                false,
		`"seq":100000002,"type":"job-reordered","after":2`: false,
		`"seq":1,"type":"restored","after":2`:              false,
	} {
		body, prev := "", Start
		for _, fields := range []string{`"seq":1`, `"seq":2`, fields, `"seq":100000003`} {
			prev = fmt.Sprintf("%x", sha256.Sum256([]byte(prev+"{"+fields+"}")))
			body += fmt.Sprintf("{%s,\"hash\":%q}\n", fields, prev)
		}
		if n := len(verified([]byte(body))); ok && n != 4 || !ok && n != 2 {
			t.Errorf("%s: %d lines verify", fields, n)
		}
	}
}

// A follower resumes with the hash of its last line or bookmark.
func TestFollowerResumesWithHash(t *testing.T) {
	type exchange struct {
		query  string
		status int
		body   string
	}
	exchanges := []exchange{
		{"follow=true&from=2&hash=a", 200, `{"seq":2,"hash":"b"}`},
		{"follow=true&from=3&hash=b", 200, `{"bookmark":2}`},
		{"follow=true&from=3&hash=b", 200, `{"bookmark":5}`},
		{"follow=true&from=6", 200, `{"bookmark":9,"hash":"c"}`},
		{"follow=true&from=10&hash=c", 409, `{"title":"Other","type":"` + api.ProblemOtherHistory + `"}`},
	}
	due := make(chan exchange, len(exchanges))
	for _, e := range exchanges {
		due <- e
	}
	close(due)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		e := <-due
		if r.URL.RawQuery != e.query {
			t.Errorf("asked for %s, want %s", r.URL.RawQuery, e.query)
			e.status = http.StatusGone
		}
		w.WriteHeader(e.status)
		_, _ = io.WriteString(w, e.body+"\n")
	}))
	defer s.Close()
	c, err := client.New(s.URL, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	var got []uint64
	err = c.Tail(t.Context(), client.TailOptions{From: 2, Hash: "a", Follow: true}, func(l client.Line) error { got = append(got, l.Seq); return nil })
	if p, ok := errors.AsType[*api.Problem](err); !ok || p.Type != api.ProblemOtherHistory || !slices.Equal(got, []uint64{2}) {
		t.Errorf("lines %v, %v", got, err)
	}
}

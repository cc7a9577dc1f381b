package notify

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/internal/wait"
	"printq/queue"
	"printq/queue/queuepb"
)

// hookTest runs a Notifier in virtual time, with one event. The receiver answers the first request with a status and headers,
// after a delay, and accepts the others. It sends the time of each request.
func hookTest(t *testing.T, first string, delay time.Duration, test func(*testing.T, *fakeNode, <-chan time.Time)) {
	synctest.Test(t, func(t *testing.T) {
		n := &fakeNode{target: &queue.Target{Settings: &queuepb.TargetSettings{Url: "http://hook.invalid"}}, lines: []queue.Line{jobLine(t, 1, "completed")}}
		notifier, requests := newNotifier(t, n), make(chan time.Time, 100)
		notifier.dialer = func(string) (net.Conn, error) {
			client, server := net.Pipe()
			go func(status string, delay time.Duration) {
				defer server.Close()
				if r, err := http.ReadRequest(bufio.NewReader(server)); err == nil {
					io.Copy(io.Discard, r.Body)
					requests <- time.Now()
					time.Sleep(delay)
					fmt.Fprintf(server, "HTTP/1.0 %s\r\n\r\n", strings.ReplaceAll(status, "|", "\r\n"))
				}
			}(first, delay)
			first, delay = "200 OK", 0
			return client, nil
		}
		go notifier.Run(t.Context())
		test(t, n, requests)
	})
}

func TestPauseAfterStatus(t *testing.T) {
	const soon = 100 * time.Millisecond
	for status, want := range map[string]time.Duration{
		"500": soon, "408": soon, "503|Retry-After: soon": soon, "503|Retry-After: -5": soon,
		"429": throttlePause, "429|Retry-After: 2": 2 * time.Second, "503|Retry-After: 300": 5 * time.Minute,
		"503|Retry-After: 99999999999999999999999":                                           wait.LongestAsked,
		"503|Retry-After: Sat, 01 Jan 2000 00:10:01 GMT":                                     10 * time.Minute,
		"503|Retry-After: Fri, 31 Dec 1999 00:10:00 GMT":                                     soon,
		"503|Retry-After: Fri, 31 Dec 1999 00:10:00 GMT|Date: Fri, 31 Dec 1999 00:08:00 GMT": 2 * time.Minute,
		"404": routePause, "302": routePause, "400": wait.RefusalPause, "401|Retry-After: 1": wait.RefusalPause,
	} {
		hookTest(t, status, 0, func(t *testing.T, _ *fakeNode, requests <-chan time.Time) {
			first := <-requests
			if got := (<-requests).Sub(first); got < want || got > want*5/4 {
				t.Errorf("%s: the pause is %v, want %v", status, got, want)
			}
		})
	}
}

func TestGoneStopsUntilATest(t *testing.T) {
	hookTest(t, "410", 0, func(t *testing.T, n *fakeNode, requests <-chan time.Time) {
		time.Sleep(3 * time.Hour)
		if len(requests) != 1 || !strings.Contains(n.failure(), "410 Gone, so sending has stopped") {
			t.Errorf("%d requests, and the failure %q", len(requests), n.failure())
		}
		n.tested()
		time.Sleep(3 * tick)
		if len(requests) != 2 || n.failure() != "" {
			t.Errorf("after a test: %d requests, and the failure %q", len(requests), n.failure())
		}
	})
}

func TestSlowReceiverGetsOneCopy(t *testing.T) {
	hookTest(t, "200", time.Minute, func(t *testing.T, _ *fakeNode, requests <-chan time.Time) {
		time.Sleep(10 * time.Minute)
		if len(requests) != 1 {
			t.Errorf("%d requests", len(requests))
		}
	})
}

func TestSlackMessages(t *testing.T) {
	n := newNotifier(t, nil)
	n.Link = "https://q"
	hook := n.newWebhook(&queuepb.TargetSettings{Url: "https://hook.invalid", Slack: true})
	for want, e := range map[string]event{
		"Job 7 at printer `_a_` is completed. https://q/console/#/jobs/7": {Type: "job.completed", Data: data{Job: 7, Printer: "_a_"}},
		"Job 7 at printer `a` is completed, but pages may be missing":     {Type: "job.completed", Data: data{Job: 7, Printer: "a", Doubt: &doubt{}}},
		"is held (`???channel???here???a??http???b?`). ":                  {Type: "job.failed", Data: data{Reason: "` @channel<!!here>\n[a](http://b)"}},
		"is in doubt": {Type: "job.in_doubt"}, "was canceled": {Type: "job.canceled"}, "was aborted": {Type: "job.aborted"},
		"was restored": {Type: "cluster.restored"}, "were deleted": {Type: "events.lost"}, "a test": {Type: "test"},
	} {
		r, err := hook.request(t.Context(), &e, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		var body map[string]string
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil || len(body) != 1 || !strings.Contains(body["text"], want) {
			t.Errorf("got %q, %v; want %q", body, err, want)
		}
	}
}

func TestWordsOfATest(t *testing.T) {
	for _, c := range []struct {
		status int
		slack  bool
		want   string
	}{
		{410, false, "the receiver answers 410 Gone"},
		{400, false, "the receiver answers 400 Bad Request: if it is Slack or Mattermost, remove the target with printq notify rm, and add it again with --format slack"},
		{400, true, "the receiver answers 400 Bad Request"},
	} {
		url, _ := receiver(t, func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "hidden", c.status) })
		if err := newNotifier(t, nil, "127.0.0.1").Test(t.Context(), &queuepb.TargetSettings{Url: url, Slack: c.slack}); fmt.Sprint(err) != c.want {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

package notify

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/node"
	"printq/printer/reach"
	"printq/queue"
	"printq/queue/queuepb"
)

// A fakeNode leads in term 1, and has one target.
type fakeNode struct {
	Node
	lines []queue.Line

	mu         sync.Mutex
	target     *queue.Target
	lose       int // so many decisions
	decisions  int
	stopped    []queue.StoppedPrinter
	sites      []queue.TroubledSite
	conditions []queue.DeviceCondition
	password   string
	barriers   int
	// deposed means that the others have elected a leader. Only a barrier finds that out.
	deposed bool
	// cutOff makes barriers fail.
	cutOff bool
	// answering is called when the majority has answered a barrier.
	answering func()
}

func (n *fakeNode) Targets() ([]*queue.Target, uint64, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return []*queue.Target{proto.CloneOf(n.target)}, 1, nil
}

func (n *fakeNode) StuckJobs() ([]queue.StuckJob, error) { return nil, nil }

func (n *fakeNode) Leads(uint64) bool { return true }

func (n *fakeNode) Barrier(context.Context) (at node.Position, err error) {
	n.mu.Lock()
	n.barriers++
	if at.Term = 1; n.deposed {
		at.Term = 2
	}
	if n.cutOff {
		err = node.ErrNoQuorum
	}
	n.mu.Unlock()
	if n.answering != nil {
		n.answering()
	}
	return at, err
}

// with calls f under the node's lock.
func (n *fakeNode) with(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
}

func (n *fakeNode) Decide(_ uint64, c *queuepb.Command) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.decisions++; n.decisions > n.lose {
		m := c.GetNotified()
		n.target.Cursor, n.target.FailingSince, n.target.Failure = m.Cursor, m.FailingSince, m.Failure
		n.target.Told = slices.DeleteFunc(slices.Concat(n.target.Told, m.Began), func(key string) bool { return slices.Contains(m.Ended, key) })
		slices.Sort(n.target.Told)
	}
	return true
}

func (n *fakeNode) OldestLine() uint64 { return n.lines[0].Seq }

func (n *fakeNode) Lines(seq uint64, limit int) ([]queue.Line, error) {
	if seq < n.OldestLine() {
		return nil, node.ErrTrimmed
	}
	lines := n.lines[seq-n.OldestLine():]
	return lines[:min(len(lines), limit)], nil
}

func (n *fakeNode) WaitLines(ctx context.Context, seq uint64) error {
	if seq > n.lines[len(n.lines)-1].Seq {
		<-ctx.Done()
	}
	return ctx.Err()
}

// newNotifier returns one that may connect to the given networks. Without any, it may not connect to this host.
func newNotifier(t *testing.T, n Node, nets ...string) *Notifier {
	policy, err := reach.New(reach.Options{Nets: nets, Secrets: map[string]string{"smtp://ann@mail.invalid:587": "hidden"}})
	if err != nil {
		t.Fatal(err)
	}
	return &Notifier{Node: n, Member: 3, Policy: policy, Password: policy.Secret, Logger: slog.New(slog.DiscardHandler)}
}

func jobLine(t *testing.T, seq int, state string) queue.Line {
	return lineOf(t, fmt.Sprintf(`{"seq":%d,"type":"done","printer":"p","job":1,"state":%q,"hash":"aa"}`, seq, state))
}

// receiver starts a server that counts its requests.
func receiver(t *testing.T, h http.HandlerFunc) (url string, requests *atomic.Int32) {
	requests = new(atomic.Int32)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { requests.Add(1); h(w, r) }))
	t.Cleanup(s.Close)
	return s.URL, requests
}

func accept(http.ResponseWriter, *http.Request) {}

// TestProgressIsRecorded runs for an hour with a receiver that the address rules forbid.
func TestProgressIsRecorded(t *testing.T) {
	url, requests := receiver(t, accept)
	synctest.Test(t, func(t *testing.T) {
		n := &fakeNode{
			target: &queue.Target{Settings: &queuepb.TargetSettings{Name: "hook", Url: url + "/hidden"}}, lose: 2,
			lines: []queue.Line{jobLine(t, 1, "pending"), jobLine(t, 2, "completed"), jobLine(t, 3, "pending")},
		}
		notifier := newNotifier(t, n)
		go notifier.Run(t.Context())
		time.Sleep(alarmAfter / 2)
		if alarms := notifier.Alarms(); len(alarms) > 0 {
			t.Errorf("too early: %q", alarms)
		}
		time.Sleep(time.Hour)
		if alarms := notifier.Alarms(); len(alarms) != 1 || !strings.Contains(alarms[0], "--device-net") || strings.Contains(alarms[0], "hidden") {
			t.Errorf("alarms: %q", alarms)
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		if n.target.Cursor != 1 || n.decisions != n.lose+1 || requests.Load() != 0 {
			t.Errorf("the cursor is %d after %d decisions and %d requests", n.target.Cursor, n.decisions, requests.Load())
		}
	})
}

func TestPausesAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &worker{Notifier: newNotifier(t, &fakeNode{}), target: &queue.Target{Settings: &queuepb.TargetSettings{}}, term: 1}
		start, attempts := time.Now(), 0
		w.retry(t.Context(), func() error {
			if attempts++; time.Since(start) < time.Hour {
				return io.EOF
			}
			return nil
		})
		if took := time.Since(start); took > time.Hour+75*time.Second || attempts > 75 || w.failingSince != 0 {
			t.Errorf("%d attempts in %v, failing since %d", attempts, took, w.failingSince)
		}
	})
}

func TestTrimmedLinesAreReported(t *testing.T) {
	w := &worker{
		Notifier: newNotifier(t, &fakeNode{lines: []queue.Line{jobLine(t, 50, "completed")}}),
		target:   &queue.Target{Settings: &queuepb.TargetSettings{}}, cursor: 9,
	}
	steps, err := w.nextSteps()
	if err != nil || len(steps) != 2 {
		t.Fatalf("%v, %v", steps, err)
	}
	if lost := steps[0]; lost.seq != 49 || lost.event.Type != "events.lost" || !reflect.DeepEqual(lost.event.Data, data{After: 9, Seq: 49}) || lost.event.id == steps[1].event.id {
		t.Errorf("got %+v, then %+v", lost.event, steps[1].event)
	}
}

// echo returns the address of a server that answers with the request itself.
func echo(t *testing.T) string {
	url, _ := receiver(t, func(w http.ResponseWriter, r *http.Request) {
		conn, _, _ := http.NewResponseController(w).Hijack()
		defer conn.Close()
		fmt.Fprintf(conn, "POST %s HTTP/1.1\r\n\r\n", r.URL)
	})
	return url
}

func TestWebhookResponses(t *testing.T) {
	elsewhere, diverted := receiver(t, accept)
	serve := func(h http.HandlerFunc) string { url, _ := receiver(t, h); return url }
	for url, want := range map[string]string{
		serve(accept): "",
		serve(func(w http.ResponseWriter, _ *http.Request) { // a body without an end
			for _, err := w.Write(nil); err == nil; _, err = w.Write(make([]byte, 4096)) {
			}
		}): "",
		strings.Replace(serve(func(w http.ResponseWriter, r *http.Request) {
			if _, password, _ := r.BasicAuth(); password != "hidden" {
				w.WriteHeader(http.StatusUnauthorized)
			}
		}), "//", "//ann:hidden@", 1): "",
		serve(func(w http.ResponseWriter, r *http.Request) { http.Error(w, r.URL.Path, 500) }): "500 Internal Server Error",
		serve(func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, elsewhere, http.StatusTemporaryRedirect)
		}): "redirects are not followed",
		serve(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("X", strings.Repeat("x", 2*maxResponse)) }): "protocol",
		echo(t): "protocol",
		strings.Replace(serve(accept), "http", "https", 1): "protocol",
	} {
		err := newNotifier(t, nil, "127.0.0.1").Test(t.Context(), &queuepb.TargetSettings{Url: url + "/hidden?key=hidden"})
		if (err == nil) != (want == "") || err != nil && (!strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hidden")) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	if diverted.Load() != 0 {
		t.Error("a redirect was followed")
	}
}

// TestAddressIsCheckedWhenDialing uses a name, which Prepare cannot judge.
func TestAddressIsCheckedWhenDialing(t *testing.T) {
	url, requests := receiver(t, accept)
	_, port, _ := net.SplitHostPort(strings.TrimPrefix(url, "http://"))
	for _, s := range []*queuepb.TargetSettings{{Url: "http://localhost:" + port}, {Url: "smtp://localhost:" + port, Mail: &queuepb.MailSettings{}}} {
		if err := newNotifier(t, nil).Test(t.Context(), s); err == nil || !strings.Contains(err.Error(), "is on this host") || requests.Load() != 0 {
			t.Errorf("%s: %v", s.Url, err)
		}
	}
}

// TestPrepare opens no connection.
func TestPrepare(t *testing.T) {
	mail := func(to string, delay time.Duration, link string) *queuepb.MailSettings {
		return &queuepb.MailSettings{From: "printq <q@example.org>", To: []string{to}, Delay: int64(delay), Link: link}
	}
	good := func() *queuepb.MailSettings { return mail("a@example.org", 0, "") }
	for _, c := range []struct {
		url  string
		mail *queuepb.MailSettings
		want string // the address that is shown, or a part of the error
	}{
		{"HTTPS://ann:hidden@hook.invalid:8443/hidden?hidden", nil, "https://hook.invalid:8443"},
		{"smtp://ann@mail.invalid:587", good(), "smtp://mail.invalid:587"},
		{"hook.invalid/hidden", nil, "such as https://HOST/PATH"},
		{"https://hook.invalid/%hidden", nil, "such as https://HOST/PATH"},
		{"https://%ff.invalid/", nil, "such as https://HOST/PATH"},
		{"https://hook.invalid:99999/hidden", nil, "port must be"},
		{"http://127.0.0.1/hidden", nil, "--device-net"},
		{"https://hook.invalid", good(), "a webhook has no sender"},
		{"https://hook.invalid", &queuepb.MailSettings{JobNames: true}, "https://hook.invalid"},
		{"smtp://mail.invalid", nil, "needs a sender"},
		{"smtp://ann:hidden@mail.invalid", good(), "must not contain the password"},
		{"smtp://bob@mail.invalid", good(), `"smtp://bob@mail.invalid:25 PASSWORD"`},
		{"smtp://ann@mail.invalid:587?starttls=off", good(), "never sent without TLS"},
		{"smtp://mail.invalid?tls=1", good(), "starttls=required"},
		{"smtp://mail.invalid", mail("a@example.org\r\nBcc: b@example.org", 0, ""), "not a mail address"},
		{"smtp://mail.invalid", mail("a@example.org", time.Millisecond, ""), "delay must be"},
		{"smtp://mail.invalid", mail("a@example.org", 0, "javascript:1"), "link must be"},
	} {
		s := &queuepb.TargetSettings{Url: c.url, Mail: c.mail}
		err := newNotifier(t, nil).Prepare(s)
		if err == nil && (s.Address != c.want || (len(s.Secret) == 32) == strings.HasPrefix(c.url, "smtp") || s.JobNames != c.mail.GetJobNames()) ||
			err != nil && (!strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "hidden")) {
			t.Errorf("%s: got %q, %v; want %q", c.url, s.Address, err, c.want)
		}
	}
}

package notify

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"net/mail"
	"net/textproto"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"printq/internal/wait"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

func (n *fakeNode) Troubles() ([]queue.StoppedPrinter, []queue.DoubtfulJob, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.stopped, nil, nil
}

func (n *fakeNode) TroubledSites() ([]queue.TroubledSite, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.sites, nil
}

func (n *fakeNode) Cluster() node.ClusterStatus { return node.ClusterStatus{} }

// stop makes these the stopped printers.
func (n *fakeNode) stop(names ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.stopped = nil
	for _, name := range names {
		n.stopped = append(n.stopped, queue.StoppedPrinter{Name: name, Serves: []string{name}})
	}
}

// tested records a successful test.
func (n *fakeNode) tested() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.target.Resumed++
}

func (n *fakeNode) failure() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.target.Failure
}

// A relay is a mail server in memory, after RFC 5321 §3.3. integration/notify has a real one.
type relay struct {
	mu sync.Mutex
	// The keys of replies and delays are SMTP commands, "" for the greeting, and "." for the final dot.
	// The reply "drop" ends the connection.
	replies     map[string]string
	delays      map[string]time.Duration
	connections int
	commands    []string
	mailboxes   map[string][]mail.Header
}

func newRelay() *relay {
	return &relay{replies: map[string]string{}, delays: map[string]time.Duration{}, mailboxes: map[string][]mail.Header{}}
}

func (r *relay) set(command, reply string, delay time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.replies[command], r.delays[command] = reply, delay
}

func (r *relay) dial(string) (net.Conn, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.connections++
	client, server := net.Pipe()
	go r.serve(textproto.NewConn(server))
	return pipe{client}, nil
}

type pipe struct{ net.Conn }

func (pipe) LocalAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }

func (r *relay) serve(c *textproto.Conn) {
	defer c.Close()
	var to []string
	for command, usual := "", "220 relay"; ; {
		if command == "DATA" {
			usual = "354 go on"
		}
		r.mu.Lock()
		reply, delay := cmp.Or(r.replies[command], usual), r.delays[command]
		r.commands = append(r.commands, command)
		r.mu.Unlock()
		if time.Sleep(delay); reply == "drop" || c.PrintfLine("%s", reply) != nil || command == "QUIT" {
			return
		}
		if address, is := strings.CutPrefix(command, "RCPT TO:"); is && reply[0] == '2' {
			to = append(to, strings.Trim(address, "<>"))
		}
		var err error
		if usual = "250 ok"; command == "DATA" && reply[0] == '3' {
			command, err = ".", r.deliver(c, to)
		} else {
			command, err = c.ReadLine()
		}
		if err != nil {
			return
		}
	}
}

func (r *relay) deliver(c *textproto.Conn, to []string) error {
	text, err := c.ReadDotBytes()
	if err != nil {
		return err
	}
	m, err := mail.ReadMessage(strings.NewReader(string(text)))
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, address := range to {
		r.mailboxes[address] = append(r.mailboxes[address], m.Header)
	}
	return err
}

// got returns a header of each mail that a recipient has.
func (r *relay) got(address, header string) (values []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, h := range r.mailboxes[address] {
		values = append(values, h.Get(header))
	}
	return values
}

func (r *relay) connected() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.connections
}

func mailTarget(url string, to ...string) *queuepb.TargetSettings {
	return &queuepb.TargetSettings{Name: "desk", Url: url, Printers: []string{"*"}, Mail: &queuepb.MailSettings{From: "q@example.org", To: to, Delay: int64(time.Second)}}
}

// mailTest runs a Notifier in virtual time, with the printer p stopped. Its first step comes after a second.
func mailTest(t *testing.T, s *queuepb.TargetSettings, test func(*testing.T, *fakeNode, *relay)) {
	synctest.Test(t, func(t *testing.T) {
		n, r := &fakeNode{target: &queue.Target{Settings: s}}, newRelay()
		n.stop("p")
		notifier := newNotifier(t, n)
		notifier.dialer = r.dial
		notifier.Password = func(string, string, string) (string, error) {
			n.mu.Lock()
			defer n.mu.Unlock()
			return n.password, nil
		}
		t.Cleanup(func() { time.Sleep(time.Hour) }) // for the relay's delays
		go notifier.Run(t.Context())
		test(t, n, r)
	})
}

const stoppedP, resolvedP = "printq: printer p is stopped", "printq: resolved: printer p is no longer stopped"

func TestSlowServerGetsOneCopy(t *testing.T) {
	mailTest(t, mailTarget("smtp://relay.invalid", "a@x"), func(t *testing.T, n *fakeNode, r *relay) {
		for _, command := range []string{"", "MAIL FROM:<q@example.org>", "RCPT TO:<a@x>", "QUIT"} {
			r.set(command, "", 4*time.Minute)
		}
		r.set(".", "", 9*time.Minute)
		time.Sleep(time.Hour)
		if got := r.got("a@x", "Subject"); len(got) != 1 || r.connected() != 1 || n.failure() != "" {
			t.Errorf("got %q over %d connections, and the failure %q", got, r.connected(), n.failure())
		}
	})
}

// A letter that may have arrived is repeated late, with its Message-ID, and is followed by its end.
func TestUnconfirmedLetter(t *testing.T) {
	for reply, delay := range map[string]time.Duration{"drop": 0, "250 late": dataTimeout + time.Minute} {
		mailTest(t, mailTarget("smtp://relay.invalid", "a@x"), func(t *testing.T, n *fakeNode, r *relay) {
			r.set(".", reply, delay)
			time.Sleep(delay + 3*time.Minute)
			if r.connected() != 1 || !strings.Contains(n.failure(), "may have delivered it") {
				t.Errorf("%s: %d connections, and the failure %q", reply, r.connected(), n.failure())
			}
			n.stop()
			r.set(".", "", 0)
			time.Sleep(time.Hour)
			subjects, ids := r.got("a@x", "Subject"), r.got("a@x", "Message-ID")
			if !slices.Equal(subjects, []string{stoppedP, stoppedP, resolvedP}) || ids[0] != ids[1] || ids[1] == ids[2] || n.failure() != "" {
				t.Errorf("%s: got %q with %q, and the failure %q", reply, subjects, ids, n.failure())
			}
		})
	}
}

func TestDeferredLetterKeepsItsID(t *testing.T) {
	mailTest(t, mailTarget("smtp://relay.invalid", "a@x"), func(t *testing.T, n *fakeNode, r *relay) {
		r.set(".", "451 later", 0)
		time.Sleep(time.Minute)
		if ids := r.got("a@x", "Message-ID"); len(ids) < 3 || len(slices.Compact(ids)) != 1 || !strings.HasSuffix(ids[0], "@example.org>") {
			t.Errorf("the attempts have %q", ids)
		}
	})
}

func TestRefusalPausesMail(t *testing.T) {
	for _, command := range []string{"", "MAIL FROM:<q@example.org>", "RCPT TO:<a@x>", "DATA", "."} {
		mailTest(t, mailTarget("smtp://relay.invalid", "a@x"), func(t *testing.T, n *fakeNode, r *relay) {
			r.set(command, "554 no", 0)
			time.Sleep(wait.RefusalPause)
			if r.connected() != 1 || !strings.Contains(n.failure(), "554 no") {
				t.Errorf("%q: %d connections, and the failure %q", command, r.connected(), n.failure())
			}
			time.Sleep(wait.RefusalPause / 2)
			if r.connected() != 2 {
				t.Errorf("%q: %d connections after the pause", command, r.connected())
			}
			r.set(command, "", 0)
			n.tested()
			time.Sleep(10 * time.Second)
			if got := r.got("a@x", "Subject"); len(got) == 0 || n.failure() != "" {
				t.Errorf("%q: after a test it got %q, and has the failure %q", command, got, n.failure())
			}
		})
	}
}

func TestNewPasswordEndsThePause(t *testing.T) {
	mailTest(t, mailTarget("smtp://ann@relay.invalid", "a@x"), func(t *testing.T, n *fakeNode, r *relay) {
		r.set("", "554 no", 0)
		time.Sleep(time.Minute)
		n.mu.Lock()
		n.password = "new"
		n.mu.Unlock()
		time.Sleep(time.Minute)
		if r.connected() != 2 {
			t.Errorf("%d connections, want one for each password", r.connected())
		}
	})
}

func TestRefusedRecipientHoldsUpNobody(t *testing.T) {
	mailTest(t, mailTarget("smtp://relay.invalid", "gone@x", "a@x", "full@x"), func(t *testing.T, n *fakeNode, r *relay) {
		want := func(address string, subjects ...string) {
			t.Helper()
			if got := r.got(address, "Subject"); !slices.Equal(got, subjects) {
				t.Errorf("%s got %q, want %q", address, got, subjects)
			}
		}
		r.set("RCPT TO:<gone@x>", "550 unknown", 0)
		r.set("RCPT TO:<full@x>", "452 full", 0)
		time.Sleep(time.Minute)
		n.stop()
		time.Sleep(time.Minute)
		want("a@x", stoppedP, resolvedP)
		r.set("RCPT TO:<full@x>", "", 0)
		time.Sleep(2 * time.Minute)
		want("full@x", stoppedP, resolvedP)
		if a, full := r.got("a@x", "Message-ID"), r.got("full@x", "Message-ID"); !slices.Equal(a, full) || !strings.Contains(n.failure(), "gone@x: 550") {
			t.Errorf("the ids are %q and %q, and the failure is %q", a, full, n.failure())
		}
		for i := range maxOwed {
			n.stop(fmt.Sprint("p", i))
			time.Sleep(time.Minute)
		}
		r.set("RCPT TO:<gone@x>", "", 0)
		time.Sleep(2 * wait.RefusalPause)
		all := r.got("a@x", "Subject")
		want("full@x", all...)
		want("gone@x", all[len(all)-maxOwed:]...)
		if n.failure() != "" {
			t.Errorf("the failure stays: %s", n.failure())
		}
	})
}

// A new leader knows only that the target fails. It finds out whether that is still so, without a mail.
func TestAlarmOfRefusedRecipientOutlastsFailover(t *testing.T) {
	mailTest(t, mailTarget("smtp://relay.invalid", "a@x", "gone@x"), func(t *testing.T, n *fakeNode, r *relay) {
		n.stop()
		n.mu.Lock()
		n.target.FailingSince, n.target.Failure = 1, "earlier"
		n.mu.Unlock()
		r.set("RCPT TO:<gone@x>", "550 unknown", 0)
		time.Sleep(time.Minute)
		if !strings.Contains(n.failure(), "gone@x") || r.connected() != 1 || len(r.got("a@x", "Subject")) > 0 {
			t.Errorf("%d connections, and the failure %q", r.connected(), n.failure())
		}
	})
}

func TestSMTPUTF8(t *testing.T) {
	const offered = "250-relay\r\n250 SMTPUTF8"
	for _, c := range []struct{ hello, to, mail, failure string }{
		{offered, "Jürgen <j@x>", "MAIL FROM:<q@example.org>", ""},
		{offered, "jürgen@x", "MAIL FROM:<q@example.org> SMTPUTF8", ""},
		{"", "jürgen@x", "MAIL FROM:<q@example.org>", "does not support SMTPUTF8"},
	} {
		n, r := newNotifier(t, nil), newRelay()
		n.dialer = r.dial
		r.set("EHLO [127.0.0.1]", c.hello, 0)
		err := n.Test(t.Context(), mailTarget("smtp://relay.invalid", "a@x", c.to))
		to := r.got("a@x", "To")
		if (err == nil) != (c.failure == "") || !strings.Contains(fmt.Sprint(err), c.failure) || !slices.Contains(r.commands, c.mail) ||
			len(to) != 1 || strings.Contains(to[0], "ü") != strings.HasSuffix(c.mail, "SMTPUTF8") {
			t.Errorf("%+v: %v after %q, to %q", c, err, r.commands, to)
		}
	}
}

func TestHelloName(t *testing.T) {
	for _, c := range []struct{ names, local, want string }{
		{"print-1 * 10.0.0.10 print.example. other.example", "10.0.0.1", "print.example"},
		{"print-1 localhost.localdomain a_b.example *.example", "10.0.0.1", "[10.0.0.1]"},
		{"", "fd00::1", "[IPv6:fd00::1]"},
	} {
		if got := helloName(strings.Fields(c.names), &net.TCPAddr{IP: net.ParseIP(c.local), Port: 1}); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

// Each member has a password of its own, so the failure must say whose is wrong.
func TestFailureNamesTheMember(t *testing.T) {
	mailTest(t, mailTarget("smtp://relay.invalid", "a@x"), func(t *testing.T, n *fakeNode, r *relay) {
		r.set("", "535 no", 0)
		time.Sleep(time.Minute)
		const want = "sent from member 3: the server refuses the user or the password: 535 no: check the password in the member's --device-secrets file"
		if got := n.failure(); got != want {
			t.Errorf("the failure is %q", got)
		}
	})
}

func TestWordsOfAMailTest(t *testing.T) {
	for _, c := range []struct {
		scheme, command, reply string
		delay                  time.Duration
		want                   string
	}{
		{"smtps", "", "", 0, "the server does not begin with TLS at this port: try smtp:// in place of smtps://"},
		{"smtp", "", "", time.Minute, "no answer in time: if the server expects TLS from the start, as at port 465, use smtps://"},
		{"smtp", "DATA", "", time.Minute, "no answer in time"},
		{"smtp", "RCPT TO:<b@x>", "550 no", 0, "the mail was accepted for 1 of 2 recipients, but the server refuses the recipient b@x: 550 no"},
	} {
		synctest.Test(t, func(t *testing.T) {
			n, r := newNotifier(t, nil), newRelay()
			n.dialer = r.dial
			if c.scheme == "smtps" { // a pipe has no buffer for the greeting and the handshake to cross in
				n.dialer = func(string) (net.Conn, error) {
					client, server := net.Pipe()
					go io.Copy(io.Discard, server)
					go io.WriteString(server, "220 relay\r\n")
					return pipe{client}, nil
				}
			}
			r.set(c.command, c.reply, c.delay)
			if err := n.Test(t.Context(), mailTarget(c.scheme+"://relay.invalid", "a@x", "b@x")); fmt.Sprint(err) != c.want {
				t.Errorf("got %v, want %s", err, c.want)
			}
			time.Sleep(c.delay)
		})
	}
}

func TestRelayThatCannotStartTLS(t *testing.T) {
	n, r := newNotifier(t, nil), newRelay()
	n.dialer = r.dial
	r.set("EHLO [127.0.0.1]", "250-relay\r\n250 STARTTLS", 0)
	r.set("STARTTLS", "454 4.7.0 TLS not available due to local problem", 0)
	got := fmt.Sprint(n.Test(t.Context(), mailTarget("smtp://relay.invalid", "a@x")))
	if !strings.Contains(got, "?starttls=off") || strings.Contains(got, "SSL_CERT_FILE") {
		t.Errorf("without a user: %s", got)
	}
	if err := n.Test(t.Context(), mailTarget("smtp://relay.invalid?starttls=off", "a@x")); err != nil {
		t.Errorf("after following the advice: %v", err)
	}
	got = fmt.Sprint(n.Test(t.Context(), mailTarget("smtp://ann@mail.invalid:587", "a@x")))
	if !strings.Contains(got, "454") || strings.Contains(got, "starttls=off") {
		t.Errorf("with a password, which needs TLS: %s", got)
	}
}

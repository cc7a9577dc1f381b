package queue

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

func asRequest(hash string, c *queuepb.Command) *queuepb.Command {
	c.Request = []byte(hash)
	return c
}

// Each command is late, then in time, and then late again as the repeat of one that was carried out.
func TestDeadline(t *testing.T) {
	w := withSessions(t)
	w.submit("p", 1, 1) // keeps the device busy
	held, ended := w.submit("p", 1, 1), w.submit("p", 1, 1)
	w.must(holdJob(held))
	w.must(cancelJob(ended))
	create, reprint, release := createJob("p"), reprintJob(ended, 0), releaseJob(held)
	create.GetCreateJob().Key, reprint.GetReprint().Key, release.Key = "a", "b", "c"
	for _, c := range []*queuepb.Command{create, reprint, release, asRequest("d", accepting("p", false))} {
		send := func(deadline time.Duration) (uint64, error) {
			c := proto.CloneOf(c)
			c.Deadline = w.now.Add(deadline).UnixNano()
			return w.ask(c)
		}
		seq := w.Seq()
		if _, err := send(-time.Minute); !errors.Is(err, ErrLate) || w.Seq() != seq {
			t.Errorf("{%v} after its deadline: %v, and %d new lines", c, err, w.Seq()-seq)
		}
		job, err := send(time.Minute)
		if err != nil || w.Seq() == seq {
			t.Errorf("{%v} in time: %v, and %d new lines", c, err, w.Seq()-seq)
		}
		seq = w.Seq()
		if again, err := send(-time.Minute); err != nil || again != job || w.Seq() != seq {
			t.Errorf("{%v} again: job %d instead of %d, %v, and %d new lines", c, again, job, err, w.Seq()-seq)
		}
	}
}

func TestOlderVersionsIgnoreDeadlineAndRequest(t *testing.T) {
	w := setUpAt(t, clientVersion, nil)
	for _, secret := range []string{"a", "b"} {
		c := asRequest("r", addToken(secret, "ann", "submit"))
		c.Deadline = 1
		w.must(c)
	}
}

func TestRequestIsCarriedOutOnce(t *testing.T) {
	w := withSessions(t)
	w.must(asRequest("reject", accepting("p", false)))
	w.must(asRequest("token", addToken("a", "ann", "submit")))
	w.must(accepting("p", true))
	w.drain()
	if w.must(asRequest("reject", accepting("p", false))); w.printers["p"].Rejecting {
		t.Error("a late repeat has undone a later change")
	}
	if _, err := w.ask(asRequest("token", addToken("b", "ann", "submit"))); !errors.Is(err, ErrRepeated) || len(w.accessTokens) != 1 {
		t.Errorf("a repeat with another secret: %v, and %d tokens", err, len(w.accessTokens))
	}
	webhook := &queuepb.AddTarget{Settings: &queuepb.TargetSettings{Secret: []byte("another")}}
	if _, err := w.ask(asRequest("token", &queuepb.Command{Body: &queuepb.Command_AddTarget{AddTarget: webhook}})); !errors.Is(err, ErrRepeated) {
		t.Errorf("a repeat with another secret for a webhook: %v", err)
	}
	if _, err := w.ask(asRequest("refused", accepting("q", false))); err == nil || w.Access().CarriedOut([]byte("refused")) {
		t.Errorf("a refused request (%v) is remembered", err)
	}
	before := w.Access()
	for i := range maxRequests - 1 {
		w.must(asRequest(fmt.Sprint(i), accepting("p", true)))
	}
	if a := w.Access(); a.CarriedOut([]byte("reject")) || !a.CarriedOut([]byte("token")) || before.CarriedOut([]byte("0")) {
		t.Errorf("%d requests are remembered, or an earlier Access has changed", len(a.requests))
	}
}

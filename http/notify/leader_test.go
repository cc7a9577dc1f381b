package notify

import (
	"testing"
	"time"
)

func TestFormerLeaderPostsNothing(t *testing.T) {
	hookTest(t, "429", 0, func(t *testing.T, n *fakeNode, requests <-chan time.Time) {
		<-requests
		n.with(func() { n.deposed = true })
		if time.Sleep(time.Hour); len(requests) > 0 {
			t.Error("the event was posted again")
		}
	})
}

// The member is paused between the majority's answer and its delivery.
func TestLateConfirmationDoesNotCount(t *testing.T) {
	hookTest(t, "200", 0, func(t *testing.T, n *fakeNode, requests <-chan time.Time) {
		n.with(func() {
			n.answering = func() {
				time.Sleep(time.Minute)
				n.with(func() { n.deposed = true })
			}
		})
		if time.Sleep(time.Hour); len(requests) > 0 {
			t.Error("the event was posted")
		}
	})
}

func TestDeliveryWaitsForTheMajority(t *testing.T) {
	hookTest(t, "200", 0, func(t *testing.T, n *fakeNode, requests <-chan time.Time) {
		n.with(func() { n.cutOff = true })
		if time.Sleep(time.Minute); len(requests) > 0 || n.failure() != "" {
			t.Errorf("without a majority: %d requests, and the failure %q", len(requests), n.failure())
		}
		n.with(func() { n.cutOff = false })
		if time.Sleep(time.Minute); len(requests) != 1 {
			t.Errorf("with a majority: %d requests", len(requests))
		}
	})
}

func TestBacklogSharesAConfirmation(t *testing.T) {
	hookTest(t, "200", 0, func(t *testing.T, n *fakeNode, requests <-chan time.Time) {
		n.with(func() {
			for seq := 2; seq <= 50; seq++ {
				n.lines = append(n.lines, jobLine(t, seq, "completed"))
			}
		})
		time.Sleep(time.Hour)
		n.with(func() {
			if len(requests) != 50 || n.barriers != 1 {
				t.Errorf("%d requests after %d barriers", len(requests), n.barriers)
			}
		})
	})
}

// The member loses the lead while it talks to the server: about a new letter, or about one that a recipient lacks.
func TestFormerLeaderMailsNothing(t *testing.T) {
	for _, to := range [][]string{{"late@x"}, {"late@x", "a@x"}} {
		mailTest(t, mailTarget("smtp://relay.invalid", to...), func(t *testing.T, n *fakeNode, r *relay) {
			r.set("RCPT TO:<late@x>", "452 full", 0)
			time.Sleep(time.Minute)
			r.set("RCPT TO:<late@x>", "", 0)
			r.set("DATA", "", 4*time.Minute)
			time.Sleep(2 * time.Minute)
			n.with(func() { n.deposed = true })
			if time.Sleep(time.Hour); len(r.got("late@x", "Subject")) > 0 {
				t.Errorf("%s: the mail was sent", to)
			}
		})
	}
}

func TestIdleMailerAsksNoMajority(t *testing.T) {
	mailTest(t, mailTarget("smtp://relay.invalid", "a@x"), func(t *testing.T, n *fakeNode, r *relay) {
		time.Sleep(time.Hour)
		n.with(func() {
			if r.connected() != 1 || n.barriers != 1 {
				t.Errorf("%d barriers for %d mails", n.barriers, r.connected())
			}
		})
	})
}

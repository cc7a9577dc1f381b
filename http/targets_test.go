package http

import (
	"context"
	"errors"
	"strings"
	"testing"

	"printq/http/nodetest"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// deafNotifier has the targets that it has prepared, and reaches none. integration/notify tests the real one.
type deafNotifier struct{ targets []*queue.Target }

func (n *deafNotifier) Targets() ([]*queue.Target, error) { return n.targets, nil }

func (n *deafNotifier) Prepare(s *queuepb.TargetSettings) error {
	n.targets = append(n.targets, &queue.Target{Settings: s, By: "ann", Made: 1, Cursor: 7, Told: []string{"backup/"}, FailingSince: 2, Failure: "deaf"})
	return nil
}

func (*deafNotifier) Test(context.Context, *queuepb.TargetSettings) error { return errors.New("deaf") }

func withNotifier(o *Options) { o.Notifier = &deafNotifier{} }

type beforeSlack struct{ *nodetest.Node }

func (beforeSlack) Cluster() node.ClusterStatus {
	return node.ClusterStatus{Version: queue.SessionVersion - 1}
}

// An older leader would send the chat a body that it refuses.
func TestSlackNeedsItsVersion(t *testing.T) {
	s := newServer(t, beforeSlack{nodetest.New("p")}, withNotifier)
	if w := ask(s, "POST", "/v1/targets", `{"name":"a","url":"https://chat.invalid","format":"slack"}`); w.Code != 409 || !strings.Contains(w.Body.String(), "needs cluster version 9") {
		t.Errorf("slack: %d %s", w.Code, w.Body)
	}
	if w := ask(s, "POST", "/v1/targets", `{"name":"b","url":"https://hook.invalid","format":"standard"}`); w.Code != 201 {
		t.Errorf("standard: %d %s", w.Code, w.Body)
	}
}

// An older leader would not mail them.
func TestSuppliesNeedTheirVersion(t *testing.T) {
	s := newServer(t, beforeSlack{nodetest.New("p")}, withNotifier)
	if w := ask(s, "POST", "/v1/targets", `{"name":"a","url":"smtp://mail.invalid","supplies":true}`); w.Code != 409 || !strings.Contains(w.Body.String(), "needs cluster version 10") {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}

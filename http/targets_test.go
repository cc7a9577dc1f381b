package http

import (
	"context"
	"errors"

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

package detect

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"printq/http/api"
	"printq/node"
	"printq/printer/reach"
)

const (
	subject = "detect"
	// A member has up to maxRunning detections at the leader. Others wait for at most maxWait.
	maxRunning = 32
	maxWait    = 20 * time.Second
)

// A Node is what this package uses of the member's node.
type Node interface {
	Answer(subject string, answer func(ctx context.Context, question []byte) ([]byte, error))
	AskLeader(ctx context.Context, subject string, question []byte) ([]byte, error)
	PrinterSettings() ([]node.PrinterStatus, error)
}

// An answer is what the leader sends back.
type answer struct {
	Detection api.Detection `json:"detection"`
	Refusal   refusal       `json:"refusal,omitempty"`
}

// A Service has addresses examined by the leader, which is the member that will have to reach the printer.
type Service struct {
	node    Node
	running chan struct{}
}

// NewService also lets the node examine addresses under a policy whenever it leads.
func NewService(n Node, policy *reach.Policy) *Service {
	d := &Detector{Policy: policy, Ports: Standard, Devices: func() (map[string]string, error) { return devicesOf(n) }}
	n.Answer(subject, func(ctx context.Context, address []byte) ([]byte, error) {
		var a answer
		var err error
		if a.Detection, err = d.Detect(ctx, string(address)); err != nil && !errors.As(err, &a.Refusal) {
			return nil, err
		}
		return json.Marshal(a)
	})
	return &Service{n, make(chan struct{}, maxRunning)}
}

func devicesOf(n Node) (map[string]string, error) {
	printers, err := n.PrinterSettings()
	devices := map[string]string{}
	for _, p := range printers {
		for _, uri := range p.Printer.GetSettings().GetDevices() { // its own, not those of an alias's base
			devices[uri] = p.Name
		}
	}
	return devices, err
}

// Detect returns what the leader finds. The caller has checked the rights. The errors are those of [Detector.Detect] and of
// node.AskLeader, and node.ErrFull.
func (s *Service) Detect(ctx context.Context, address string) (api.Detection, error) {
	select {
	case s.running <- struct{}{}:
		defer func() { <-s.running }()
	case <-time.After(maxWait):
		return api.Detection{}, fmt.Errorf("%w: this member is examining %d addresses already: try again later", node.ErrFull, maxRunning)
	case <-ctx.Done():
		return api.Detection{}, ctx.Err()
	}
	encoded, err := s.node.AskLeader(ctx, subject, []byte(address))
	if err != nil {
		return api.Detection{}, err
	}
	var a answer
	if err := json.Unmarshal(encoded, &a); err != nil {
		return api.Detection{}, fmt.Errorf("read the leader's answer: %w", err)
	} else if a.Refusal != "" {
		return api.Detection{}, a.Refusal
	}
	return a.Detection, nil
}

package detect

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"printq/printer/device"
	"printq/printer/reach"
	"printq/queue"
)

const (
	subject, siteSubject = "detect", "detect-at-site"
	// A member has up to maxRunning detections at the leader. Others wait for at most maxWait.
	maxRunning = 32
	maxWait    = 20 * time.Second
)

// ErrBusy means that a detection has waited too long for its turn.
var ErrBusy = fmt.Errorf("this member is examining %d addresses already: try again later", maxRunning)

// A Node is what this package uses of the member's node.
type Node interface {
	Answer(subject string, answer func(ctx context.Context, question []byte) ([]byte, error))
	AskLeader(ctx context.Context, subject string, question []byte) ([]byte, error)
	DevicesAt(site string) (map[string]string, error)
	Access() *queue.Access
	Sites() (*queue.Sites, <-chan struct{})
}

// An answer is what the leader or an agent sends back.
type answer struct {
	Detection Result  `json:"detection"`
	Refusal   refusal `json:"refusal,omitempty"`
	Absence   absence `json:"absence,omitempty"`
	// These answer an inquiry. Name is profile.Finding.Name, and Unchanged says that the inquiry has ended because of it.
	Name      string `json:"name,omitempty"`
	Unchanged bool   `json:"unchanged,omitempty"`
	// These are as in profile.Finding.
	Busy       bool `json:"busy,omitempty"`
	OwnAddress bool `json:"own_address,omitempty"`
}

// answerOf takes the results of Detector.Detect.
func answerOf(d Result, err error) answer {
	if err != nil {
		return answer{Refusal: refusal(err.Error())}
	}
	return answer{Detection: d}
}

// A Service has addresses examined by the leader, which is the member that will have to reach the printer, or by the agent that it asks.
type Service struct {
	node     Node
	agents   Agents
	detector *Detector
	devices  Devices
	running  chan struct{}
}

// Devices validates and opens device URIs, as printer.Opener does.
type Devices interface {
	Check(uri string) error
	Open(uri string) (device.Device, error)
}

// NewService also lets the node examine addresses under a policy whenever it leads.
func NewService(n Node, policy *reach.Policy, agents Agents, devices Devices) *Service {
	d := &Detector{Policy: policy, Ports: Standard}
	s := &Service{n, agents, d, devices, make(chan struct{}, maxRunning)}
	n.Answer(subject, func(ctx context.Context, address []byte) ([]byte, error) {
		devices, err := n.DevicesAt("")
		if err != nil {
			return nil, err
		}
		return json.Marshal(answerOf(d.Detect(ctx, string(address), devices)))
	})
	n.Answer(siteSubject, func(ctx context.Context, question []byte) ([]byte, error) {
		var at siteAddress
		if err := json.Unmarshal(question, &at); err != nil {
			return nil, err
		}
		a, err := s.askAgent(ctx, at, nil)
		if err != nil {
			return nil, err
		}
		return json.Marshal(a)
	})
	return s
}

// Detect returns what the leader finds. The caller has checked the rights. The errors are those of [Detector.Detect] and of
// node.AskLeader, and [ErrBusy].
func (s *Service) Detect(ctx context.Context, address string) (Result, error) {
	return s.ask(ctx, subject, []byte(address))
}

// DetectAtSite is like Detect, but returns what the agent of a site finds. An unknown site is a queue.ErrInvalid, and one
// that gives no answer a queue.ErrState.
func (s *Service) DetectAtSite(ctx context.Context, site, address string) (Result, error) {
	question, _ := json.Marshal(siteAddress{site, address}) // it has only texts
	return s.ask(ctx, siteSubject, question)
}

func (s *Service) ask(ctx context.Context, subject string, question []byte) (Result, error) {
	select {
	case s.running <- struct{}{}:
		defer func() { <-s.running }()
	case <-time.After(maxWait):
		return Result{}, ErrBusy
	case <-ctx.Done():
		return Result{}, ctx.Err()
	}
	encoded, err := s.node.AskLeader(ctx, subject, question)
	if err != nil {
		return Result{}, err
	}
	var a answer
	if err := json.Unmarshal(encoded, &a); err != nil {
		return Result{}, fmt.Errorf("read the leader's answer: %w", err)
	} else if a.Refusal != "" {
		return Result{}, a.Refusal
	} else if a.Absence != "" {
		return Result{}, a.Absence
	}
	if s.node.Access().Version() == queue.Version { // during an upgrade, the log cannot record detections yet
		shorten(&a.Detection)
	}
	return a.Detection, nil
}

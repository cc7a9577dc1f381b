package agent

import (
	"context"
	"errors"
	"net/http"

	"google.golang.org/protobuf/proto"

	"printq/internal/texts"
	"printq/printer/device"
	"printq/queue"
)

// polled is the response to /v1/poll: the result of device.Poller.Poll.
type polled struct {
	Condition   []byte `json:"condition,omitempty"` // a queue.Condition as a protobuf
	Error       string `json:"error,omitempty"`
	Used        bool   `json:"used,omitempty"`
	Changed     bool   `json:"changed,omitempty"`
	Unsupported bool   `json:"unsupported,omitempty"`
}

func polledOf(c *queue.Condition, err error) *polled {
	p := new(polled)
	if err == nil {
		p.Condition, err = proto.Marshal(c)
	}
	if err != nil {
		return &polled{
			Error: err.Error(), Used: errors.Is(err, device.ErrUsed), Changed: errors.Is(err, device.ErrRefused),
			Unsupported: errors.Is(err, errors.ErrUnsupported),
		}
	}
	return p
}

// Poll implements device.Poller for the printers of a site. They are asked by the agent, and a broken line says nothing about them.
func (d *Device) Poll(ctx context.Context) (*queue.Condition, error) {
	if d.site == nil && d.mayReset.Load() { // the response names late resets, but the printer is not asked
		_ = d.ping(ctx)
		return nil, device.ErrUsed
	} else if d.site == nil {
		return nil, errors.ErrUnsupported
	}
	var p polled
	c := new(queue.Condition)
	switch err := d.call(ctx, "/v1/poll", struct{}{}, &p); {
	case err != nil, p.Used, proto.Unmarshal(p.Condition, c) != nil:
		return nil, device.ErrUsed
	case p.Changed:
		return nil, device.ErrRefused
	case p.Unsupported:
		return nil, errors.ErrUnsupported
	case p.Error != "":
		return nil, errors.New(p.Error)
	}
	c.Source = texts.ClipLine(c.Source, maxWord)
	return c, nil
}

// ServePoll answers /v1/poll for a printer that has no Server.
func ServePoll(w http.ResponseWriter, r *http.Request, printer device.Poller) {
	respond(w, polledOf(printer.Poll(r.Context())), nil)
}

// A poll is under way. It gives way to everything else.
type poll struct {
	cancel context.CancelFunc
	done   chan struct{} // closed when it has unlocked Server.printing
}

// askPrinter polls the printer unless it is in the middle of an attempt.
func (s *Server) askPrinter(ctx context.Context, uri string) *polled {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	own := &poll{cancel, make(chan struct{})}
	s.mu.Lock()
	idle := s.task == nil && s.store.record.Mark.Closed && uri == s.uri && s.ctx.Err() == nil && s.printing.TryLock()
	if idle {
		s.poll = own
	}
	s.mu.Unlock()
	if !idle {
		return polledOf(nil, device.ErrUsed)
	}
	defer close(own.done)
	defer s.printing.Unlock()
	s.ready, _ = readiness{}, s.printer.Release() // a printer may serve one connection at a time
	found, err := s.printer.Poll(ctx)
	if ctx.Err() != nil {
		err = device.ErrUsed
	}
	return polledOf(found, err)
}

// endPoll interrupts the last poll, and waits until it has ended.
func (s *Server) endPoll() {
	s.mu.Lock()
	p := s.poll
	s.mu.Unlock()
	if p != nil {
		p.cancel()
		<-p.done
	}
}

package agent

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"printq/printer/device"
	"printq/printer/quirk"
	"printq/queue"
)

// uriOf returns the URI of the printer that a request means.
func (s *Server) uriOf(r *http.Request) string {
	if s.options.Open == nil {
		return s.options.URI
	}
	return r.Header.Get(DeviceHeader)
}

// use replaces the printer if its URI has changed. The caller holds printing.
func (s *Server) use(uri string) error {
	if uri == s.uri {
		return nil
	}
	next, err := s.options.Open(uri)
	if err != nil {
		return err
	}
	_ = s.printer.Release() // what it has taken is recorded
	s.mu.Lock()
	defer s.mu.Unlock()
	s.printer = printerOf(next)
	s.uri = uri
	s.opened = false
	return nil
}

// openPrinter asks the printer what it is, and saves what must not be asked again. With Adopt, that is forgotten first. The caller holds
// printing.
func (s *Server) openPrinter(ctx context.Context, o device.Opening) error {
	s.mu.Lock()
	if r := s.store.record; r.URI == s.uri && !o.Adopt {
		o.Learned, o.Traits = r.Learned, r.Traits
	}
	if r := &s.store.record; r.midwayAtLaser(s.awaitsPages) && r.Mark != r.Rested {
		o.Delivered = r.Mark.Attempt
	}
	s.mu.Unlock()
	o.Token, o.Adopt = queue.Token{Term: 1, Index: 1}, false
	o.Busy = o.InFlight || o.Midway
	about, err := s.printer.Open(s.witnessing(ctx), o)
	s.mu.Lock()
	defer s.mu.Unlock()
	if trouble, ok := errors.AsType[*device.Trouble](err); ok {
		s.noteSpoiled(trouble.Reason)
	}
	s.opened = err == nil
	if err != nil {
		return asTrouble(err)
	}
	s.about = about
	if r := s.store.record; about.Risk.Attempt == r.Mark.Attempt && r.Risk.Raise(about.Risk.Attempt, about.Risk.Level) {
		if err := s.save(r); err != nil {
			return err
		}
	}
	said, traits := encodeAnswer(s.uri, about), s.printer.Traits()
	if about.Learned == o.Learned && s.store.record.Traits == traits && s.store.record.Answer == said {
		return nil
	}
	if about.Learned != o.Learned && about.Learned != quirk.Learned && strings.HasPrefix(about.Learned, quirk.Learned) {
		s.newModel.Store(true)
	}
	r := s.store.record
	r.URI = s.uri
	r.Learned = about.Learned
	r.Traits = traits
	r.Answer = said
	return s.save(r)
}

// saveTraits saves the printer's traits if a unit has changed them. The caller holds printing.
func (s *Server) saveTraits() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r, traits := s.store.record, s.printer.Traits(); traits != r.Traits {
		r.URI = s.uri
		r.Learned = s.about.Learned
		r.Traits = traits
		_ = s.save(r) // after an error the server stops, and the unit's own save fails
	}
}

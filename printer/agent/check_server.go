package agent

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"printq/printer/device"
	"printq/printer/site/tunnel"
)

// This file is the head's part of rule R22. A check is a task without a unit: nothing prints or polls while it runs, and opening a later
// token ends it. It never touches the mark.

// The requests of a check. Each has its claim in checkHeader, and a refusal is plain text.
const (
	// checkPath is a stream that holds the printer as long as it lasts. It begins with a checkGreeting on a line, and then echoes.
	checkPath = "/v1/check"
	// dialPath is a stream to the printer, and uptimePath answers with seconds.
	dialPath, uptimePath = checkPath + "/dial", checkPath + "/uptime"
	checkHeader          = "Printq-Check"
	// qlStatusPath answers with the status of a Brother QL, in base64.
	qlStatusPath = checkPath + "/ql-status"
	// maxUses is how many such requests a check may have at a time.
	maxUses = 4
)

// A claim is the value of checkHeader, as JSON.
type claim struct {
	Token Token  `json:"token"`
	Epoch string `json:"epoch"`
}

type checkGreeting struct {
	Speaks []string `json:"speaks,omitempty"`
}

// A loan is the printer while a check has it.
type loan struct {
	claim   claim
	printer Printer
	ctx     context.Context // ends with the check
	uses    chan struct{}   // a token for each request under way
	using   sync.WaitGroup
}

// isCheck reports whether a request belongs to a check. Only a tunnel carries two-way streams.
func (s *Server) isCheck(r *http.Request) bool {
	return s.options.Open != nil && r.Method == http.MethodPost && strings.HasPrefix(r.URL.Path, checkPath)
}

func (s *Server) serveCheck(w http.ResponseWriter, r *http.Request) {
	var c claim
	err := read(strings.NewReader(r.Header.Get(checkHeader)), &c)
	if err == nil && r.URL.Path == checkPath {
		err = s.lend(w, r, c)
	} else if err == nil {
		err = s.useLoan(w, r, c)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusConflict)
	}
}

// lend keeps the printer for a check until the request ends, or the task is dropped.
func (s *Server) lend(w http.ResponseWriter, r *http.Request, c claim) error {
	t, err := s.beginCheck(c)
	if err != nil {
		return err
	}
	defer s.endCheck(t)
	s.endPoll()
	s.printing.Lock()
	defer s.printing.Unlock()
	if err := s.use(s.uriOf(r)); err != nil {
		return err
	}
	s.opened = false
	s.ready = readiness{} // what the printer has said will not hold afterwards
	_ = s.printer.Release()

	ctx, cancel := context.WithCancel(r.Context())
	l := &loan{claim: c, printer: s.printer, ctx: ctx, uses: make(chan struct{}, maxUses)}
	s.setLoan(l)
	defer func() {
		s.setLoan(nil)
		cancel()
		l.using.Wait() // until its connections are reset
	}()
	l.using.Go(func() {
		select {
		case <-t.stop:
		case <-s.ctx.Done():
		case <-ctx.Done():
		}
		cancel()
	})
	greeting, _ := json.Marshal(checkGreeting{s.printer.Languages()}) // it has only texts
	echoes, pings := io.Pipe()
	tunnel.Splice(w, r.WithContext(ctx), echo{io.MultiReader(bytes.NewReader(append(greeting, '\n')), echoes), pings, echoes})
	return nil
}

// An echo returns what is written to it.
type echo struct {
	io.Reader
	io.Writer
	io.Closer
}

func (s *Server) beginCheck(c claim) (*task, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.store.record.fence()
	switch err := f.Check(c.Token.queue(), c.Epoch); {
	case s.ctx.Err() != nil:
		return nil, s.Err()
	case err != nil:
		return nil, err
	case s.task != nil:
		return nil, errors.New("the printer is busy with a page or another check")
	}
	s.task = &task{unit: Unit{Token: c.Token}, done: make(chan struct{}), stop: make(chan struct{})}
	return s.task, nil
}

func (s *Server) endCheck(t *task) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.task = nil
	close(t.done)
}

func (s *Server) setLoan(l *loan) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.loan = l
}

// useLoan answers a request of the check that has the printer.
func (s *Server) useLoan(w http.ResponseWriter, r *http.Request, c claim) error {
	l, err := s.enterLoan(c)
	if err != nil {
		return err
	}
	defer l.using.Done()
	defer func() { <-l.uses }()
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(l.ctx, cancel)()
	switch r.URL.Path {
	case uptimePath:
		_ = json.NewEncoder(w).Encode(int64(l.printer.Uptime(ctx) / time.Second)) // without an answer the uptime is unknown
	case qlStatusPath:
		_ = json.NewEncoder(w).Encode(l.printer.QLStatus(ctx)) // without an answer the printer is silent
	case dialPath:
		conn, err := l.printer.Dial(ctx)
		if err != nil {
			return err
		}
		tunnel.Splice(w, r.WithContext(ctx), lent{conn})
	default:
		return fmt.Errorf("a print agent does not know POST %s", r.URL.Path)
	}
	return nil
}

func (s *Server) enterLoan(c claim) (*loan, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := s.loan
	if l == nil || l.claim != c {
		return nil, errors.New("the check no longer has the printer")
	}
	select {
	case l.uses <- struct{}{}:
		l.using.Add(1)
		return l, nil
	default:
		return nil, fmt.Errorf("a check has at most %d connections", maxUses)
	}
}

// A lent is a connection to the printer as tunnel.Splice needs it, for sockets and files alike.
type lent struct{ io.ReadWriteCloser }

// CloseWrite closes it all: the check has no use for further answers, and a printer need not notice half a close.
func (c lent) CloseWrite() error { return c.Close() }

// SetLinger is what Splice calls before it closes a connection that was cut.
func (c lent) SetLinger(int) error {
	device.DropUnsent(c.ReadWriteCloser)
	return nil
}

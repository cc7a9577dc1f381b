package send

import (
	"context"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"net"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"printq/internal/decision/decisiontest"
	"printq/internal/wait"
	"printq/printer/device"
	"printq/printer/internal/setting"
	"printq/printer/stream/internal/transport"
)

// A quietConn takes all data, and never answers.
type quietConn struct {
	net.Conn
	backlog int
}

func (*quietConn) Write(p []byte) (int, error)    { return len(p), nil }
func (c *quietConn) Unacknowledged() (int, error) { return c.backlog, nil }
func (*quietConn) SetLinger(int) error            { return nil }

// A quiet is the conversation and the profile of a printer that reports nothing.
type quiet struct {
	Base
	Asker
	Profile
}

func (quiet) Ready(context.Context, device.Job, *Terms) error { return nil }
func (quiet) Begin(*Window) error                             { return nil }
func (quiet) Receive(*Window)                                 {}
func (quiet) Report(*Window) Report                           { return Report{} }
func (quiet) Recheck(context.Context, Conversation) error     { return nil }
func (quiet) Settings() setting.Printer                       { return setting.Printer{} }
func (quiet) Formats() []string                               { return nil }

var twoPages = device.Job{ID: 1, Attempt: 1, Format: "text/plain", Units: 2, Copies: 1, Pages: 2}

// inFlight returns a window on a new connection whose first unit was begun.
func inFlight(t *testing.T, d *Printer, w device.Window) (*Window, *quietConn) {
	here, _ := net.Pipe()
	raw := &quietConn{Conn: here}
	if _, err := d.Accept(t.Context(), d.Adopt(raw), quiet{}, w.Job); err != nil {
		t.Fatal(err)
	}
	s := d.NewWindow(t.Context(), w)
	s.Begun = 1
	return s, raw
}

func withUnitInFlight(t *testing.T, test func(*testing.T, *Window, *quietConn)) {
	synctest.Test(t, func(t *testing.T) {
		d := &Printer{Profile: quiet{}}
		d.Init()
		s, raw := inFlight(t, d, device.Window{Job: twoPages, To: 1})
		test(t, s, raw)
		d.Abort()
		time.Sleep(time.Hour) // until a lingering connection has ended
	})
}

// endings yields all facts that can occur.
func endings(yield func(facts) bool) {
	var f facts
	decisiontest.Combinations(&f,
		decisiontest.AtMost(2, &f.stopped, &f.unread, &f.lost, &f.badFormat),
		decisiontest.AtMost(2, &f.passed, &f.follows, &f.single, &f.watched, &f.discarded, &f.calledOff),
		decisiontest.Flags(&f.ok, &f.stopping, &f.deposed, &f.settled, &f.sentAny, &f.unitsLeft, &f.partial, &f.resetHarms, &f.mustDrop),
	)(func(f facts) bool {
		impossible := f.ok && (f.stopped || f.unread || f.lost || f.badFormat) || f.lost && f.settled
		return impossible || yield(f)
	})
}

func TestTables(t *testing.T) {
	decisiontest.Check(t, closings, endings, func(c closing, _ facts) closing { return c })
	decisiontest.Check(t, results, endings, func(r result, _ facts) result { return r })
}

func TestSendNeedsItsOwnConnection(t *testing.T) {
	for name, change := range map[string]func(*Window){
		"":                  func(*Window) {},
		"another attempt":   func(s *Window) { s.Job.Attempt++ },
		"nothing to follow": func(s *Window) { s.Job.Follows = true },
		"jobs are ahead":    func(s *Window) { s.ahead = []jobAhead{{attempt: 7}} },
	} {
		withUnitInFlight(t, func(t *testing.T, s *Window, _ *quietConn) {
			change(s)
			if err := s.checkConnection(); errors.Is(err, device.ErrUnreachable) != (name != "") {
				t.Errorf("%s: %v", name, err)
			}
		})
	}
}

// A printer that is asked nothing may close its side, but a reset loses data.
func TestSendNoticesReset(t *testing.T) {
	for readErr, want := range map[error]error{io.EOF: nil, syscall.ECONNRESET: syscall.ECONNRESET} {
		withUnitInFlight(t, func(t *testing.T, s *Window, _ *quietConn) {
			s.c.Listen(func() error { return readErr })
			<-s.c.Ended()
			if err := s.Check(); !errors.Is(err, want) {
				t.Errorf("after %v: %v", readErr, err)
			}
		})
	}
}

// Only a reset keeps the system from delivering data that must no longer print.
func TestSendResetsConnection(t *testing.T) {
	for name, fail := range map[string]func(s *Window, raw *quietConn, unwantedData bool) error{
		"loss inside a unit": func(s *Window, _ *quietConn, unwantedData bool) error {
			s.Partial = unwantedData
			return device.Lost("canceled")
		},
		"discarded labels": func(s *Window, raw *quietConn, unwantedData bool) error {
			s.Discard()
			if unwantedData {
				raw.backlog = 1
			}
			return ErrStopped
		},
		"the next leader sends the unit": func(s *Window, _ *quietConn, unwantedData bool) error {
			ended, cancel := context.WithCancel(s.ctx)
			cancel()
			s.ctx = ended
			s.c.SetResetsAtExit(unwantedData, func() {})
			return ended.Err()
		},
	} {
		for _, want := range []bool{false, true} {
			withUnitInFlight(t, func(t *testing.T, s *Window, raw *quietConn) {
				_, _ = s.finish(Ending{}, fail(s, raw, want))
				if s.c.Aborted() != want || s.d.Conn() != nil {
					t.Errorf("%s: reset is %v, want %v", name, s.c.Aborted(), want)
				}
			})
		}
	}
}

func TestSendDistrustsCounterAfterBreak(t *testing.T) {
	for _, end := range []Ending{{}, {Fragile: true}, {Inexact: true}} {
		withUnitInFlight(t, func(t *testing.T, s *Window, _ *quietConn) {
			if sent, _ := s.finish(end, io.EOF); sent.Broken != end.Fragile || s.d.HideCounter != end.Inexact {
				t.Errorf("%+v: %+v, counter hidden %v", end, sent, s.d.HideCounter)
			}
		})
	}
}

// However often a job loses a page, somebody has to say what came out. The log limits the tries.
func TestRepeatedLossStaysADoubt(t *testing.T) {
	withUnitInFlight(t, func(t *testing.T, s *Window, _ *quietConn) {
		for n := 1; n <= 4; n++ {
			sent, err := s.finish(Ending{}, device.Lost("jam"))
			if errors.Is(err, device.ErrFormat) || !sent.Unclear {
				t.Errorf("loss %d: %+v, %v", n, sent, err)
			}
			s, _ = inFlight(t, s.d, s.w)
		}
	})
}

func TestAwaitClose(t *testing.T) {
	for _, event := range []string{"close", "cancel"} {
		withUnitInFlight(t, func(t *testing.T, s *Window, raw *quietConn) {
			discard, reason := make(chan struct{}), make(chan string, 2)
			s.w.Discard, s.w.Waits = discard, func(r, _ string) { reason <- r }
			s.c.Listen(func() error { _, err := s.c.Read(make([]byte, 1)); return err })
			time.AfterFunc(time.Hour, func() {
				if event == "cancel" {
					close(discard)
				} else {
					raw.Close()
				}
			})
			if delivered := s.awaitClose(); delivered != (event == "close") || <-reason != TimedOut || <-reason != "" {
				t.Errorf("%s: delivered is %t, or the reasons are wrong", event, delivered)
			}
		})
	}
}

func TestSleepDoesNotSettleAUnit(t *testing.T) {
	withUnitInFlight(t, func(t *testing.T, s *Window, _ *quietConn) {
		asleep, sleep := context.WithCancel(t.Context())
		s.Freezes = wait.DetectFreezes(asleep, StallTime)
		sleep()
		time.Sleep(time.Hour)
		if s.hasSettled() {
			t.Error("settled on waking")
		}
		time.Sleep(transport.SettleTime)
		if !s.hasSettled() {
			t.Error("not settled after waking")
		}
	})
}

// A document may send a status query itself, so an answer does not overrule a system that knows what has arrived.
func TestAnswerAcknowledgesOnlyWhereTheSystemCannot(t *testing.T) {
	for noAcks, want := range map[bool]int{false: 0, true: 1} {
		s := &Window{transfer: transfer{noAcks: noAcks, ends: []int64{10}}}
		s.Acknowledge()
		if s.Acknowledged != want {
			t.Errorf("noAcks is %v: %d units are acknowledged", noAcks, s.Acknowledged)
		}
	}
}

// TestProtocolsOnlyReadTheState looks for assignments to the fields of a Window. The protocols call it s or w.
func TestProtocolsOnlyReadTheState(t *testing.T) {
	var names []string
	for field := range reflect.TypeFor[State]().Fields() {
		names = append(names, field.Name)
	}
	isField := regexp.MustCompile(`\b(s|w|Window)\.(State|` + strings.Join(names, "|") + `)\b`).MatchString
	files, _ := filepath.Glob("../*/*.go")
	if len(files) == 0 {
		t.Fatal("found no sources")
	}
	for _, name := range files {
		if dir := filepath.Base(filepath.Dir(name)); dir == "send" || dir == "streamtest" || strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			var changed []ast.Expr
			switch n := node.(type) {
			case *ast.AssignStmt:
				changed = n.Lhs
			case *ast.IncDecStmt:
				changed = []ast.Expr{n.X}
			}
			for _, x := range changed {
				if _, isIndex := x.(*ast.IndexExpr); !isIndex && isField(types.ExprString(x)) {
					t.Errorf("%s changes %s", name, types.ExprString(x))
				}
			}
		}
	}
}

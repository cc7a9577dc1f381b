package checks

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/api"
	"printq/printer/check"
	"printq/queue"
)

// direct asks the leader without a network.
type direct struct{ *Sessions }

func (d direct) AskLeader(ctx context.Context, _ string, question []byte) ([]byte, error) {
	return d.Answer(ctx, question)
}

// asking runs job 1 with a procedure that asks until it hears "end". The channel gets the error of Run.
func asking(ctx context.Context, heard *[]string) (direct, <-chan error) {
	l := NewSessions()
	l.procedure = func(ctx context.Context, _ check.Printer, p check.Person) (check.Record, error) {
		*heard = append(*heard, "begun")
		for {
			a, err := p.Ask(ctx, check.Question{ID: "q", Text: "Well?"})
			if err != nil || a.Text == "end" {
				return check.Record{Version: 1}, err
			}
			*heard = append(*heard, a.Text)
		}
	}
	done := make(chan error, 1)
	go func() { done <- l.Run(ctx, 1, check.Printer{URI: "socket://printer"}) }()
	return direct{l}, done
}

func TestAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var heard []string
		l, done := asking(t.Context(), &heard)
		if state, err := Poll(t.Context(), l, 2, 0); state != nil || err != nil {
			t.Errorf("another job has the session %+v, %v", state, err)
		}
		if state, err := Poll(t.Context(), l, 1, 0); err != nil || len(state.Steps) != 1 || state.Steps[0].Question != "q" {
			t.Fatalf("%+v, %v", state, err)
		}
		for _, row := range []struct {
			answer api.CheckAnswer
			want   error
		}{
			{api.CheckAnswer{Step: 2, Text: "early"}, queue.ErrState},
			{api.CheckAnswer{Step: 1, Text: "a"}, nil},
			{api.CheckAnswer{Step: 1, Text: "a"}, nil},
			{api.CheckAnswer{Step: 1, Text: "b"}, queue.ErrState},
			{api.CheckAnswer{Step: 2, Text: "end"}, nil},
			{api.CheckAnswer{Step: 2, Text: "end"}, nil},
			{api.CheckAnswer{}, queue.ErrState},
		} {
			if err := send(t.Context(), l, 1, row.answer); !errors.Is(err, row.want) {
				t.Errorf("%+v: got %v, want %v", row.answer, err, row.want)
			}
			synctest.Wait()
		}
		if err := <-done; err != nil || len(heard) != 2 || heard[1] != "a" {
			t.Errorf("the procedure has heard %q: %v", heard, err)
		}
		if state, _ := Poll(t.Context(), l, 1, 2); !state.Ended || state.Failure != "" || state.Record == nil || state.Verdict == nil {
			t.Errorf("the result is %+v", state)
		}
	})
}

func TestPersonCannotKeepThePrinter(t *testing.T) {
	for _, row := range []struct {
		name        string
		polls       int           // at most
		answerEvery time.Duration // 0: never
		want        error
		after       time.Duration
	}{
		{"never there", 0, 0, errAbsent, maxAbsence},
		{"terminal dies", 2, 0, errAbsent, maxAbsence},
		{"walks away", 1000, 0, errNoAnswer, maxThinking},
		{"dawdles", 1000, 4 * time.Minute, errTooLong, maxTotal},
		{"babbles", 1000, time.Nanosecond, errTooMany, 0},
	} {
		t.Run(row.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var heard []string
				l, done := asking(t.Context(), &heard)
				began, asked, seen := time.Now(), time.Now(), 0
				for range row.polls {
					state, _ := Poll(t.Context(), l, 1, seen)
					if seen += len(state.Steps); state.Ended {
						break
					}
					if row.answerEvery > 0 && time.Since(asked)+time.Second >= row.answerEvery {
						asked = time.Now()
						_ = send(t.Context(), l, 1, api.CheckAnswer{Step: seen}) // the check may have ended
					}
				}
				if err := <-done; err != row.want || time.Since(began) != row.after {
					t.Errorf("after %v: %v; want %v after %v", time.Since(began), err, row.want, row.after)
				}
				if begun := len(heard) > 0; begun != (row.polls > 0) {
					t.Errorf("the procedure has begun: %v", begun)
				}
			})
		})
	}
}

func TestOldRecordsAreDropped(t *testing.T) {
	l := NewSessions()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for job := range uint64(2 * maxEnded) {
		if err := l.Run(ctx, job, check.Printer{}); !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
	}
	if len(l.sessions) != maxEnded || l.sessions[2*maxEnded-1] == nil {
		t.Errorf("%d sessions are kept", len(l.sessions))
	}
}

package printers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/http/rest/checks"
	"printq/internal/texts"
	"printq/printer/check"
)

const (
	// cancelWait is how long the command tries to free the printer and get the record after Ctrl-C.
	cancelWait = 10 * time.Second
	// maxTyped is how many bytes of answers are read.
	maxTyped = 64 << 10
)

// A cutShort says why a check has ended early. It has the exit code of a job that did not complete.
type cutShort string

func (e cutShort) Error() string { return string(e) }
func (cutShort) Unwrap() error   { return cli.ErrAborted }

const (
	errInputEnded  cutShort = "standard input has ended, and a question is not answered"
	errInterrupted cutShort = "the check was interrupted"
)

// A checkTalk is the person's side of a check.
type checkTalk struct {
	app    *cli.App
	client *client.Client
	path   string        // of the check
	typed  <-chan string // lines of standard input; closed at its end

	seen  int            // the number of the last step
	open  *api.CheckStep // the question that waits for a line; nil: none
	waits string         // what the job was last said to wait for
}

// say shows the dialogue. Standard output is kept for the result.
func (t *checkTalk) say(text string) {
	for line := range strings.SplitSeq(text, "\n") {
		fmt.Fprintln(t.app.Stderr, cli.Printable(line))
	}
}

// A polled is the result of one long poll.
type polled struct {
	state api.Check
	err   error
}

func (t *checkTalk) poll(ctx context.Context, after int) (p polled) {
	r := &client.Request{Method: http.MethodGet, Path: t.path, Query: url.Values{"after": {strconv.Itoa(after)}}, Wait: checks.PollWait}
	p.err = t.client.Call(ctx, r, nil, &p.state)
	return p
}

// follow shows steps and sends answers until the check has ended. It polls also while the person thinks: that shows the leader
// that this program is still there.
func (t *checkTalk) follow(ctx context.Context) (api.Check, error) {
	polling, stop := context.WithCancel(ctx)
	defer stop()
	news := make(chan polled, 1)
	next := func(after int) { news <- t.poll(polling, after) }
	go next(0)
	for {
		lines := t.typed
		if t.open == nil && t.app.Keyboard() == nil { // piped answers wait for their questions
			lines = nil
		}
		var err error
		select {
		case p := <-news:
			t.show(p.state)
			if p.state.Ended {
				return p.state, nil
			}
			if err = p.err; err == nil {
				go next(t.seen)
			}
		case line, ok := <-lines:
			err = errInputEnded
			if ok {
				err = t.answer(ctx, line)
			}
		}
		if ctx.Err() != nil {
			return api.Check{}, errInterrupted
		} else if err != nil {
			return api.Check{}, err
		}
	}
}

func (t *checkTalk) show(state api.Check) {
	if waits := state.Job.Waits; waits != t.waits && state.Job.State == "pending" {
		t.waits = waits
		t.say(fmt.Sprintf("The check is job %d: %s", state.Job.ID, waits))
	}
	for _, step := range state.Steps {
		t.seen, t.open = step.Number, nil
		t.say("\n" + step.Text)
		if step.Question != "" && !state.Ended {
			t.open = &step
			t.prompt()
		}
	}
}

func (t *checkTalk) prompt() {
	fmt.Fprintf(t.app.Stderr, "[%s] ", cli.Printable(t.open.Hint))
	if t.app.Keyboard() == nil {
		fmt.Fprintln(t.app.Stderr)
	}
}

// answer sends a line. One that is typed while nothing is asked is dropped.
func (t *checkTalk) answer(ctx context.Context, line string) error {
	if t.open == nil {
		return nil
	}
	if t.app.Keyboard() != nil && slices.Contains(t.open.Choices, check.OfferSteps) { // an answer file has to ask for them itself
		line += " " + check.OfferSteps
	}
	r := &client.Request{Method: http.MethodPost, Path: t.path + "/answer", Repeatable: true}
	err := t.client.Call(ctx, r, api.CheckAnswer{Step: t.open.Number, Text: strings.Join(strings.Fields(line), " ")}, nil)
	switch problem, _ := errors.AsType[*api.Problem](err); {
	case problem != nil && problem.Type == api.ProblemInvalid:
		t.say(problem.Detail)
		t.prompt()
		return nil
	case problem != nil && problem.Type == api.ProblemState: // the check has gone on or ended, as the poll will show
		err = nil
	}
	t.open = nil
	return err
}

// cancel frees the printer, and returns the record so far if it can be had.
func (t *checkTalk) cancel(ctx context.Context, cause api.Cause) api.Check {
	ctx, stop := context.WithTimeout(context.WithoutCancel(ctx), cancelWait)
	defer stop()
	r := &client.Request{Method: http.MethodPost, Path: t.path + "/cancel", Repeatable: true}
	err := t.client.Call(ctx, r, cause, nil)
	if problem, is := errors.AsType[*api.Problem](err); err != nil && (!is || problem.Type != api.ProblemState) {
		t.say("\nThe check could not be canceled. It ends by itself within a minute of its turn.")
		return api.Check{}
	}
	for {
		p := t.poll(ctx, t.seen)
		t.seen += len(p.state.Steps)
		if p.err != nil || p.state.Ended {
			return p.state
		}
	}
}

// sayWhatIsLeft follows a check that was cut short. If its last steps were shown, they have told of a sheet that is left.
func (t *checkTalk) sayWhatIsLeft(heardEnd, hasRecord bool) {
	t.say("\nIf you have taken out paper, opened the cover or pulled the plug, put that right for the next job.")
	if !heardEnd {
		t.say("A numbered test sheet may still come out, ahead of the next job. Throw it away.")
	}
	if !hasRecord {
		t.say("No record was saved, because it could not be had from the member that ran the check. Run the check again.")
	}
}

// readAnswers returns the lines of r, in any encoding of texts.Saved. Its goroutine lasts until the program exits: a read from
// standard input cannot be canceled.
func readAnswers(r io.Reader) <-chan string {
	lines := make(chan string)
	go func() {
		defer close(lines)
		var saved []byte
		buffer := make([]byte, 4096)
		for sent := 0; ; {
			n, err := r.Read(buffer)
			saved = append(saved, buffer[:n]...)
			all := strings.Split(string(texts.Saved(saved)), "\n")
			if err == nil || all[len(all)-1] == "" { // the last line is not complete
				all = all[:len(all)-1]
			}
			for ; sent < len(all); sent++ {
				lines <- all[sent]
			}
			if err != nil || len(saved) > maxTyped {
				return
			}
		}
	}()
	return lines
}

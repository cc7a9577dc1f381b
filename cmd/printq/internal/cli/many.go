package cli

import (
	"errors"
	"fmt"

	"printq/http/api"
)

// ForEach makes one request for each item, in order, and returns the answers. An item that the server refuses is reported,
// and does not keep the others from being done. Any other failure ends it. The error decides the exit code.
func ForEach[Item, Answer any](a *App, items []Item, do func(Item) (Answer, error)) (answers []Answer, failed error) {
	bar := a.NewBar("", int64(len(items)))
	defer bar.Done()
	for i, item := range items {
		answer, err := do(item)
		problem, refused := errors.AsType[*api.Problem](err)
		switch {
		case err == nil:
			answers = append(answers, answer)
		case len(items) == 1:
			return nil, err
		case !refused || problem.Status >= 500:
			return answers, fmt.Errorf("stopped at %v, with %d more to do: %w", item, len(items)-i-1, err)
		default:
			bar.Clear()
			fmt.Fprintln(a.Stderr, "printq: "+Printable(OneLine(err)))
			failed = &SilentError{Err: err}
		}
		bar.Set(int64(i+1), "")
	}
	return answers, failed
}

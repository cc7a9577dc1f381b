package main

import (
	"errors"
	"fmt"

	"printq/http/api"
)

// forEach makes one request for each item, in order, and returns the answers. An item that the server refuses is reported,
// and does not keep the others from being done. Any other failure ends it. The error decides the exit code.
func forEach[Item, Answer any](a *app, items []Item, do func(Item) (Answer, error)) (answers []Answer, failed error) {
	bar := a.newBar("", int64(len(items)))
	defer bar.done()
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
			bar.clear()
			fmt.Fprintln(a.stderr, "printq: "+printable(oneLine(err)))
			failed = &silentError{err}
		}
		bar.set(int64(i+1), "")
	}
	return answers, failed
}

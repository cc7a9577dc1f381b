package check

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// A printer at a site is checked over a line that can stall or break, which looks like a printer that is silent or has hung up. So
// the line is tried all the time, and the check ends before such a fault can count against the printer.

const (
	// pingInterval and maxRoundTrip together stay below silentTime.
	pingInterval, maxRoundTrip = 250 * time.Millisecond, 2500 * time.Millisecond
	// notThePrinter ends each error of the line.
	notThePrinter = "This says nothing about the printer: run the check again"
)

var errSlowLine = fmt.Errorf("the line to the site has carried no answer for %.1f seconds. %s, when the line is less busy", maxRoundTrip.Seconds(), notThePrinter)

// A line follows the way to a printer at a site.
type line struct {
	ping    func(context.Context) error
	longest atomic.Int64 // round trip in milliseconds, since it was last reset
}

// follow tries the line until stop is called, and calls abort if it fails. stop tries it once more, so its result covers all that
// happened before.
func (l *line) follow(ctx context.Context, abort func(error)) (stop func() error) {
	var following sync.WaitGroup
	var err error
	last := make(chan struct{})
	following.Go(func() {
		for more := true; more && err == nil; err = l.try(ctx) {
			select {
			case <-last:
				more = false
			case <-time.After(pingInterval):
			}
		}
		if ctx.Err() != nil { // the check has ended for another reason
			err = nil
		} else if err != nil {
			abort(err)
		}
	})
	return func() error {
		close(last)
		following.Wait()
		return err
	}
}

func (l *line) try(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, maxRoundTrip)
	defer cancel()
	began := time.Now()
	switch err := l.ping(ctx); {
	case errors.Is(err, context.DeadlineExceeded):
		return errSlowLine
	case err != nil:
		return errors.New("the line to the site was cut, or its agent has stopped. " + notThePrinter)
	}
	l.longest.Store(max(l.longest.Load(), time.Since(began).Milliseconds()))
	return nil
}

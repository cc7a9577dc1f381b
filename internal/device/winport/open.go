package winport

import (
	"context"
	"errors"
	"time"

	"printq/internal/wait"
)

// Options say how a port is opened.
type Options struct {
	// Read is set if the printer's answers are wanted.
	Read bool
	// Baud and Flow are the URI options of a COM port, in lower case. A zero value keeps the port's setting.
	Baud int
	Flow string
}

var (
	errBusy      = errors.New("the port is busy: another program is using it")
	errUnplugged = errors.New("the printer is unplugged or turned off, or the port's name is wrong (see printq site ports)")
)

// Open connects to a port, whose name is a result of winpath.Clean. It waits for a busy port until ctx ends, because the other
// program may only be printing a receipt.
func Open(ctx context.Context, name string, o Options) (*Conn, error) {
	for {
		c, err := open(name, o)
		if !errors.Is(err, errBusy) || wait.Sleep(ctx, 100*time.Millisecond) != nil {
			return c, err
		}
	}
}

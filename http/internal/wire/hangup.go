package wire

import (
	"context"
	"fmt"
	"time"
)

// PromptClose is how soon after its data a client closes the connection if it does not wait for a response. A client that closes
// later may have timed out, and may send its job again.
const PromptClose = 500 * time.Millisecond

// ErrPortClosed is the cause with which requests are canceled when their listener closes.
var ErrPortClosed = fmt.Errorf("the port has closed: %w", context.Canceled)

// Arrivals tells when a client's packets reached this host, even if the process was not running. The zero value means unknown.
type Arrivals struct {
	Age    time.Duration // of the last data
	Closed bool          // the client has closed its side in good order
	Waited time.Duration // if Closed: at most this long after its last data
}
